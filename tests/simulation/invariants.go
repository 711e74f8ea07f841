package simulation

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// checkSeqReuse checks that the new log entry e does not reuse the position of an entry that any region knows (I14).
func (w *World) checkSeqReuse(e *region.Entry) {
	w.commitTimes[region.Position{Origin: e.Origin, Seq: e.Seq}] = e.CommittedAt
	at := region.Position{Origin: e.Origin, Seq: e.Seq}
	was, used := w.entryChecksums[at]
	w.entryChecksums[at] = e.Checksum
	t := w.machines[e.Origin.Region].topology
	solo := t != nil && len(t.Regions) == 1 // a lone region cannot detect a rollback, so it may reuse sequence numbers
	if solo {
		w.singleRegionLogHeads[e.Origin] = e.Seq
	}
	if !used || was == e.Checksum {
		return
	}
	for _, m := range w.machines {
		if known := m.database.logEntryAt(at); known != nil && known.Checksum == was && !solo && !w.isForceRemoved(m.name) {
			w.recordViolation("I14", "%s has written two entries %d of %s, and %s stores the first one", e.Origin.Region, e.Seq, e.Origin, m.name)
		}
	}
	if slices.ContainsFunc(w.processesAwareOfDestroyedLog[e.Origin], func(p *process) bool { return p.machine.runningProcess == p }) && !solo {
		w.recordViolation("I14", "%s was lost, and has reused a log that peers knew: entry %d of %s", e.Origin.Region, e.Seq, e.Origin)
	}
	clear(w.stateByVector) // after the reuse, equal version vectors no longer imply equal state
	w.seqReuses[e.Origin] = append(w.seqReuses[e.Origin], seqReuse{e.Seq, w.elapsedNanos()})
}

// checkNoFutureStamps checks that no event of the log entry has a timestamp in the future, because such an event would
// win over later writes. Keys and fields that were ever written while a clock was ahead are exempt.
func (w *World) checkNoFutureStamps(e *region.Entry) {
	soon := time.Now().Add(time.Second)
	for _, ev := range e.Events {
		if ev.Kind.Class() == region.Handle {
			continue // the stamp of a handle encodes an election term, not a time
		}
		cell := ev.Key + "/" + ev.Member
		if ev.Kind == region.RecordDelete || ev.Kind == region.ExpirySet { // deletions and expiries may have future timestamps, derived from an expiry time
			w.keysWithFutureStamps[ev.Key] = w.keysWithFutureStamps[ev.Key] || ev.Stamp > crdt.StampAt(soon)
			continue
		}
		w.keysWithFutureStamps[cell] = w.keysWithFutureStamps[cell] || w.keysWithFutureStamps[ev.Key] || e.CommittedAt.After(soon)
		if ev.Stamp > crdt.StampAt(soon) && !w.keysWithFutureStamps[cell] {
			w.recordViolation("time", "entry %d of %s writes %s with the stamp %v, though no clock was ahead", e.Seq, e.Origin, cell, ev.Stamp)
		}
	}
}

func (d *database) logEntryAt(at region.Position) *region.Entry {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.tables == nil {
		return nil
	}
	if found := d.tables.entriesFrom(at.Origin, at.Seq); len(found) > 0 && found[0].Seq == at.Seq {
		return found[0]
	}
	return nil
}

// recordCatchUpTargets records what the reachable peers of the starting process p have applied. The process must catch up with
// them before it serves (I13).
func (w *World) recordCatchUpTargets(p *process) {
	p.peerVectorsAtStart = map[string]crdt.Vector{}
	for _, name := range p.topology.RegionNames() {
		if own := p.database.currentTables(); own != nil && !own.peers[name].HoldsLogRetention && own.peers[name].Region != "" {
			continue
		}
		m := w.machine(name)
		near := w.net.isResponsive(w.link(p.name, name)) && w.net.isResponsive(w.link(name, p.name))
		d := m.database
		d.mu.Lock()
		if near && m.runningProcess != nil && !d.down && !d.diskFull && time.Now().After(d.stalledUntil) && d.tables != nil {
			p.peerVectorsAtStart[name] = d.tables.appliedVector()
		}
		d.mu.Unlock()
	}
}

// checkCaughtUp checks that a response of the named region covers everything that its reachable peers had applied when
// the region started (I13).
func (w *World) checkCaughtUp(name string, response []byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	p := w.machines[name].runningProcess
	if p == nil {
		return
	}
	for peer, had := range p.peerVectorsAtStart {
		dropped := !slices.Contains(w.regions(), peer) && !w.machines[peer].decommissioned // the peer was removed without handing over its log
		if !dropped && !responseVector(response).Covers(had) {
			w.recordViolation("I13", "%s serves with %s: when it started, %s was reachable and had %s", name, responseVector(response), peer, had)
		}
	}
}
