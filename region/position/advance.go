package position

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// Advance records what the writer has committed.
func (t *Tracker) Advance(l *Local) {
	t.lock()
	defer t.mu.Unlock()
	if t.local != nil {
		t.compare(t.local, l)
	}
	if w := l.World.Digest; w != "" && w != t.agreement.world.Digest && (t.local == nil || t.local.Origin != l.Origin) {
		t.agreement.behind = true // a database of the first release has no world, and counts as one of this world
	}
	t.urgent = t.urgent || !l.Quiet && (t.local == nil || progressed(t.local, l))
	lacks := t.local != nil && hasLost(t.local, l)
	if lacks || t.local == nil || t.writerError != "" || t.local.Origin != l.Origin || t.local.Log != l.Log || t.local.Full != l.Full {
		defer t.stir()
	}
	t.local, t.receipts.unsure = l, false
	t.recent.add(l.Origin, l.Head)
	t.recordHeartbeat()
	t.update()
	if lacks {
		t.replaced++
	}
}

// hasLost reports whether the database lacks something that it had: entries, or the vote, which is deleted from an older copy.
func hasLost(was, is *Local) bool {
	older := is.Doubt == region.Older && (was.Doubt != region.Older || was.Origin != is.Origin)
	return older || !is.Applied.Covers(was.Applied) || !is.Stored.Covers(was.Stored)
}

// compare handles a change of the database. If it has less than before, or may have, the region
// asks its peers again, and they discard what it reported before.
func (t *Tracker) compare(was, is *Local) {
	if !is.Stored.Covers(was.Stored) || was.Log == recovery.Verified && is.Log != recovery.Verified || was.Log.RollbackDetected() && was.Origin != is.Origin {
		t.markStale("the database has changed")
		t.meeting = meeting{}
		for _, p := range t.peers {
			p.stable = stability{} // it was settled by what the former database had applied
		}
	}
	if was.Origin == is.Origin {
		return
	}
	for _, p := range t.peers {
		p.confirmed = 0
	}
	if t.data.Replay.Before == was.Origin && is.Origin.Epoch > was.Origin.Epoch && !was.Log.RollbackDetected() {
		t.stepRecovery(recovery.DataInput{Event: recovery.Replayed, Replay: recovery.Replay{Before: is.Origin, Complete: t.data.Replay.Complete}}) // the stream has nothing of the ended log that the database lacks
	}
}

// Beat records that the writer and its database are alive.
func (t *Tracker) Beat() {
	t.lock()
	defer t.mu.Unlock()
	t.recordHeartbeat()
}

// SetFailure records why the writer has no database.
func (t *Tracker) SetFailure(err error) {
	t.lock()
	defer t.mu.Unlock()
	t.writerError = ": " + oneLine(err)
	t.stir()
}

func oneLine(err error) string { return strings.Join(strings.Fields(err.Error()), " ") }

// SetFloors sets the first entry of each log that this region can serve to peers.
func (t *Tracker) SetFloors(floors crdt.Vector) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.floors = floors
}

// Salvaged records that the database has what the stream had of the logs before own: all of it, or all
// that is available now, so that clients need not wait for the rest.
func (t *Tracker) Salvaged(own crdt.Origin, whole bool) {
	t.lock()
	defer t.mu.Unlock()
	t.stepRecovery(recovery.DataInput{Event: recovery.Replayed, Replay: recovery.Replay{Before: own, Complete: whole}})
	t.gather(t.view())
	t.broadcast()
}

// Receive announces entries of peers that may be stored until done is called.
func (t *Tracker) Receive() (done func()) {
	t.lock()
	defer t.mu.Unlock()
	t.receipts.begun++
	receipt := t.receipts.begun
	t.receipts.open = append(t.receipts.open, receipt)
	return func() {
		t.lock()
		defer t.mu.Unlock()
		t.receipts.open = slices.DeleteFunc(t.receipts.open, func(open uint64) bool { return open == receipt })
		if t.view().owesAnswer() {
			t.broadcast()
		}
	}
}

// CommitInDoubt records that a commit of peers' entries has an unknown outcome. The next Advance ends that.
func (t *Tracker) CommitInDoubt() {
	t.lock()
	defer t.mu.Unlock()
	t.receipts.unsure = true
}
