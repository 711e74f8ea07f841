package writer

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// diskProbeInterval is the time between two empty test commits that check whether a full disk has space again.
const diskProbeInterval = 10 * time.Second

// tickInterval returns the time between two ticks, which is shorter while the region recovers.
func (w *Writer) tickInterval() time.Duration {
	if !w.acceptsDeliveries || !w.mayAppend() {
		return 100 * time.Millisecond
	}
	return time.Second
}

// maxTickDelay is how long commits and merges that follow each other without a pause may postpone a tick.
const maxTickDelay = 500 * time.Millisecond

// runTick runs a tick, and schedules the next one.
func (w *Writer) runTick(ctx context.Context, now time.Time) error {
	w.measureLoad(now)
	interval := w.tickInterval()
	defer func() { w.nextTickAt = time.Now().Add(interval) }()
	return withTxTimeout(ctx, func(ctx context.Context) error { return w.tick(ctx, now) })
}

// tick does the writer's periodic work: it steps recovery, stores derived state, retries a full disk, and sends a
// heartbeat.
func (w *Writer) tick(ctx context.Context, now time.Time) error {
	if err := w.stepRecovery(ctx, recovery.Tick); err != nil {
		return err
	}
	w.markEscrowAccountInUse()
	if w.ownLogRecovery.RollbackSuspicion != region.NoSuspicion && w.tracker.View().HasAllOwnWrites() {
		if err := w.stepRecovery(ctx, recovery.OwnWritesApplied); err != nil {
			return err
		}
	}
	if err := w.storeMembership(ctx); err != nil {
		return err
	}
	if err := w.saveStablePositionsOfUnsyncedLogs(ctx); err != nil {
		return err
	}
	if err := w.enablePacking(ctx); err != nil {
		return err
	}
	// Retry blocked entries: a dependency may have been declared permanently lost by now, and then no longer blocks
	// them.
	w.mayHaveEntriesToApply = w.mayHaveEntriesToApply || !w.applied.Covers(w.tracker.Local().Stored)
	if !w.disk.fullSince.IsZero() && !now.Before(w.nextDiskProbeAt) {
		w.nextDiskProbeAt = now.Add(diskProbeInterval)
		err := w.commit(ctx, &store.Commit{Rows: state.NewRows(), LedgerDelta: &state.LedgerDelta{}})
		if err != nil && !store.IsDiskFull(err) {
			return err
		}
	}
	if err := w.session.Ping(ctx); err != nil {
		return err
	}
	w.tracker.RecordWriterHeartbeat()
	return nil
}

// enablePacking lets the store use its newest layout once all regions are upgraded.
func (w *Writer) enablePacking(ctx context.Context) error {
	if len(w.tracker.View().PeersThatMayNotPack()) > 0 || !w.disk.fullSince.IsZero() {
		return nil
	}
	return w.session.EnablePacking(ctx)
}

// storeMembership stores the current membership in the database. If this region was removed, its escrow account is first
// marked as unverified. An operator may redistribute a removed region's stock, so the region must not sell from that
// account if it returns (I18).
func (w *Writer) storeMembership(ctx context.Context) error {
	world := w.tracker.View().MembershipToStore()
	if world.Digest == "" || world.Digest == w.session.Membership().Digest || w.recoveryInput(recovery.Tick, w.session, w.tracker.View()).Rejoined() {
		return nil
	}
	if !slices.Contains(world.Regions, w.cfg.Region) {
		if err := w.stepRecovery(ctx, recovery.RegionRemoved); err != nil {
			return err
		}
	}
	if err := w.session.SetMembership(ctx, world); store.IsReadOnly(err) {
		w.noteDiskFull(err) // Reconnecting would only interrupt reads.
	} else if err != nil {
		return err
	}
	w.publishState()
	return nil
}

// saveStablePositionsOfUnsyncedLogs saves the causally stable positions of the logs that regions wrote before catching
// up with their peers. Records can be deleted lazily only once those logs are stable. Saving the positions allows that
// right after a restart, before all regions have reported.
func (w *Writer) saveStablePositionsOfUnsyncedLogs(ctx context.Context) error {
	stored := w.session.UnsyncedLogsStableUpTo()
	stable := w.tracker.View().StableVector().Clone()
	maps.DeleteFunc(stable, func(log crdt.Origin, _ uint64) bool { return !log.Unsynced() })
	if stored.Covers(stable) || !w.disk.fullSince.IsZero() {
		return nil
	}
	stable.Join(stored)
	if err := w.session.SetUnsyncedLogsStableUpTo(ctx, stable); !store.IsDiskFull(err) { // If the disk is full, the next tick tries again.
		return err
	}
	return nil
}
