package position

import (
	"maps"

	"github.com/pangea-db/pangea/crdt"
)

// initialSync tracks whether the region has caught up with other regions since its database was opened. This matters
// after a restore from a backup: the database may still hold data that the other regions have deleted, and whose
// tombstones they have already garbage-collected.
type initialSync struct {
	// catchUpWithReadyPeer tracks catching up with any peer that serves clients. Until that is done, the region must not edit
	// collaborative texts (package text).
	catchUpWithReadyPeer catchUpProgress
	// catchUpWithSyncedPeer tracks catching up with a serving peer that has finished its own initial sync. Catching up with all
	// peers also counts.
	catchUpWithSyncedPeer catchUpProgress
}

func (m initialSync) clone() initialSync {
	m.catchUpWithReadyPeer.targetsByPeer, m.catchUpWithSyncedPeer.targetsByPeer = maps.Clone(m.catchUpWithReadyPeer.targetsByPeer), maps.Clone(m.catchUpWithSyncedPeer.targetsByPeer)
	return m
}

// catchUpProgress tracks whether the region has reached the positions of at least one of several peers.
type catchUpProgress struct {
	// targetsByPeer holds the log positions that each peer first reported. Later reports do not raise them, because a moving
	// target might never be reached under load. A target is replaced only if its peer loses entries.
	targetsByPeer map[string]crdt.Vector
	done          bool
}

// update marks the catch-up as done once this region has applied the positions that the peer first reported.
func (e *catchUpProgress) update(peer string, theirs, ours crdt.Vector) {
	if e.done {
		return
	}
	if e.targetsByPeer == nil {
		e.targetsByPeer = map[string]crdt.Vector{}
	}
	if had := e.targetsByPeer[peer]; had == nil || !theirs.Covers(had) {
		e.targetsByPeer[peer] = theirs
	}
	if e.done = ours.Covers(e.targetsByPeer[peer]); e.done {
		e.targetsByPeer = nil
	}
}

// InitialSyncDone reports whether the region has applied every deletion whose tombstone its peers may have purged.
// Until then its writes are marked as unsynced, which protects them from deletions that it has not seen.
func (v View) InitialSyncDone() bool {
	return v.CaughtUpSinceOpen() || v.local != nil && v.local.InitialSyncDone
}

// CaughtUpWithReadyPeer reports whether the region has reached the positions of a ready peer since its database was
// opened. It is always true in a world of one region.
func (v View) CaughtUpWithReadyPeer() bool {
	return v.CaughtUpSinceOpen() || v.initialSync.catchUpWithReadyPeer.done
}

// CaughtUpSinceOpen reports whether the region has caught up with its peers since its database was opened. Unlike
// InitialSyncDone, it does not trust stored state, which is wrong after an undetected restore.
func (v View) CaughtUpSinceOpen() bool {
	return len(v.peers) == 0 || v.initialSync.catchUpWithSyncedPeer.done
}

// Alone reports whether the region has peers, and its new or restored database has yet to catch up with any of them.
func (v View) Alone() bool { return !v.InitialSyncDone() && !v.CaughtUpWithReadyPeer() }
