package writer_test

import (
	"context"
	"fmt"
	"math"
	"slices"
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

// link delivers the entries that next appends to a peer's log, in batches of the given size, with a delay before each.
func link(peer string, entries int, delay time.Duration, next func(*remote)) source {
	return func(ctx context.Context, r *rig) (err error) {
		for remote := newRemote(peer); err == nil && poll.Sleep(ctx, delay); {
			for range entries {
				next(remote)
			}
			err = r.writer.Deliver(ctx, remote.log[len(remote.log)-entries:])
		}
		return err
	}
}

func independent(r *remote) { r.entry(nil) }

func imported(r *remote) { r.entry(nil).IsBulk = true }

// afterEU makes each further n entries depend on one more entry of eu.
func afterEU(n int) func(*remote) {
	return func(r *remote) { r.entry(crdt.Vector{eu: uint64(1 + len(r.log)/n)}) }
}

// alternating makes the entries of eu and ap depend on each other by turns.
func alternating(r *remote) {
	if n := uint64(len(r.log)); r.origin == eu {
		r.entry(crdt.Vector{ap: n})
	} else {
		r.entry(crdt.Vector{eu: n + 1})
	}
}

// linkBehind delivers one entry of a peer, which depends on a distant entry of another log.
func linkBehind(peer string, other crdt.Origin) source {
	return func(ctx context.Context, r *rig) error {
		err := r.writer.Deliver(ctx, []*region.Entry{newRemote(peer).entry(crdt.Vector{other: 1e9})})
		<-ctx.Done()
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

// The backlog of one peer rises in each case. That counts as growth only if the writer is the cause. A log awaits
// dependencies only if the link of another log is the cause.
func TestMergeBacklog_Causes(t *testing.T) {
	tier.Full(t)
	tier.WithoutRaceDetector(t) // With the detector, one delivery can keep the writer busy for minBusyShare of a tick.
	const noDelay = time.Microsecond
	slowLink := link("eu", 10, 100*time.Millisecond, independent)
	for name, c := range map[string]struct {
		sources      []source
		rowsPerSlice int
		grows        bool
		awaitingDeps []crdt.Origin
	}{
		"small slices":          {[]source{reportFastLog("eu"), link("eu", 3000, noDelay, independent)}, 20, true, nil},
		"long slices of others": {[]source{reportFastLog("eu"), link("eu", 1280, noDelay, independent), longGarbageSlices}, 8000, true, nil},
		"a slow link":           {[]source{reportFastLog("eu"), link("eu", 1280, 2*time.Second, independent)}, 8000, false, nil},
		"beside a busy log":     {[]source{reportFastLog("eu"), slowLink, link("ap", 3000, noDelay, independent)}, 20, false, nil},
		"behind a slow log":     {[]source{reportFastLog("ap"), slowLink, link("ap", 3000, noDelay, afterEU(100))}, 8000, false, []crdt.Origin{ap}},
		"behind a slow import":  {[]source{reportFastLog("ap"), link("eu", 1000, 2*time.Second, imported), link("ap", 100, 100*time.Millisecond, afterEU(1))}, 8000, false, nil},
		"behind each other":     {[]source{reportFastLog("eu"), link("eu", 3000, noDelay, alternating), link("ap", 3000, noDelay, alternating)}, 1, true, nil},
		"behind a busy log":     {[]source{reportFastLog("eu"), link("eu", 3000, noDelay, independent), linkBehind("ap", eu)}, 20, true, nil},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, func(config *writer.Config) { config.MaxRowsPerSlice = c.rowsPerSlice })
			r.tracker.SetMembership(region.World{Regions: []string{"eu", "ap"}})
			defer r.runSources(t, c.sources)()
			if !c.grows {
				poll.Sleep(t.Context(), 7*time.Second) // Growth would show within 6 s.
			}
			regiontest.Eventually(t, time.Minute, func() string { // One stalled commit counts as busy for some seconds.
				backlog, err := r.writer.MergeBacklog(t.Context())
				if fatal(t, err); backlog.Size < 1_000_000 || (backlog.Growth > 0) != c.grows {
					return fmt.Sprintf("the backlog is %+v, want a large one with growth: %v", backlog, c.grows)
				}
				if got := r.tracker.Local().LogsAwaitingDeps; !slices.Equal(got, c.awaitingDeps) {
					return fmt.Sprintf("the logs that await dependencies are %v, want %v", got, c.awaitingDeps)
				}
				return ""
			})
		})
	}
}

// runSources runs the sources until stop is called.
func (r *rig) runSources(t *testing.T, sources []source) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	for _, run := range sources {
		running.Go(func() {
			if err := run(ctx, r); ctx.Err() == nil {
				t.Error(err)
			}
		})
	}
	return func() {
		cancel()
		running.Wait()
	}
}
