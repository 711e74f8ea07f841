package position

import (
	"maps"

	"github.com/pangea-db/pangea/crdt"
)

// initialSync tracks whether the region has caught up with other regions since its database was opened. This matters
// after a restore from a backup: the database may still hold data that the other regions have deleted, and whose
// tombstones they have already garbage-collected.
type initialSync struct {
	// withReady tracks catching up with any peer that serves clients. Until that is done, the region must not edit
	// collaborative texts (package text).
	withReady catchUp
	// withSynced tracks catching up with a serving peer that has finished its own initial sync. Catching up with all
	// peers also counts.
	withSynced catchUp
}

func (m initialSync) clone() initialSync {
	m.withReady.targets, m.withSynced.targets = maps.Clone(m.withReady.targets), maps.Clone(m.withSynced.targets)
	return m
}

// catchUp tracks whether the region has reached the positions of at least one of several peers.
type catchUp struct {
	// targets holds the log positions that each peer first reported. Later reports do not raise them, because a moving
	// target might never be reached under load. A target is replaced only if its peer loses entries.
	targets map[string]crdt.Vector
	done    bool
}

// update marks the catch-up as done once this region has reached the positions that peer first reported. theirs and
// ours are the current applied positions of the peer and of this region.
func (e *catchUp) update(peer string, theirs, ours crdt.Vector) {
	if e.done {
		return
	}
	if e.targets == nil {
		e.targets = map[string]crdt.Vector{}
	}
	if had := e.targets[peer]; had == nil || !theirs.Covers(had) {
		e.targets[peer] = theirs
	}
	if e.done = ours.Covers(e.targets[peer]); e.done {
		e.targets = nil
	}
}

// Synced reports whether the region has applied every deletion whose tombstone its peers may have garbage-collected.
// Until then it writes under an epoch marked as unsynced, so that deletions that it has not seen do not discard its
// writes.
func (v View) Synced() bool { return v.CaughtUp() || v.local != nil && v.local.Synced }

// CaughtUpWithReadyPeer reports whether the region has reached the positions of a ready peer since its database was
// opened. It is always true in a world of one region.
func (v View) CaughtUpWithReadyPeer() bool { return v.CaughtUp() || v.initialSync.withReady.done }

// CaughtUp reports whether the region has finished an initial sync with its peers since its database was opened. It
// ignores the synced flag stored in the database, because that flag is wrong after an undetected restore. Status
// reports carry this value, so that a wrong flag cannot mislead peers.
func (v View) CaughtUp() bool { return len(v.peers) == 0 || v.initialSync.withSynced.done }
