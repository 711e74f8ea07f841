package position

import (
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/recovery"
)

// recoveryDataInput returns the facts from which the recovery state machine derives the state of the region's data.
func (v View) recoveryDataInput(event recovery.DataEvent) recovery.DataInput {
	l := v.local
	if l == nil {
		return recovery.DataInput{Event: event, OwnLogState: recovery.StreamNotChecked, WhyDatabaseClosed: "the database is not open" + v.writerError}
	}
	in := recovery.DataInput{
		Event: event, Now: v.monotonicNow, OwnLogState: l.OwnLogState, Origin: l.Origin, RollbackSuspicion: l.RollbackSuspicion, DatabaseEmpty: v.databaseEmpty(), Gap: v.findLogGap(),
		PeerMissing: v.registeredPeerMissing(), PeersYetToAcknowledge: v.peersYetToAcknowledge(), WhyLeaving: v.WhyLeaving(), WhyUnlistedByPeers: v.whyUnlistedByPeers(),
		AwaitsStockConfirmation: v.awaitsStockConfirmation(),
		Alone:                   v.Alone(), AnyPeerResponds: slices.ContainsFunc(v.peers, func(p *peer) bool { return v.isReporting(p) && v.acknowledgedBy(p) }),
	}
	if l.AwaitsReadConfirmation {
		in.WhyWriterBlocked = "the database is read-only, and the peers have not confirmed that it is the newest copy" + v.writerError
	}
	if blocked := v.monotonicNow.Sub(v.lastWriterHeartbeat); blocked > ReportTimeout {
		in.WhyWriterBlocked = fmt.Sprintf("the writer has been blocked for %s%s", blocked.Round(time.Second), v.writerError)
	}
	for _, p := range v.peers {
		if seq := p.lastReport.Stored[l.Origin]; seq > l.Head.Seq {
			in.WhyDatabaseOutdated = fmt.Sprintf("%s stores our log up to %d but this database ends at %d: it is not the newest copy", p.name, seq, l.Head.Seq)
		}
	}
	return in
}

// catchUpTarget returns the log positions to apply before serving clients. They cover everything that reachable peers
// have applied, even de-registered peers. They also cover this region's surviving entries of earlier epochs.
func (v View) catchUpTarget() crdt.Vector {
	target := v.ownEndedLogs(v.local.Stored)
	for _, p := range v.peersWhere(v.reachable) {
		target.Join(p.lastReport.Applied)
		target.Join(v.ownEndedLogs(p.lastReport.Stored))
	}
	return target
}

// describeBacklog describes the first log that is not applied up to target, or returns "" if there is none. It ignores entries
// that no reachable region stores, because the loss of a peer must not keep this region from serving.
func (v View) describeBacklog(target crdt.Vector) string {
	target = v.capAtAvailableEntries(target)
	for _, origin := range target.Origins() {
		if seq, have := target[origin], v.local.Applied[origin]; have < seq {
			return fmt.Sprintf("%d entries of %s to apply%s%s", seq-have, origin, v.describeTimeToApply(origin, seq-have), v.upgradeHintIfPeerIsNewer(origin.Region))
		}
	}
	return ""
}
