package position

import (
	"maps"

	"github.com/pangea-db/pangea/crdt"
)

// initialSync tracks whether the region has caught up with other regions since its database was opened. A restored
// database may lack deletions and removed characters whose tombstones all other regions have garbage-collected.
type initialSync struct {
	// withReady is the catch-up with any ready peer. Until it is done, the region must not edit a text (package text).
	withReady catchUp
	// withSynced is the catch-up with a peer that is ready and has caught up itself, or with all peers together.
	withSynced catchUp
}

func (m initialSync) clone() initialSync {
	m.withReady.targets, m.withSynced.targets = maps.Clone(m.withReady.targets), maps.Clone(m.withSynced.targets)
	return m
}

// catchUp tracks whether the region has reached the positions of at least one of several peers.
type catchUp struct {
	// targets has the positions that each peer first reported. They stay fixed, so that they can be reached under load,
	// unless the peer itself loses entries.
	targets map[string]crdt.Vector
	done    bool
}

// update records the positions theirs of a peer, and marks e as done if this region's positions ours cover the target.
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
// Until then it writes to an unsynced epoch.
func (v View) Synced() bool { return v.CaughtUp() || v.local != nil && v.local.Synced }

// CaughtUpWithReadyPeer reports whether the region has reached the positions of a ready peer since its database was
// opened. It is always true in a world of one region.
func (v View) CaughtUpWithReadyPeer() bool { return v.CaughtUp() || v.initialSync.withReady.done }

// CaughtUp is like Synced, but ignores the flag in the database, which is wrong after an undetected restore. Reports
// carry this value, so that such an error does not spread to a peer that catches up with this region.
func (v View) CaughtUp() bool { return len(v.peers) == 0 || v.initialSync.withSynced.done }
