package position_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// An entry is lost for good once its log has ended, and every region, whole and ready, has
// said for ten seconds that it does not have it.
func TestLastRecoverable(t *testing.T) {
	ap2 := crdt.Origin{Region: "ap", Epoch: 2}
	for name, c := range map[string]struct {
		eu, ap  func(*region.Report)
		before  func(*position.Tracker)
		seconds int
		want    uint64
	}{
		"all say so":              {seconds: 10, want: 6},
		"not for long enough":     {seconds: 9, want: 7},
		"its log goes on":         {seconds: 20, want: 7, ap: func(r *region.Report) { r.Origin = ap }},
		"eu stores it":            {seconds: 20, want: 7, eu: func(r *region.Report) { r.Stored = crdt.Vector{ap: 7} }},
		"eu is not ready":         {seconds: 20, want: 7, eu: func(r *region.Report) { r.Ready = false }},
		"eu has more to read":     {seconds: 20, want: 7, eu: func(r *region.Report) { r.ReplayingOwnStream = true }},
		"eu does not reach us":    {seconds: 20, want: 7, eu: func(r *region.Report) { r.Echoes = nil }},
		"eu has another file":     {seconds: 20, want: 7, eu: func(r *region.Report) { r.WorldDigest = "with one more region" }},
		"eu is another each time": {seconds: 20, want: 7, eu: func(r *region.Report) { r.Instance = time.Now().String() }},
		"eu is away":              {seconds: 20, want: 7, eu: func(r *region.Report) { r.Origin.Region = "xx" }},
		"eu is away, and de-registered": {
			seconds: 20, want: 7, eu: func(r *region.Report) { r.Origin.Region = "xx" },
			before: func(t *position.Tracker) { t.SetPeerRegistered("eu", false) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tracker := track("us", 0, "eu", "ap")
				tracker.RecordCommit(has(us, 1, crdt.Vector{ap: 5}))
				if c.before != nil {
					c.before(tracker)
				}
				for second := range c.seconds + 1 {
					for r, change := range map[*region.Report]func(*region.Report){
						new(report(eu, 1, crdt.Vector{ap: 6})): c.eu, new(report(ap2, 1, nil)): c.ap,
					} {
						if change != nil {
							change(r)
						}
						tracker.ObserveReport(*r)
					}
					if second < c.seconds {
						time.Sleep(time.Second)
					}
				}
				if got := tracker.View().LastRecoverableSeq(ap, 7, time.Now()); got != c.want {
					t.Errorf("of 7 entries of ap %d remain, want %d", got, c.want)
				}
			})
		})
	}
}

// A region that was unreachable for a while may have received the entry meanwhile.
func TestLastRecoverable_BeginsAnewAfterASilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		tracker.RecordCommit(has(us, 1, crdt.Vector{eu: 5}))
		tracker.ObserveReport(report(eu2, 1, nil))
		time.Sleep(position.ReportTimeout)
		tracker.ObserveReport(report(eu2, 1, nil))
		for range 5 {
			time.Sleep(time.Second)
			tracker.ObserveReport(report(eu2, 1, nil))
		}
		if got := tracker.View().LastRecoverableSeq(eu, 7, time.Now()); got != 7 {
			t.Errorf("of 7 entries of eu %d remain", got)
		}
	})
}

// eu may have begun a log since its last report. Neither an entry nor a client goes on without it before eu has reported again.
func TestLost_IsNoLogThatMayHaveJustBegun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		tracker.RecordCommit(has(us, 1, crdt.Vector{}))
		for range 12 {
			tracker.ObserveReport(report(eu, 0, nil))
			time.Sleep(time.Second)
		}
		delayed := report(eu, 0, nil)
		time.Sleep(time.Second)
		since, served := time.Now(), make(chan error, 1)
		go func() { served <- tracker.WaitApplied(t.Context(), crdt.Vector{eu2: 1}) }()
		time.Sleep(time.Second)
		for lost, r := range []region.Report{delayed, report(eu, 0, nil)} {
			tracker.ObserveReport(r)
			synctest.Wait()
			if left := tracker.View().LastRecoverableSeq(eu2, 1, since); int(left) != 1-lost || len(served) != lost {
				t.Errorf("after report %d: %d entries are recoverable, %d clients are served", lost+1, left, len(served))
			}
		}
	})
}
