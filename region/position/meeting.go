package position

import (
	"maps"

	"github.com/pangea-db/pangea/crdt"
)

// meeting is whether the region has applied, since its database was opened, what other regions had then. One that was put back
// from an older copy may lack removed letters and deletions that all others have forgotten.
type meeting struct {
	ready encounter // with a peer that is ready: until then the region must make no edit of a text (package text)
	met   encounter // with a peer that is ready and has met others itself, or with all peers: see View.CaughtUp
}

func (m meeting) clone() meeting {
	m.ready.had, m.met.had = maps.Clone(m.ready.had), maps.Clone(m.met.had)
	return m
}

// encounter is whether the region has applied what one of some peers had.
type encounter struct {
	had  map[string]crdt.Vector // by peer, what it had applied when it first counted; later, if it has lost some of that
	done bool
}

// compare takes up what a peer has applied, and what this region has.
func (e *encounter) compare(peer string, theirs, ours crdt.Vector) {
	if e.done {
		return
	}
	if e.had == nil {
		e.had = map[string]crdt.Vector{}
	}
	if had := e.had[peer]; had == nil || !theirs.Covers(had) {
		e.had[peer] = theirs
	}
	if e.done = ours.Covers(e.had[peer]); e.done {
		e.had = nil
	}
}

// Met reports whether the region has applied every deletion that others may have garbage-collected. Until then it writes an
// unmet epoch (crdt.Origin.Unmet).
func (v View) Met() bool { return v.CaughtUp() || v.local != nil && v.local.Synced }

// ReachedPeer reports whether the region has applied what one ready peer had, since its database was opened. A world of one region
// needs no peer.
func (v View) ReachedPeer() bool { return v.CaughtUp() || v.meeting.ready.done }

// CaughtUp is Met without the database's own record, which is wrong after an undetected restore. Only this is reported to
// peers, so that the error does not spread to a region that catches up with this one.
func (v View) CaughtUp() bool { return len(v.peers) == 0 || v.meeting.met.done }
