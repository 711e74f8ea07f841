package writer_test

import (
	"context"
	"fmt"
	"math"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// A source works on the rig until ctx ends.
type source func(ctx context.Context, r *rig) error

// link delivers a peer's log in batches of the given size, with a delay before each. Entry n of the log depends on entry
// n/100 of eu if dependent is true.
func link(peer string, entries int, delay time.Duration, dependent bool) source {
	return func(ctx context.Context, r *rig) (err error) {
		for remote := newRemote(peer); err == nil && poll.Sleep(ctx, delay); {
			for range entries {
				deps := crdt.Vector{}
				if dependent {
					deps[eu] = uint64(1 + len(remote.log)/100)
				}
				remote.entry(deps)
			}
			err = r.writer.Deliver(ctx, remote.log[len(remote.log)-entries:])
		}
		return err
	}
}

// longGarbageSlices occupies the writer with slices of 400 ms.
func longGarbageSlices(ctx context.Context, r *rig) (err error) {
	for err == nil {
		_, _, err = r.writer.Transact(ctx, state.NewRows(), func(*state.Tx) (floor crdt.Stamp, commit bool) {
			poll.Sleep(ctx, 400*time.Millisecond)
			return floor, false
		})
	}
	return err
}

// reportFastLog has a peer report a log that grows by a million writes a second.
func reportFastLog(peer string) source {
	return func(ctx context.Context, r *rig) error {
		for written := uint64(1_000_000); poll.Sleep(ctx, 100*time.Millisecond); written += 100_000 {
			now := time.Now()
			r.tracker.ObserveReport(region.Report{
				Origin: newRemote(peer).origin, Head: region.LogHead{Seq: written, Ordinal: written}, SentAt: now,
				Echoes: map[string]region.ReportEcho{"us": {Instance: "us", FreshnessRound: math.MaxUint64, SentAt: now, ReceivedAt: now}},
			})
		}
		return nil
	}
}

// The backlog of one peer rises in each case. That counts as growth only if the writer is the cause.
func TestMergeBacklog_Growth(t *testing.T) {
	tier.Full(t)
	const noDelay = time.Microsecond
	slowLink := link("eu", 10, 100*time.Millisecond, false)
	for name, c := range map[string]struct {
		sources      []source
		rowsPerSlice int
		grows        bool
	}{
		"small slices":          {[]source{reportFastLog("eu"), link("eu", 3000, noDelay, false)}, 20, true},
		"long slices of others": {[]source{reportFastLog("eu"), link("eu", 1280, noDelay, false), longGarbageSlices}, 8000, true},
		"a slow link":           {[]source{reportFastLog("eu"), link("eu", 1280, 2*time.Second, false)}, 8000, false},
		"beside a busy log":     {[]source{reportFastLog("eu"), slowLink, link("ap", 3000, noDelay, false)}, 20, false},
		"behind a slow log":     {[]source{reportFastLog("ap"), slowLink, link("ap", 3000, noDelay, true)}, 8000, false},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, func(config *writer.Config) { config.MaxRowsPerSlice = c.rowsPerSlice })
			r.tracker.SetMembership(region.World{Regions: []string{"eu", "ap"}})
			ctx, stop := context.WithCancel(t.Context())
			var running sync.WaitGroup
			defer running.Wait()
			defer stop()
			for _, run := range c.sources {
				running.Go(func() {
					if err := run(ctx, r); ctx.Err() == nil {
						t.Error(err)
					}
				})
			}
			poll.Sleep(ctx, 7*time.Second)                        // Growth shows within 6 s.
			regiontest.Eventually(t, time.Minute, func() string { // One stalled commit counts as busy for some seconds.
				backlog, err := r.writer.MergeBacklog(ctx)
				if fatal(t, err); backlog.Size < 1_000_000 || (backlog.Growth > 0) != c.grows {
					return fmt.Sprintf("the backlog is %+v, want a large one with growth: %v", backlog, c.grows)
				}
				return ""
			})
		})
	}
}
