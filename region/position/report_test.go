package position_test

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// diary counts reports, and has what the last one had applied of eu.
type diary struct {
	mu      sync.Mutex
	reports int
	applied uint64
}

func (d *diary) PublishReport(r region.Report) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.reports, d.applied = d.reports+1, r.Applied[eu]
	return nil
}

func (d *diary) read() (reports int, applied uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.reports, d.applied
}

// store has a region store as many entries of us and of eu.
func store(t *position.Tracker, own crdt.Origin, n uint64, quiet bool) {
	l := has(own, 0, crdt.Vector{us: n, eu: n})
	l.MayDelayReport = quiet
	t.RecordCommit(l)
}

// What nobody waits for is reported each second while more of it comes, and soon when no more does.
func TestReport_WaitsForTheEndOfWhatNobodyWaitsFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker, d := track("us", 0, "eu"), &diary{}
		apply := func(n uint64, quiet bool) {
			tracker.ObserveReport(report(eu, n, nil))
			store(tracker, us, n, quiet)
		}
		apply(0, true)
		go func() { _ = tracker.PublishReports(t.Context(), d) }()
		time.Sleep(time.Second)
		before, _ := d.read()
		for n := range uint64(250) {
			apply(n+1, true)
			time.Sleep(20 * time.Millisecond)
		}
		if after, _ := d.read(); after-before < 4 || after-before > 6 {
			t.Errorf("%d reports in 5 s while entries came, want one each second", after-before)
		}
		time.Sleep(100 * time.Millisecond)
		if _, last := d.read(); last != 250 {
			t.Errorf("100 ms after the last entry %d of 250 are reported", last)
		}
		apply(251, false)
		time.Sleep(10 * time.Millisecond)
		if _, last := d.read(); last != 251 {
			t.Error("an entry that somebody waits for is not reported at once")
		}
	})
}

// Somebody may wait for an entry that nobody waited for when it was written: the region asks who has it, as a busy peer
// reports it late.
func TestWaitStored_AsksForWhatWasNotReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		here, there := track("us", 0, "ap"), track("ap", 0, "us")
		here.RecordCommit(has(us, 0, nil))
		store(there, ap, 0, true)
		connect(t, here, there, 40*time.Millisecond, 40*time.Millisecond)
		time.Sleep(3 * time.Second)
		var waiting sync.WaitGroup
		defer waiting.Wait()
		here.RecordCommit(has(us, 1000, nil))
		for n := uint64(1); n <= 200; n++ {
			store(there, ap, n, true)
			if n%20 == 10 {
				waiting.Go(func() {
					begun := time.Now()
					err := here.WaitStored(t.Context(), crdt.Vector{us: n}, true)
					if took := time.Since(begun); err != nil || took > 150*time.Millisecond {
						t.Errorf("entry %d is confirmed after %s, %v", n, took, err)
					}
				})
			}
			time.Sleep(20 * time.Millisecond)
		}
	})
}

// Peers report an entry without a probe if a request was waiting when it was written.
func TestWaitStored_DoesNotAskForWhatIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker, d := track("us", 0, "eu"), &diary{}
		tracker.ObserveReport(report(eu, 0, nil))
		l := has(us, 7, nil)
		l.LastEntryNeedingAck = region.Position{Origin: us, Seq: 7}
		tracker.RecordCommit(l)
		go func() { _ = tracker.PublishReports(t.Context(), d) }()
		time.Sleep(1500 * time.Millisecond)
		for _, c := range []struct {
			seq  uint64
			want bool
		}{{7, false}, {8, true}} {
			before, _ := d.read()
			ctx, cancel := context.WithTimeout(t.Context(), 400*time.Millisecond)
			_ = tracker.WaitStored(ctx, crdt.Vector{us: c.seq}, false)
			cancel()
			if after, _ := d.read(); after > before != c.want {
				t.Errorf("entry %d: %d questions", c.seq, after-before)
			}
		}
	})
}
