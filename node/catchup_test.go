package node_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

const (
	// While eu is cut off, us writes at least minBacklogEvents, and for at least minBacklogTime. Applying takes about as
	// long as writing, and eu needs a report of us and a second of progress before it can forecast the rest.
	minBacklogEvents, minBacklogTime = 100_000, 6 * time.Second
	// mostSlower is how many times as long eu may take to apply what us has written as
	// fast as it can: about as long is usual, beside eu's own clients.
	mostSlower = 6
	// mostDelayed is how many times as long eu's clients may wait meanwhile, and leastWait
	// what they wait anyway on a busy machine.
	mostDelayed, leastWait = 8, 20 * time.Millisecond
)

// A region that was cut off catches up fast, its own clients wait little longer
// meanwhile, and it says how long it will take.
func TestCatchUp_IsFastFairAndForeseen(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	w.CutLink(t, "us", "eu", links.BothWays, links.Blackhole)
	begin := time.Now()
	writeBacklog(t, w, "us")
	wrote, head := time.Since(begin), w.Status(t, "us").Head.Seq

	quiet := timeWrites(t, w, "eu")
	regiontest.Consistently(t, 2*time.Second, func() string { return w.Status(t, "eu").NotReadyReason })
	before := quiet.p99()

	busy := timeWrites(t, w, "eu")
	w.HealAll(t)
	course := watchCatchUp(t, w, "eu", "us", head)
	during := busy.p99()

	if during > mostDelayed*max(before, leastWait) {
		tier.MissedTarget(t, "99 of 100 local writes took up to %s in the catch-up, and %s before it", during, before)
	}
	took := course[len(course)-1].at.Sub(course[0].at)
	if took > mostSlower*wrote {
		tier.MissedTarget(t, "eu applied in %s what us had written in %s", took, wrote)
	}
	checkLag(t, course, head)
	checkForecast(t, course, head)
	t.Logf("caught up in %s, written in %s; local p99 %s, before %s", took, wrote, during, before)
	w.WaitConverged(t)
}

func writeBacklog(t *testing.T, w *regiontest.World, name string) {
	t.Helper()
	const batch = 2_000
	for n, begin := 0, time.Now(); n < minBacklogEvents || time.Since(begin) < minBacklogTime; n += batch {
		var lines strings.Builder
		for i := range batch {
			fmt.Fprintf(&lines, `{"op":"counter.incr","key":"k%d"}`+"\n", (n+i)%20_000)
		}
		w.OK(t, name, "POST", "/batch", lines.String())
	}
}

// timing is how long a region's clients wait.
type timing struct {
	stop func()
	mu   sync.Mutex
	took []time.Duration
}

// timeWrites has ten clients write at a region, each every 20 ms.
func timeWrites(t *testing.T, w *regiontest.World, name string) *timing {
	m := &timing{}
	client := func(ctx context.Context) {
		every(ctx, 20*time.Millisecond, func() {
			start := time.Now()
			a, err := w.TryRequest(t, name, "POST", "/counter/local/incr", "")
			if err != nil || a.Status != 200 {
				t.Errorf("a write at %s: %d %s %v", name, a.Status, a.Body, err)
			}
			m.mu.Lock()
			defer m.mu.Unlock()
			m.took = append(m.took, time.Since(start))
		})
	}
	m.stop = background(t, slices.Repeat([]func(context.Context){client}, 10)...)
	return m
}

// p99 ends the clients.
func (m *timing) p99() time.Duration {
	m.stop()
	slices.Sort(m.took)
	return m.took[len(m.took)*99/100]
}

// sample is a region's progress in another region's log, as GET /status showed it.
type sample struct {
	at      time.Time
	applied uint64
	lag     region.LagStatus
}

// watchCatchUp samples a region's status until it has applied the log of origin up to head. The first sample is the last
// one without progress. Progress is read from the vector, because the lag is unknown until a report of origin arrives.
func watchCatchUp(t *testing.T, w *regiontest.World, name, origin string, head uint64) []sample {
	t.Helper()
	log, err := crdt.ParseOrigin(origin)
	if err != nil {
		t.Fatal(err)
	}
	var course []sample
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		status := w.Status(t, name)
		vector, err := crdt.ParseVector(status.Vector)
		if err != nil {
			t.Fatal(err)
		}
		if len(course) == 1 && vector[log] == course[0].applied {
			course = nil
		}
		course = append(course, sample{time.Now(), vector[log], status.Lag[origin]})
		if vector[log] < head {
			return fmt.Sprintf("%s has applied %d of %d entries of %s", name, vector[log], head, origin)
		}
		return ""
	})
	return course
}

// checkLag fails the test unless each sample counts the missing entries exactly, or shows that the lag is unknown.
func checkLag(t *testing.T, course []sample, head uint64) {
	t.Helper()
	for _, s := range course {
		if !s.lag.OriginUnreachable && s.applied+s.lag.Entries != head {
			t.Errorf("with %d of %d entries applied, the lag was shown as %+v", s.applied, head, s.lag)
			return
		}
	}
}

// checkForecast fails the test unless a forecast in the second half was right within a factor of three. It does not
// require that of each forecast, because other tests change the rate. It ignores the start, before the rate is known, and
// the end, which is too near to be timed by polling.
func checkForecast(t *testing.T, course []sample, head uint64) {
	t.Helper()
	const rateKnownAfter, minTimeLeft, minSamples = 2 * time.Second, time.Second, 4
	begin, end := course[0].at, course[len(course)-1].at
	var wrong []string
	for _, s := range course {
		if s.applied < head/2 || s.at.Sub(begin) < rateKnownAfter || end.Sub(s.at) < minTimeLeft {
			continue
		}
		forecast, left := s.lag.SecondsToCatchUp, end.Sub(s.at).Seconds()
		if forecast >= left/3 && forecast <= 3*left {
			return
		}
		wrong = append(wrong, fmt.Sprintf("%.1f s instead of %.1f s", forecast, left))
	}
	if len(wrong) < minSamples {
		t.Logf("the catch-up took %s, which is too short to check the forecast", end.Sub(begin))
		return
	}
	t.Errorf("every forecast was wrong: %s", strings.Join(wrong, ", "))
}
