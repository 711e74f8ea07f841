package position

import (
	"github.com/pangea-db/pangea/region/recovery"
)

// WhySnapshotNeeded returns why the region needs a snapshot, or "" if it does not. donors lists the peers that can provide
// one, best first. Installing a snapshot interrupts service, so a region that is serving clients gets no donors until
// it may stop serving.
func (t *Tracker) WhySnapshotNeeded() (why string, donors []string) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	v := t.lockedView()
	why = t.snapshotReason(v)
	if why == "" || !t.stoppedStoringEntriesAt.IsZero() || t.dataRecovery.ServesWhileNeedingSnapshot(v.databaseEmpty()) && !v.mayStopServingForSnapshot(t.indexes()) {
		return why, nil
	}
	return why, v.snapshotDonors()
}

// TrackIndexes sets the function that tells for each index of this region whether it is complete. The tracker is locked
// while it calls the function.
func (t *Tracker) TrackIndexes(indexes func() map[string]bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.indexes = indexes
}

// MayNeedSnapshot reports whether the database is empty and may have to be bootstrapped from a peer's snapshot. While
// that is so, the writer accepts no log entries from peers.
func (t *Tracker) MayNeedSnapshot() bool {
	t.lockForUpdate()
	defer t.mu.Unlock()
	v := t.lockedView()
	return t.local != nil && v.databaseEmpty() && (!v.doneWaitingForPeers() || t.snapshotReason(v) != "")
}

// snapshotReason returns why the region needs a snapshot, or "" if it does not.
func (t *Tracker) snapshotReason(v View) string {
	t.dataRecovery = t.dataRecovery.Step(v.recoveryDataInput(recovery.CheckSnapshot))
	return t.dataRecovery.Gap.Reason
}

// PostponeSnapshot records that no donor could give a snapshot.
func (t *Tracker) PostponeSnapshot() {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.stepRecovery(recovery.DataInput{Event: recovery.InstallPostponed})
	t.wakeWaiters()
}

// SetSnapshotDonor records that the region is installing the snapshot of donor. An empty donor records that the installation
// has failed.
func (t *Tracker) SetSnapshotDonor(donor string) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	event := recovery.InstallBegun
	if donor == "" {
		event = recovery.InstallFailed
	}
	t.stepRecovery(recovery.DataInput{Event: event, SnapshotDonor: donor})
	t.wakeWaiters()
}

// MarkSnapshotInstalled records that a snapshot was committed. The region must still catch up with later writes (I13).
func (t *Tracker) MarkSnapshotInstalled() {
	t.lockForUpdate()
	defer t.mu.Unlock()
	clear(t.rates) // The jump in positions would distort the measured rates.
	t.updateRates(t.lockedView())
	t.stepRecovery(recovery.DataInput{Event: recovery.SnapshotInstalled})
	t.wakeWaiters()
}
