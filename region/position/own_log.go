package position

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// PeerSurveyOfOwnLog returns what the peers know of this region's logs, for rollback detection (I14). This region is
// listed too if a stored entry depends on one of its own entries that is missing.
func (v View) PeerSurveyOfOwnLog() (s recovery.PeerSurvey) {
	if v.local == nil {
		return s
	}
	s.AllPeersAccountedFor, s.DoneWaiting = true, v.doneWaitingForPeers() && !v.awaitsStockConfirmation()
	for _, p := range v.peers {
		r := v.peerRecordOfOwnLog(p)
		if !p.lastSeen.IsZero() {
			s.Records = append(s.Records, r)
		}
		s.AllPeersAccountedFor = s.AllPeersAccountedFor && r.AcknowledgesThisProcess && v.knowsAllPeersOf(p) && !p.lastReport.ReplayingOwnStream && (r.HasChecksum || r.LastStoredSeq == 0)
	}
	if missing := v.local.MissingDeps; lastEpoch(v.self, missing) > 0 {
		s.Records = append(s.Records, recovery.PeerRecord{Peer: v.self, HighestKnownEpoch: lastEpoch(v.self, missing), LastReferencedSeq: missing[v.local.Origin]})
	}
	return s
}

// knowsAllPeersOf reports whether this region lists every region in the topology.yaml of p. An unlisted region might store
// more of the log. While a change is rolled out, p may still have the topology that the database has recorded.
func (v View) knowsAllPeersOf(p *peer) bool {
	recorded := v.local.World
	return v.sameTopology(p) ||
		p.lastReport.WorldDigest == recorded.Digest && slices.Contains(recorded.Regions, v.self) && len(recorded.RegionsRemovedIn(v.membership.world)) == 0
}

// epochMayBeReused reports whether this database is new, but peer p already knew its epoch number. A lost database may
// then have used the same epoch, and its sequence numbers must not be used again.
func (v View) epochMayBeReused(p *peer) bool {
	return v.local.RollbackSuspicion == region.SuspectEmptyDatabase && v.local.Head.Seq == 0 && p.lastReport.Echoes[v.self].PreviousEpoch >= v.local.Origin.Epoch
}

func (v View) peerRecordOfOwnLog(p *peer) recovery.PeerRecord {
	own := v.local.Origin
	c := recovery.PeerRecord{
		Peer: p.name, HighestKnownEpoch: max(lastEpoch(v.self, p.lastReport.Stored), lastEpoch(v.self, p.lastReport.MissingDeps), p.lastReport.Echoes[v.self].Epoch),
		LastStoredSeq: p.lastReport.Stored[own], LastReferencedSeq: p.lastReport.MissingDeps[own], AcknowledgesThisProcess: v.acknowledgedBy(p), EpochReused: v.epochMayBeReused(p),
	}
	c.Checksum, c.HasChecksum = p.lastReport.Checksums[own]
	return c
}

// ownEndedLogs returns the part of vec for this region's logs of other epochs. It includes the current log only if vec
// is ahead of the database, because a rollback has then ended that log too.
func (v View) ownEndedLogs(vec crdt.Vector) crdt.Vector {
	out := crdt.Vector{}
	for log, seq := range vec {
		if log.Region == v.self && (log != v.local.Origin || seq > v.local.Head.Seq) {
			out[log] = seq
		}
	}
	return out
}

// databaseEmpty reports whether the database is new: it stores no entries of other logs, and its current log is empty
// or known not to come from a backup.
func (v View) databaseEmpty() bool {
	if v.local.Head.Seq > 0 && v.local.OwnLogState != recovery.Verified {
		return false // The database may be a restored copy.
	}
	for log, seq := range v.local.Stored {
		if log != v.local.Origin && seq > 0 {
			return false
		}
	}
	return true
}

// streamReplayPending reports whether entries lost in a database rollback may still have to be recovered from the region's
// stream.
func (v View) streamReplayPending() bool {
	return v.dataRecovery.ReplayPending(v.local.Origin, v.local.RollbackSuspicion)
}

// HasAllOwnHandleWrites reports whether the database contains every claim and release of a handle that this region has made.
// A region that lacks one could give the same handle to a second claimant (I10).
func (v View) HasAllOwnHandleWrites() bool {
	return v.local != nil && v.local.OwnLogState.Permits(recovery.MayLeadHandles) && (v.local.OwnLogState == recovery.Verified && v.local.RollbackSuspicion == region.NoSuspicion || v.HasAllOwnWrites())
}

// HasAllOwnWrites reports whether the region has applied all surviving entries that it wrote in earlier epochs. If the
// database is new or was rolled back, every registered peer must confirm that. After an ordinary restart one peer is
// enough, because only a restore of the whole machine escapes local detection.
func (v View) HasAllOwnWrites() bool {
	if v.local == nil || v.streamReplayPending() || !v.local.Applied.Covers(v.ownEndedLogs(v.local.Stored)) {
		return false
	}
	some, all := false, true
	for _, p := range v.peers {
		switch {
		case !p.registeredForRetention && !v.reachable(p):
		case !v.local.Applied.Covers(v.ownEndedLogs(p.lastReport.Stored)):
			return false
		case v.acknowledgedBy(p):
			some = true
		case p.registeredForRetention:
			all = false
		}
	}
	return all || some && v.local.RollbackSuspicion <= region.SuspectUnconfirmedLogs && !v.databaseEmpty()
}
