package position

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// topology.yaml does not list all regions. One that was removed has left a log, and other regions' entries
// depend on it. Of one that was added, peers with the new file may report before this region has the file.

// RegionExists reports whether this region or a peer has ever heard of a region of that name. It is true as
// well while a registered peer, which may have, is unreachable.
func (v View) RegionExists(name string) bool {
	return v.local == nil || v.heardOf(name) || v.missesPeer()
}

func (v View) heardOf(name string) bool {
	if name == v.self || v.peer(name) != nil || v.wasPeer(name) || mentions(name, v.local.Stored, v.local.Rests) {
		return true
	}
	return slices.ContainsFunc(v.peers, func(p *peer) bool {
		_, heard := p.report.Echoes[name]
		return heard || mentions(name, p.report.Stored, p.report.Rests)
	})
}

// gone reports whether a region is not expected back, so that its logs have ended: it was removed from
// topology.yaml, or it is de-registered, and no region hears it.
//
// All registered peers must be reachable, and at least one must confirm it. If a region is only missing in
// this topology.yaml, every peer that is heard must have the same file and never have heard it: it may be new.
// A region that has de-registered all others may be the one that is cut off.
func (v View) gone(name string) bool {
	p := v.peer(name)
	if name == v.self || !v.heardOf(name) || v.missesPeer() || p != nil && (p.registered || v.reachable(p)) {
		return false
	}
	others := v.which(v.hears)
	return (len(v.peers) == 0 || len(others) > 0) && !slices.ContainsFunc(others, func(q *peer) bool {
		echo, ever := q.report.Echoes[name]
		lately := ever && q.report.SentAt.Sub(echo.ReceivedAt) < Silence
		return !q.report.Ready || lately || p == nil && (ever || !v.agrees(q))
	})
}

// LogEnded reports whether a log will not grow any more: its region has begun a later epoch, or is gone.
func (v View) LogEnded(log crdt.Origin) bool {
	if v.local == nil {
		return false
	}
	now := v.current(log.Region).Epoch
	if log.Epoch > now && now > 0 && v.together() { // lost with its name: the region had begun it while nobody heard
		return true
	}
	return log.Epoch < now || v.gone(log.Region)
}

// current is the log that a region writes by its last report; zero if there is none.
func (v View) current(name string) crdt.Origin {
	if name == v.self {
		return v.local.Origin
	}
	if p := v.peer(name); p != nil {
		return p.report.Origin
	}
	return crdt.Origin{}
}

// WithoutLost lowers vec, for each log that has ended, to the last entry that any region stores. It changes
// nothing unless all registered peers have answered, and none is reading back its own stream.
func (v View) WithoutLost(vec crdt.Vector) crdt.Vector {
	peers := v.registered()
	if v.salvaging() || v.missesPeer() || !v.united(peers) || slices.ContainsFunc(peers, func(p *peer) bool { return p.report.Salvaging }) {
		return vec
	}
	known, out := v.known(), vec.Clone()
	for log, seq := range vec {
		if v.LogEnded(log) {
			out[log] = min(seq, max(known[log], v.local.Stored[log]))
		}
	}
	return out
}

// lostAfter is how long every region must have reported that it lacks an entry: until then the
// entry may be on its way from a process that had read it.
const lostAfter = 2 * Silence

// LastRecoverable lowers seq to the last entry of a log that is not permanently lost. An entry is lost if its
// log has ended, no region still reads it, and, for lostAfter, all regions were reachable and ready, de-registered ones too, and
// none had it or was reading back its own stream. The caller learned of the entry at since.
func (v View) LastRecoverable(log crdt.Origin, seq uint64, since time.Time) uint64 {
	if !v.LogEnded(log) || v.stillRead(log.Region) || !v.together() || v.mayBeNew(crdt.Vector{log: seq}, since) {
		return seq
	}
	return min(seq, max(v.local.Stored[log], v.known()[log]))
}

// mayBeNew reports whether a region may have begun a log of vec after its last report. Only a report that was made after
// vec was seen, at since, shows that a later epoch than the reported one is lost.
func (v View) mayBeNew(vec crdt.Vector, since time.Time) bool {
	return slices.ContainsFunc(v.peers, func(p *peer) bool {
		return v.hears(p) && lastEpoch(p.name, vec) > p.report.Origin.Epoch && p.madeAfter.Before(since)
	})
}

// together reports whether all regions have been reachable and ready for lostAfter.
func (v View) together() bool {
	return !v.gathered.IsZero() && v.at.Sub(v.gathered) >= lostAfter && v.allReady()
}

// allReady reports whether all regions are reachable and ready.
func (v View) allReady() bool {
	all := v.local != nil && !v.local.Log.RollbackDetected() && !v.salvaging() && v.united(v.peers)
	for _, p := range v.peers {
		all = all && v.reachable(p) && v.answers(p) && p.report.Ready && !p.report.Salvaging
	}
	return all
}
