package simulation

import (
	"cmp"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/region"
)

// permittedAnomalies records the faults after which docs/guarantees.md suspends a guarantee, and the facts needed to
// limit each exception.
type permittedAnomalies struct {
	lostLogs           map[crdt.Origin]bool // logs whose database was lost; true if their last entries may be lost too
	checksums          map[region.Position]region.Checksum
	commitTimes        map[region.Position]time.Time
	reused             map[crdt.Origin][]seqReuse
	revived            []region.Position // the heads of truncated logs before a backup brought later entries back
	singleRegionHeads  crdt.Vector       // the last entry of each log that was written in a world of one region
	deletions          map[region.Ref][]region.Position
	diverged           map[region.Ref]bool        // records that were written against a deletion which an undetected restore had rolled back
	stampedAhead       map[string]bool            // cells, and whole records, that were written while a clock was ahead
	destroyed          map[crdt.Origin][]*process // for each destroyed log, the processes that had received a report of it
	lastMachineRestore time.Time                  // the time of the last restore of a whole machine
	forceRemoved       map[string]removalPeriod   // the regions that an operator has force-removed
	skipHandles        bool                       // whether the guarantees for handles are suspended, such as by a restore during a partition
	mayFreeze          bool                       // whether stock may be frozen although no disk was lost
	unconfirmed        bool                       // whether a region started before its stream held its current log, which may freeze its stock
	maxSkew            time.Duration              // the largest injected clock skew
	maxRTT             time.Duration              // the longest injected round-trip time
}

// seqReuse records the sequence number from which a log was rewritten after its region lost entries that no peer had,
// and the time.
type seqReuse struct {
	from uint64
	at   int64
}

// holder returns a running region that stores the entry at, or "". It ignores de-registered and force-removed regions,
// for which peers do not wait.
func (w *World) holder(at region.Position) string {
	for name, m := range w.machines {
		if m.running != nil && m.database.entry(at) != nil && !w.wasDeregistered(name) && !w.isForceRemoved(name) {
			return name
		}
	}
	return ""
}

func (w *World) wasDeregistered(name string) bool {
	for _, m := range w.machines {
		m.database.mu.Lock()
		is := m.database.deregistered[name]
		m.database.mu.Unlock()
		if is {
			return true
		}
	}
	return false
}

// justReregistered reports whether peer may have been registered again while entries were being deleted. The peer must
// then install a snapshot, as it would have had to a moment earlier.
func (d *database) justReregistered(peer string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return time.Since(d.reregisteredAt[peer]) < time.Second
}

// noteUnsafeRecovery records restores and freezes that coincide with a partition. A restored machine may then lead
// handles without knowing its earlier decisions, and a frozen region may fail to recover its vote.
func (w *World) noteUnsafeRecovery() {
	recent := func(t time.Time) bool { return !t.IsZero() && time.Since(t) <= 15*time.Second }
	w.skipHandles = w.skipHandles || recent(w.lastMachineRestore) && w.anyUnreachable()
	for _, m := range w.machines {
		m.mayLackVote = m.mayLackVote || recent(m.frozenAt) && w.anyUnreachable()
	}
}

// anyUnreachable reports whether any region is down or any link between regions is cut.
func (w *World) anyUnreachable() bool {
	for name, m := range w.machines {
		for other := range w.machines {
			if cut, _, _ := w.net.state(w.link(name, other)); cut != "" || m.running == nil {
				return true
			}
		}
	}
	return false
}

// anyRanWithoutPeers reports whether a region ever had no registered peer, and so led handles on its own.
func (w *World) anyRanWithoutPeers() bool {
	for _, m := range w.machines {
		m.database.mu.Lock()
		alone := m.database.ranWithoutPeers
		m.database.mu.Unlock()
		if alone {
			return true
		}
	}
	return false
}

// lacksQuorum reports whether region at cannot serve handles until an operator force-removes lost regions. That is so
// if too few voters remain (all are needed until the first assignment is complete), or if no remaining voter has all
// decisions.
func (w *World) lacksQuorum(at string) bool {
	lost := len(w.regions()) < len(topologyOf(w.latestTopology).Regions) // recovering a deleted vote may need a response from the lost region
	runs := func(name string) bool {
		return w.machine(name).running != nil && !(lost && w.machine(name).mayLackVote)
	}
	latest := w.latestAssignment(runs)
	known := cmp.Or(w.machines[at].database.current().vote.Assignment, latest)           // a freeze deletes the vote
	if lost && known.HasLeaders() && known.Generation < generationOf(w.latestTopology) { // a new generation needs each region of the file
		return true
	}
	return !runs(at) || known.HasLeaders() && !(known.IsChosen(runs) && slices.ContainsFunc(latest.Members, func(name string) bool { return runs(name) && latest.CanLead(name) }))
}

// history returns the clients' history without the effects of permitted anomalies.
func (w *World) history() *history.History {
	h := &history.History{Header: history.Header{Started: w.begun}}
	w.skipHandles = w.skipHandles || w.anyRanWithoutPeers()
	if w.state.SkipHandles = w.skipHandles; w.skipHandles {
		for name, rows := range w.state.Ledgers {
			w.state.Ledgers[name] = slices.DeleteFunc(rows, func(r region.LedgerRow) bool { return r.Class == region.Handle.String() })
		}
	}
	w.state.FinalReads = slices.DeleteFunc(w.state.FinalReads, func(a audit.FinalRead) bool { return w.mayDiverge(a.Class.String(), a.Key) })
	w.state.Shared = w.state.Shared || len(w.diverged) > 0
	for _, r := range w.record.records {
		if w.mayDiverge(r.Class.String(), r.Key) {
			continue
		}
		if w.servedByRemovedRegion(&r) || w.dependsOnReusedSeq(&r) {
			if r.Kind == workload.Read {
				continue
			}
			r.Outcome = measure.Unknown
		}
		h.Records = append(h.Records, r)
	}
	return h
}

// dependsOnReusedSeq reports whether the response of r depends on an entry whose sequence number was reused later. It
// also lowers the minimum vector of r to the entries that survived.
func (w *World) dependsOnReusedSeq(r *history.Record) (is bool) {
	sent, err := crdt.ParseVector(r.MinVector)
	if err != nil {
		panic(err)
	}
	seen := crdt.Vector{}
	if r.Outcome == measure.OK && r.Class != workload.Handle {
		seen = vectorOf(r.Response)
	}
	stored := slices.Contains([]string{"peer", "all"}, r.Ack) || hasHandles(r) && !w.skipHandles
	for log, reuses := range w.reused {
		for _, at := range reuses {
			if sent[log] >= at.from {
				sent[log] = at.from - 1
			}
			is = is || seen[log] >= at.from && r.Start < at.at && !stored
		}
	}
	m := w.machines[r.ServedBy]
	for log, seq := range sent {
		removed := !slices.Contains(w.regions(), log.Region) && !w.machine(log.Region).left
		// Regions do not wait for a de-registered or force-removed peer, nor for entries of a truncated log that only
		// such a peer may have.
		if m != nil && (removed || m.database.deregistered[log.Region] || w.lostLogs[log] && len(m.database.deregistered)+len(w.forceRemoved) > 0) {
			sent[log] = min(seq, seen[log])
		}
	}
	r.MinVector = sent.String()
	return is
}

// trimClientVectors lowers each client's vector to the surviving entries of truncated logs, whose sequence numbers may
// be reused.
func (w *World) trimClientVectors() {
	left, known := crdt.Vector{}, crdt.Vector{} // applied by any region, and by the current members
	for name, m := range w.machines {
		if t := m.database.current(); t != nil {
			left.Join(t.applied())
			if slices.Contains(w.regions(), name) {
				known.Join(t.applied())
			}
		}
	}
	for _, c := range w.clients {
		clear(c.texts)
		for log, seq := range c.seen {
			if w.lostLogs[log] {
				c.seen[log] = min(seq, left[log])
			}
			if w.lostLogs[log] && len(w.forceRemoved) > 0 && w.machines[log.Region].database.head().Origin == log && slices.Contains(w.regions(), log.Region) {
				c.seen[log] = min(seq, known[log]) // all peers that knew the epoch were force-removed, so its region reuses it
			}
			if _, given := w.forceRemoved[log.Region]; (given || !w.isRemembered(log.Region)) && known[log] == 0 {
				delete(c.seen, log) // no remaining region is required to know this log
			}
		}
	}
}

// isRemembered reports whether a current member has kept its disks since its topology.yaml last listed the named
// region.
func (w *World) isRemembered(name string) bool {
	return slices.ContainsFunc(w.regions(), func(other string) bool { return slices.Contains(w.machine(other).knownRegions, name) })
}

// lostSingleRegionLog reports whether a log was lost that was written in a world of one region, where X-Ack: peer makes
// no second copy.
func (w *World) lostSingleRegionLog() bool {
	return slices.ContainsFunc(w.singleRegionHeads.Origins(), func(log crdt.Origin) bool { return w.lostLogs[log] })
}
