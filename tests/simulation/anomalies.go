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

// permittedAnomalies records the injected faults that suspend a guarantee, so that the checks can allow for them.
type permittedAnomalies struct {
	lostLogs                     map[crdt.Origin]bool // logs whose database was lost; true if their last entries may be lost too
	entryChecksums               map[region.Position]region.Checksum
	commitTimes                  map[region.Position]time.Time
	seqReuses                    map[crdt.Origin][]seqReuse
	logEndsBeforeRestore         []region.Position // where each log ended before a backup brought back its lost entries
	singleRegionLogHeads         crdt.Vector       // the last entry of each log that was written while the deployment had only one region
	deletionPositions            map[region.Ref][]region.Position
	recordsAllowedToDiverge      map[region.Ref]bool        // the records that were written after an undetected restore undid their deletion
	keysWithFutureStamps         map[string]bool            // the keys, and key/member pairs, that were written while a clock was ahead
	processesAwareOfDestroyedLog map[crdt.Origin][]*process // for each log whose disks were destroyed, the peer processes that knew of it at that time
	lastMachineRestore           time.Time                  // the time of the last restore of a whole machine
	forceRemovedRegions          map[string]removalPeriod   // the regions that an operator has force-removed
	skipHandleChecks             bool                       // whether a fault, such as a restore during a partition, has suspended the guarantees for handles (unique names)
	stockMayBeFrozen             bool                       // whether a fault other than disk loss permits stock to be frozen (withheld from sale)
	startedWithStaleStream       bool                       // whether a region started with an outdated NATS stream, and so could not rule out a rollback
	maxSkew                      time.Duration              // the largest injected clock skew
	maxRTT                       time.Duration              // the longest injected round-trip time
}

// seqReuse records that a region reused sequence numbers of its log, after it had lost entries that no peer had
// received.
type seqReuse struct {
	firstSeq uint64
	reusedAt int64
}

// regionStoringEntry returns a running region that stores the log entry at the given position, or "". It ignores
// de-registered and force-removed regions, because their peers do not wait for them.
func (w *World) regionStoringEntry(at region.Position) string {
	for name, m := range w.machines {
		if m.runningProcess != nil && m.database.logEntryAt(at) != nil && !w.wasDeregistered(name) && !w.isForceRemoved(name) {
			return name
		}
	}
	return ""
}

func (w *World) wasDeregistered(name string) bool {
	for _, m := range w.machines {
		m.database.mu.Lock()
		is := m.database.everDeregisteredPeers[name]
		m.database.mu.Unlock()
		if is {
			return true
		}
	}
	return false
}

// peerRecentlyReregistered reports whether this region resumed retaining its log for peer within the last second. Log trimming
// that began earlier may still drop entries that the peer needs.
func (d *database) peerRecentlyReregistered(peer string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return time.Since(d.reregisteredAt[peer]) < time.Second
}

// relaxChecksIfRecoveryBlocked relaxes the checks if a recovering region may be unable to reach its peers. A restored
// machine needs them to learn which handles it granted. A region that deleted its vote needs them to recover the vote.
func (w *World) relaxChecksIfRecoveryBlocked() {
	recent := func(t time.Time) bool { return !t.IsZero() && time.Since(t) <= 15*time.Second }
	w.skipHandleChecks = w.skipHandleChecks || recent(w.lastMachineRestore) && w.anyRegionUnreachable()
	for _, m := range w.machines {
		m.mayHaveLostVote = m.mayHaveLostVote || recent(m.stockFrozenAt) && w.anyRegionUnreachable()
	}
}

// anyRegionUnreachable reports whether any region is down or any link between regions is cut.
func (w *World) anyRegionUnreachable() bool {
	for name, m := range w.machines {
		for other := range w.machines {
			if cut, _, _ := w.net.linkState(w.link(name, other)); cut != "" || m.runningProcess == nil {
				return true
			}
		}
	}
	return false
}

// anyRegionRanWithoutPeers reports whether any region ever de-registered all of its peers. Such a region grants handles
// (unique names) without replicating the claims.
func (w *World) anyRegionRanWithoutPeers() bool {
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

// lacksQuorum reports whether permanently lost regions prevent the given region from serving handles (unique names).
// Either too few voters remain, or no remaining voter has all the data. The first election needs every voter.
func (w *World) lacksQuorum(at string) bool {
	lost := len(w.regions()) < len(parseTopologyArgs(w.latestTopologyArgs).Regions) // whether any region is permanently lost
	runs := func(name string) bool {
		return w.machine(name).runningProcess != nil && !(lost && w.machine(name).mayHaveLostVote)
	}
	latest := w.latestLeaderAssignment(runs)
	known := cmp.Or(w.machines[at].database.currentTables().vote.Assignment, latest)                            // if this region has no stored vote, use the leaders that the other voters know
	if lost && known.HasLeaders() && known.TopologyGeneration < parseTopologyGeneration(w.latestTopologyArgs) { // the pending topology change cannot finish without the lost region
		return true
	}
	return !runs(at) || known.HasLeaders() && !(known.HasEnoughAcceptances(runs) && slices.ContainsFunc(latest.Members, func(name string) bool { return runs(name) && latest.CanLead(name) }))
}

// historyWithoutPermittedAnomalies returns the clients' history without the effects of permitted anomalies.
func (w *World) historyWithoutPermittedAnomalies() *history.History {
	h := &history.History{Header: history.Header{StartedAt: w.startedAt}}
	w.skipHandleChecks = w.skipHandleChecks || w.anyRegionRanWithoutPeers()
	if w.finalState.SkipHandleChecks = w.skipHandleChecks; w.skipHandleChecks {
		for name, rows := range w.finalState.Ledgers {
			w.finalState.Ledgers[name] = slices.DeleteFunc(rows, func(r region.LedgerRow) bool { return r.Class == region.Handle.String() })
		}
	}
	w.finalState.FinalReads = slices.DeleteFunc(w.finalState.FinalReads, func(a audit.FinalRead) bool { return w.recordMayDiverge(a.Class.String(), a.Key) })
	w.finalState.HasOtherWriters = w.finalState.HasOtherWriters || len(w.recordsAllowedToDiverge) > 0
	for _, r := range w.recorder.records {
		if w.recordMayDiverge(r.Class.String(), r.Key) {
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

// dependsOnReusedSeq reports whether the recorded response depends on a lost log entry whose sequence number was reused
// later. It also lowers the recorded request's minimum version vector to the entries that survived.
func (w *World) dependsOnReusedSeq(r *history.Record) (is bool) {
	sent, err := crdt.ParseVector(r.MinVector)
	if err != nil {
		panic(err)
	}
	seen := crdt.Vector{}
	if r.Outcome == measure.OK && r.Class != workload.Handle {
		seen = responseVector(r.Response)
	}
	stored := slices.Contains([]string{"peer", "all"}, r.AckLevel) || batchUsesHandles(r) && !w.skipHandleChecks
	for log, reuses := range w.seqReuses {
		for _, at := range reuses {
			if sent[log] >= at.firstSeq {
				sent[log] = at.firstSeq - 1
			}
			is = is || seen[log] >= at.firstSeq && r.StartNanos < at.reusedAt && !stored
		}
	}
	m := w.machines[r.ServedBy]
	for log, seq := range sent {
		removed := !slices.Contains(w.regions(), log.Region) && !w.machine(log.Region).decommissioned
		// A region does not wait for entries that only a removed or de-registered peer could supply.
		if m != nil && (removed || m.database.everDeregisteredPeers[log.Region] || w.lostLogs[log] && len(m.database.everDeregisteredPeers)+len(w.forceRemovedRegions) > 0) {
			sent[log] = min(seq, seen[log])
		}
	}
	r.MinVector = sent.String()
	return is
}

// trimClientVectors removes lost log entries from each client's version vector. Their sequence numbers may be reused.
func (w *World) trimClientVectors() {
	appliedAnywhere, appliedByMembers := crdt.Vector{}, crdt.Vector{} // the entries applied by any region, and those applied by the current members
	for name, m := range w.machines {
		if t := m.database.currentTables(); t != nil {
			appliedAnywhere.Join(t.appliedVector())
			if slices.Contains(w.regions(), name) {
				appliedByMembers.Join(t.appliedVector())
			}
		}
	}
	for _, c := range w.clients {
		clear(c.lastSeenTexts)
		for log, seq := range c.seenVector {
			if w.lostLogs[log] {
				c.seenVector[log] = min(seq, appliedAnywhere[log])
			}
			if w.lostLogs[log] && len(w.forceRemovedRegions) > 0 && w.machines[log.Region].database.logHead().Origin == log && slices.Contains(w.regions(), log.Region) {
				c.seenVector[log] = min(seq, appliedByMembers[log]) // no remaining peer knows the lost entries, so the region reuses their sequence numbers
			}
			if _, given := w.forceRemovedRegions[log.Region]; (given || !w.isKnownToAnyMember(log.Region)) && appliedByMembers[log] == 0 {
				delete(c.seenVector, log) // no remaining region is required to know this log
			}
		}
	}
}

// isKnownToAnyMember reports whether any current member remembers the named region from a topology.yaml.
func (w *World) isKnownToAnyMember(name string) bool {
	return slices.ContainsFunc(w.regions(), func(other string) bool { return slices.Contains(w.machine(other).knownRegions, name) })
}

// lostSingleRegionLog reports whether a log was lost that was written while the deployment had only one region. Even
// writes with X-Ack: peer have no second copy in that case.
func (w *World) lostSingleRegionLog() bool {
	return slices.ContainsFunc(w.singleRegionLogHeads.Origins(), func(log crdt.Origin) bool { return w.lostLogs[log] })
}
