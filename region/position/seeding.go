package position

import (
	"time"

	"github.com/pangea-db/pangea/region"
)

// SnapshotNeed says why the region needs a snapshot, "" if it does not, and which peers can give one
// now, the nearest that serves first. While the region serves, it lists them only when it is the region's
// turn to stop and join.
func (t *Tracker) SnapshotNeed() (why string, donors []string) {
	t.lock()
	defer t.mu.Unlock()
	v := t.view()
	why = t.need(v)
	if why == "" || !t.sealed.IsZero() || v.serves() && !v.mayStopServing() {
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

// need updates the reason. A region that lost everything needs a snapshot until all registered
// peers are reachable.
func (t *Tracker) need(v View) string {
	if t.local == nil || !v.heardEnough() {
		return t.seeding.why
	}
	why, lacks := v.gap()
	if why == "" && v.empty() && v.missesPeer() {
		if why = t.seeding.why; why == "" && t.local.Doubt == region.Older {
			why = "this database is empty, and the region had written before"
		}
	}
	if t.seeding.why == "" {
		t.seeding.since = v.at
	}
	t.seeding.why, t.seeding.lacks = why, lacks
	return why
}

// yieldFor is how long a region that could not get a snapshot lets all others go first.
const yieldFor = 30 * time.Second

// PostponeSnapshot records that no donor could give a snapshot.
func (t *Tracker) PostponeSnapshot() {
	t.lock()
	defer t.mu.Unlock()
	t.seeding.since = time.Now().Add(yieldFor)
	t.broadcast()
}

// SetDonor records that the region is joining a peer's snapshot; "" that this has failed.
func (t *Tracker) SetDonor(donor string) {
	t.lock()
	defer t.mu.Unlock()
	if t.seeding.donor = donor; donor == "" {
		t.fresh.reset(time.Now(), "joining a snapshot has failed") // its commit may stand
	}
	t.broadcast()
}

// SnapshotJoined records that a snapshot was joined. The region still has to catch up with what was
// written since (I13).
func (t *Tracker) SnapshotJoined() {
	t.lock()
	defer t.mu.Unlock()
	t.seeding = seeding{}
	clear(t.flows) // the speed of a snapshot says nothing about the logs
	t.measure(t.view())
	t.fresh.reset(time.Now(), "joined a snapshot")
	t.broadcast()
}
