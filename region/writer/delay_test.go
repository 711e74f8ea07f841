package writer_test

import (
	"context"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// wantMayShipLater commits the writes together, and checks the entry that the shipper receives.
func (r *rig) wantMayShipLater(t *testing.T, what string, want bool, writes ...region.Write) {
	t.Helper()
	fatal(t, doWrites(t.Context(), r, writes))
	for len(r.writer.Commits()) > 0 {
		if e := <-r.writer.Commits(); e.Seq == r.tracker.Local().Head.Seq {
			if e.MayShipLater != want {
				t.Errorf("%s: MayShipLater is %t", what, e.MayShipLater)
			}
			return
		}
	}
	t.Errorf("%s: the shipper has received no entry", what)
}

func delayable() region.Write { return region.Write{Op: region.PutProfile, Key: "p", Value: "1"} }

func TestMayShipLater_OnlyLastWriterWinsAndIfNobodyWaits(t *testing.T) {
	t.Parallel()
	r := newRig(t, nil)
	r.waitVerified(t)
	waitSuspicion(t, r, region.NoSuspicion)
	for what, urgent := range map[string]region.Write{
		"X-Ack":     {Op: region.PutProfile, Key: "a", Value: "1", AwaitsReplication: true},
		"a counter": incr("a"),
		"a set":     {Op: region.AddTag, Key: "a", Member: "t"},
		"a handle":  {Op: region.ClaimHandle, Key: "ada", Value: "u1"},
		"stock":     {Op: region.AddStock, Key: "a", Amount: 1},
	} {
		r.wantMayShipLater(t, what, false, delayable(), urgent, delayable())
		r.wantMayShipLater(t, "a profile after "+what, true, delayable())
	}
}

func TestMayShipLater_NotWhileAPeerAwaitsEntries(t *testing.T) {
	t.Parallel()
	r := newRigWithPeer(t)
	r.claim(0, region.Checksum{})
	r.waitVerified(t)
	for _, awaits := range []bool{false, true, false} {
		now := time.Now()
		r.tracker.ObserveReport(region.Report{
			Origin: eu, SentAt: now, AwaitsEntries: awaits,
			Echoes: map[string]region.ReportEcho{"us": {Instance: "us", FreshnessRound: math.MaxUint64, SentAt: now, ReceivedAt: now}},
		})
		r.wantMayShipLater(t, "a profile", !awaits, delayable())
	}
}

// A peer delivers its next batch only after the last one, so its backlog alone never fills a merge.
func TestMerge_OnePeersBacklogDoesNotPause(t *testing.T) {
	t.Parallel()
	r := newRig(t, func(c *writer.Config) { c.MinMergeInterval = time.Hour })
	peer := newRemote("eu")
	peer.backlog(3000, 100)
	ctx, cancel := context.WithTimeout(t.Context(), regiontest.Timeout)
	defer cancel()
	fatal(t, r.writer.WaitAcceptingDeliveries(ctx))
	for i := 0; i < len(peer.log); i += 10 {
		fatal(t, r.writer.Deliver(ctx, peer.log[i:i+10]))
	}
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if got := r.tracker.Vector()[peer.origin]; got != 30 {
			return fmt.Sprintf("%d of 30 entries are applied", got)
		}
		return ""
	})
}
