package position

import (
	"github.com/pangea-db/pangea/region/recovery"
)

// SnapshotNeed says why the region needs a snapshot, "" if it does not, and which peers can give one
// now, the nearest that serves first. While the region serves, it lists them only when it is the region's
// turn to stop and join.
func (t *Tracker) SnapshotNeed() (why string, donors []string) {
	t.lock()
	defer t.mu.Unlock()
	v := t.view()
	why = t.need(v)
	if why == "" || !t.sealed.IsZero() || t.data.ServesDespiteGap(v.empty()) && !v.mayStopServing() {
		return why, nil
	}
	return why, v.donors()
}

// MayNeedSnapshot reports whether the database is empty and may need a snapshot. Nothing may be merged meanwhile.
func (t *Tracker) MayNeedSnapshot() bool {
	t.lock()
	defer t.mu.Unlock()
	v := t.view()
	return t.local != nil && v.empty() && (!v.heardEnough() || t.need(v) != "")
}

// snapshotReason returns why the region needs a snapshot, or "" if it does not.
func (t *Tracker) need(v View) string {
	t.data = t.data.Step(v.dataInput(recovery.CheckSnapshot))
	return t.data.Gap.Reason
}

// PostponeSnapshot records that no donor could give a snapshot.
func (t *Tracker) PostponeSnapshot() {
	t.lock()
	defer t.mu.Unlock()
	t.stepRecovery(recovery.DataInput{Event: recovery.InstallPostponed})
	t.broadcast()
}

// SetDonor records that the region is joining a peer's snapshot; "" that this has failed.
func (t *Tracker) SetDonor(donor string) {
	t.lock()
	defer t.mu.Unlock()
	event := recovery.InstallBegun
	if donor == "" {
		event = recovery.InstallFailed
	}
	t.stepRecovery(recovery.DataInput{Event: event, Donor: donor})
	t.broadcast()
}

// SnapshotJoined records that a snapshot was joined. The region still has to catch up with what was
// written since (I13).
func (t *Tracker) SnapshotJoined() {
	t.lock()
	defer t.mu.Unlock()
	clear(t.flows) // the speed of a snapshot says nothing about the logs
	t.measure(t.view())
	t.stepRecovery(recovery.DataInput{Event: recovery.Installed})
	t.broadcast()
}
