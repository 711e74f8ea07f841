package writer_test

import (
	"context"
	"math"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// backlogOfFastPeer lets eu report a log that grows by a million writes a second. Its entries are delivered in batches of
// the given size, with a delay before each. It returns the backlog of merges after eight seconds.
func backlogOfFastPeer(t *testing.T, entries int, delay time.Duration) schedule.Backlog {
	r := newRig(t, func(c *writer.Config) { c.MaxRowsPerSlice = 20 })
	r.tracker.SetMembership(region.World{Regions: []string{"eu"}})
	ctx, stop := context.WithCancel(t.Context())
	var link sync.WaitGroup
	defer link.Wait()
	defer stop()
	link.Go(func() {
		for peer := newRemote("eu"); poll.Sleep(ctx, delay); {
			for range entries {
				peer.entry(nil)
			}
			if err := r.writer.Deliver(ctx, peer.log[len(peer.log)-entries:]); err != nil && ctx.Err() == nil {
				t.Error(err)
			}
		}
	})
	for written := uint64(100_000); written <= 8_000_000; written += 100_000 {
		now := time.Now()
		r.tracker.ObserveReport(region.Report{
			Origin: eu, Head: region.LogHead{Seq: written, Ordinal: written}, SentAt: now,
			Echoes: map[string]region.ReportEcho{"us": {Instance: "us", FreshnessRound: math.MaxUint64, SentAt: now, ReceivedAt: now}},
		})
		poll.Sleep(ctx, 100*time.Millisecond)
	}
	backlog, err := r.writer.MergeBacklog(ctx)
	fatal(t, err)
	return backlog
}

func TestMergeBacklog_GrowsIfTheWriterIsTooSlow(t *testing.T) {
	tier.Full(t)
	if backlog := backlogOfFastPeer(t, 3000, time.Microsecond); backlog.Growth == 0 {
		t.Errorf("the backlog is %+v, want growth", backlog)
	}
}

func TestMergeBacklog_DoesNotGrowIfTheLinkIsTooSlow(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	if backlog := backlogOfFastPeer(t, 10, 50*time.Millisecond); backlog.Size < 1_000_000 || backlog.Growth > 0 {
		t.Errorf("the backlog is %+v, want a large one without growth", backlog)
	}
}
