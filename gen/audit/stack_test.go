package audit_test

import (
	"context"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// A real stack under load of clients that hop: a cut, then the death of a region, and
// all their responses are consistent.
func TestAudit_FindsNothingAfterACutAndAKill(t *testing.T) {
	s := start(t)
	world := &chaos.World{Topology: s.Topology(), Network: links.Open(s.Topology()), Processes: s, Progress: io.Discard}
	dir := filepath.Join(t.TempDir(), "run")
	load, err := gen.New(loadOf(t, s))
	if err != nil {
		t.Fatal(err)
	}
	faults := make(chan error, 1)
	go func() { faults <- harm(t.Context(), world) }()
	result, err := load.RunAndRecord(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	result.Print(t.Output())
	if err := <-faults; err != nil {
		t.Fatal(err)
	}
	h, err := history.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	report, err := checkHistory(t, s, h, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	if report.NumViolations() > 0 {
		t.Error("the regions are inconsistent with the responses")
	}
	for _, p := range report.Properties {
		if p.NumChecked == 0 {
			t.Errorf("%s: nothing was checked", p.Name)
		}
	}
	refuses(t, s, world, h)
	findsOneMore(t, s, h)
}

// refuses: nothing is decided about regions that are not equal yet, or by a history of
// another stack.
func refuses(t *testing.T, s *stack.Stack, world *chaos.World, h *history.History) {
	t.Helper()
	other := *h
	other.RunID = "another"
	if _, err := checkHistory(t, s, &other, 0); err == nil || !strings.Contains(err.Error(), "not of this stack") {
		t.Errorf("a history of another run: got %v, want that said", err)
	}
	other = *h
	other.KeyPrefix = "elsewhere-"
	if _, err := checkHistory(t, s, &other, 0); err == nil || !strings.Contains(err.Error(), "emptied since") {
		t.Errorf("a history of another stack: got %v, want that said", err)
	}
	for _, pair := range [][]string{{"us", "ap"}, {"eu", "ap"}} {
		cut, err := world.Partition(pair, string(links.Refuse))
		if err != nil {
			t.Fatal(err)
		}
		if err := cut.Inject(t.Context()); err != nil {
			t.Fatal(err)
		}
		defer func() {
			if err := cut.Heal(t.Context()); err != nil {
				t.Error(err)
			}
		}()
	}
	increment(t, s, "elsewhere")
	if _, err := checkHistory(t, s, h, 0); err == nil || !strings.Contains(err.Error(), "pangea verify") {
		t.Errorf("regions that are not equal: got %v, want what to do", err)
	}
}

// findsOneMore: an increment that is not in the history is one too many, and in no ledger.
func findsOneMore(t *testing.T, s *stack.Stack, h *history.History) {
	t.Helper()
	i := slices.IndexFunc(h.Records, func(r history.Record) bool { return r.Kind == workload.Incr && r.Outcome == measure.OK })
	more := 200 // more than the writes of unknown outcome
	for _, r := range h.Records {
		if r.Kind != workload.Read && r.Outcome == measure.Unknown {
			more += max(1, len(r.BatchLines))
		}
	}
	for range more {
		increment(t, s, h.Records[i].Key)
	}
	report, err := checkHistory(t, s, h, time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range report.Properties {
		want := p.Name == "counters" || p.Name == "books"
		if (p.NumViolations > 0) != want {
			t.Errorf("%s: %d violations after increments that nobody recorded, want some: %t", p.Name, p.NumViolations, want)
		}
	}
}

func increment(t *testing.T, s *stack.Stack, key string) {
	t.Helper()
	c, err := client.New(gen.RegionEndpoints(s.Topology())[0].URL, 10*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	response, err := c.Do(client.Request{Method: http.MethodPost, Path: "/counter/" + key + "/incr"}, nil)
	if err != nil || response.Status != http.StatusOK {
		t.Fatalf("increment %s: %d, %v", key, response.Status, err)
	}
}

func start(t *testing.T) *stack.Stack {
	t.Helper()
	s, err := stack.Open(stacktest.RootDirWithPrograms(t, "us", "eu", "ap"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Clean(context.WithoutCancel(t.Context()), func(string, string) {}); err != nil {
			t.Error(err)
		}
	})
	if _, err := s.Up(t.Context(), func(string, string) {}); err != nil {
		t.Fatal(err)
	}
	return s
}

// loadOf makes every kind of operation, on few keys, so that sessions meet.
func loadOf(t *testing.T, s *stack.Stack) gen.Config {
	t.Helper()
	mix, err := workload.ParseMix("counter=30,profile=20,tags=20,prefs=20,handle=10,text=20")
	if err != nil {
		t.Fatal(err)
	}
	return gen.Config{
		Workload:     workload.Config{Seed: 1, KeysPerClass: 100, ZipfExponent: 1.1, Mix: mix, ReadPercent: 40, KeyPrefix: "audit-", AtomicBatchPercent: 15},
		OpsPerSecond: 400, Duration: 12 * time.Second, OtherTargetProbability: 0.3, SendMinVersionVector: true,
		Regions: gen.RegionEndpoints(s.Topology()), Targets: gen.RouterEndpoints(s.Topology()),
	}
}

// harm cuts us and eu apart for three seconds, and kills ap for two.
func harm(ctx context.Context, world *chaos.World) error {
	cut, err := world.Partition([]string{"us", "eu"}, string(links.Refuse))
	if err != nil {
		return err
	}
	kill, err := world.Kill([]string{"ap"})
	if err != nil {
		return err
	}
	for _, step := range []struct {
		after time.Duration
		do    func(context.Context) error
	}{
		{2 * time.Second, cut.Inject},
		{3 * time.Second, cut.Heal},
		{time.Second, kill.Inject},
		{2 * time.Second, kill.Heal},
	} {
		<-time.After(step.after)
		if err := step.do(ctx); err != nil {
			return err
		}
	}
	return nil
}

func checkHistory(t *testing.T, s *stack.Stack, h *history.History, wait time.Duration) (*audit.Report, error) {
	t.Helper()
	state, err := audit.ReadFinalState(t.Context(), audit.Config{History: h, Regions: gen.RegionEndpoints(s.Topology()), ConvergenceTimeout: wait})
	if err != nil {
		return nil, err
	}
	report, err := audit.Check(h, state, nil)
	if err == nil {
		report.Print(t.Output())
	}
	return report, err
}
