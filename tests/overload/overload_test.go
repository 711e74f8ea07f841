//go:build overload

package overload

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

func TestMain(m *testing.M) {
	code := m.Run()
	stacktest.RemovePrograms()
	os.Exit(code)
}

// Each request is served, or refused with 503 and Retry-After, or with 413 if it is beyond a limit. What was acknowledged is in both
// regions, and nothing else. Meanwhile /readyz responds and replication goes on. No process needs more memory than its container has.
func TestOverload_IsShed(t *testing.T) {
	for _, scheme := range []string{"http", "https"} {
		t.Run(scheme, func(t *testing.T) {
			w := start(t, scheme == "https")
			us := w.Topology().Regions[0]
			t.Run("region", func(t *testing.T) { w.overload(t, &storm{prefix: "a", address: us.HTTP}) })
			t.Run("router", func(t *testing.T) { w.overload(t, &storm{prefix: "b", address: us.Router}) })
			if scheme == "http" {
				t.Run("reconnecting", func(t *testing.T) { w.overload(t, &storm{prefix: "c", address: us.HTTP, reconnects: true}) })
			}
			w.checkMemory(t)
		})
	}
}

func (w *world) overload(t *testing.T, s *storm) {
	s.world, s.written, s.outcomes = w, map[string]bool{}, map[outcome]int{}
	during, end := context.WithCancel(t.Context())
	var watchers sync.WaitGroup
	watchers.Go(func() { w.watchReady(during, t, s.address) })
	watchers.Go(func() { w.watchReplication(during, t) })
	s.run()
	end()
	watchers.Wait()
	s.check(t)
	w.servesAgain(t, s.address)
	for _, r := range w.Topology().Regions {
		w.holds(t, r.HTTP, s.prefix, s.written)
	}
}

// maxPause is the longest pause of /readyz and of replication that counts as going on.
const maxPause = 10 * time.Second

// watchReady asks as a load balancer does, on a connection of its own.
func (w *world) watchReady(ctx context.Context, t *testing.T, address string) {
	c, longest := &conn{world: w, address: address}, time.Duration(0)
	defer c.close()
	for ; ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
		begun := time.Now()
		resp, body, err := c.ask("GET /readyz")
		if longest = max(longest, time.Since(begun)); err != nil || resp.StatusCode != 200 {
			t.Errorf("/readyz after %v: %s %v", longest, body, err)
			return
		}
	}
	t.Logf("/readyz took %v at most", longest.Round(time.Millisecond))
	if longest > maxPause {
		tier.MissedTarget(t, "/readyz took over %v", maxPause)
	}
}

// watchReplication sees eu apply more and more of the log of us.
func (w *world) watchReplication(ctx context.Context, t *testing.T) {
	c := &conn{world: w, address: w.Topology().Regions[1].HTTP}
	defer c.close()
	applied, last, longest := uint64(0), time.Now(), time.Duration(0)
	for ; ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
		if resp, _, err := c.ask("GET /counter/a"); err == nil {
			v, _ := crdt.ParseVector(resp.Header.Get("X-Version-Vector"))
			if seq := v[crdt.Origin{Region: "us", Epoch: 1}]; seq > applied {
				applied, last = seq, time.Now()
			}
		}
		longest = max(longest, time.Since(last))
	}
	if t.Logf("replication paused for %v at most", longest.Round(time.Millisecond)); longest > maxPause {
		tier.MissedTarget(t, "replication paused for over %v", maxPause)
	}
}

// servesAgain waits until a hundred writes in a row succeed, and both regions have all that the other one has.
func (w *world) servesAgain(t *testing.T, address string) {
	c, begun := &conn{world: w, address: address}, time.Now()
	defer c.close()
	regiontest.Eventually(t, time.Minute, func() string {
		for range 100 {
			if resp, body, err := c.ask("POST /counter/a/incr"); err != nil || resp.StatusCode != 200 {
				return fmt.Sprintf("a write gets %s %v", body, err)
			}
		}
		return ""
	})
	t.Logf("a hundred writes in a row were served %v after the load", time.Since(begun).Round(time.Millisecond))
	for _, r := range w.Topology().Regions {
		regiontest.Eventually(t, 2*time.Minute, func() string {
			_, err := w.session(t, r.HTTP).Add(t.Context(), "a", 1, client.With(client.All))
			if err != nil {
				return err.Error()
			}
			return ""
		})
	}
}

// holds checks that a region has exactly the written keys.
func (w *world) holds(t *testing.T, address, prefix string, written map[string]bool) {
	found, others := 0, 0
	for record, err := range w.session(t, address).List(t.Context(), "profile", client.Range{Prefix: prefix, PageSize: 1000}) {
		switch {
		case err != nil:
			t.Fatal(err)
		case written[record.Key]:
			found++
		default:
			others++
		}
	}
	if found != len(written) || others > 0 {
		t.Errorf("%s has %d of %d acknowledged writes, and %d others", address, found, len(written), others)
	}
}
