//go:build browser

package browser

import (
	"context"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func TestMain(m *testing.M) {
	code := m.Run()
	stacktest.RemovePrograms()
	os.Exit(code)
}

// world is a stack that is as far apart as a real one.
func world(t *testing.T) *stack.Stack {
	t.Helper()
	return start(t, apart(t))
}

// apart is the root of such a stack.
func apart(t *testing.T) string {
	t.Helper()
	const ms = time.Millisecond
	root := stacktest.RootDirWithPrograms(t, "us", "eu", "ap")
	stacktest.EditTopology(t, root, func(top *topology.Topology) {
		top.RTT, top.Jitter = map[string]time.Duration{"us-eu": 80 * ms, "us-ap": 150 * ms, "eu-ap": 120 * ms}, 10*ms
	})
	return root
}

// start starts the stack of root, until the test ends.
func start(t *testing.T, root string) *stack.Stack {
	t.Helper()
	s, err := stack.Open(root)
	if err != nil {
		t.Fatal(err)
	}
	silent := func(string, string) {}
	t.Cleanup(func() {
		if err := s.Clean(context.Background(), silent); err != nil {
			t.Error(err)
		}
	})
	if _, err := s.Up(t.Context(), silent); err != nil {
		t.Fatal(err)
	}
	return s
}

// load runs until stop is called: few keys, so that the two sides of a cut meet on some.
func load(t *testing.T, s *stack.Stack) (stop func()) {
	t.Helper()
	mix, err := workload.ParseMix(workload.DefaultMix)
	if err != nil {
		t.Fatal(err)
	}
	l, err := gen.New(gen.Config{
		Workload:     workload.Config{Seed: 1, KeysPerClass: 2000, ZipfExponent: 1.1, Mix: mix, ReadPercent: 40, KeyPrefix: "user:"},
		OpsPerSecond: 300, Duration: 3 * time.Minute, Targets: gen.RouterEndpoints(s.Topology()),
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { l.Run(ctx) })
	return sync.OnceFunc(func() {
		cancel()
		running.Wait()
	})
}
