package position_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

func TestWaitOwnLogsReplicated(t *testing.T) {
	const limit = 20 * time.Second
	peer := func(name crdt.Origin, applied uint64, ready bool) region.Report {
		r := report(name, 0, crdt.Vector{us: applied})
		r.Ready = ready
		return r
	}
	type reports = []region.Report
	for name, c := range map[string]struct {
		repeated, once reports
		want           time.Duration
	}{
		"no peer has reported":                 {},
		"all have the log":                     {repeated: reports{peer(eu, 5, true), peer(ap, 5, true)}},
		"a ready peer lags":                    {repeated: reports{peer(eu, 5, true), peer(ap, 4, true)}, want: limit},
		"a peer that is not ready lags":        {repeated: reports{peer(eu, 5, true), peer(ap, 4, false)}},
		"the only peer is not ready, and lags": {repeated: reports{peer(ap, 4, false)}, want: limit},
		"one peer fails":                       {repeated: reports{peer(eu, 5, true)}, once: reports{peer(ap, 4, true)}, want: position.FailoverTimeout},
		"the only peer fails":                  {once: reports{peer(ap, 4, true)}, want: position.ReportTimeout},
	} {
		synctest.Test(t, func(t *testing.T) {
			tracker, begun := track("us", 0, "eu", "ap"), time.Now()
			tracker.RecordCommit(has(us, 5, crdt.Vector{}))
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			defer cancel()
			var observe func(reports)
			observe = func(all reports) {
				for _, r := range all {
					tracker.ObserveReport(r)
				}
				time.AfterFunc(time.Second, func() { observe(c.repeated) })
			}
			observe(append(c.once, c.repeated...))
			err := tracker.WaitOwnLogsReplicated(ctx)
			if took := time.Since(begun).Round(time.Second); took != c.want || (err != nil) != (c.want == limit) {
				t.Errorf("%s: the wait took %v and returned %v, want %v", name, took, err, c.want)
			}
		})
	}
}
