package position

import (
	"fmt"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/recovery"
)

// dataInput returns the facts from which the recovery state machine derives the state of the region's data.
func (v View) dataInput(event recovery.DataEvent) recovery.DataInput {
	l := v.local
	if l == nil {
		return recovery.DataInput{Event: event, Log: recovery.Unchecked, Closed: "the database is not open" + v.writerError}
	}
	in := recovery.DataInput{
		Event: event, Now: v.at, Log: l.Log, Origin: l.Origin, Suspicion: l.Suspicion, Empty: v.databaseEmpty(), Gap: v.findGap(),
		PeerMissing: v.registeredPeerMissing(), Unacknowledged: v.unacknowledgedPeers(), Leaving: v.WhyLeaving(), Unlisted: v.whyUnlisted(),
	}
	if blocked := v.at.Sub(v.heartbeat); blocked > ReportTimeout {
		in.Blocked = fmt.Sprintf("the writer has been blocked for %s%s", blocked.Round(time.Second), v.writerError)
	}
	for _, p := range v.peers {
		if seq := p.report.Stored[l.Origin]; seq > l.Head.Seq {
			in.Outdated = fmt.Sprintf("%s stores our log up to %d but this database ends at %d: it is not the newest copy", p.name, seq, l.Head.Seq)
		}
	}
	return in
}

// catchUpTarget returns the log positions that the region must apply before it serves clients. They include everything
// that reachable peers have applied. They also include this region's own entries from earlier epochs, whether stored
// here or at a reachable peer. Even de-registered peers count, and peers whose link works in only one direction.
func (v View) catchUpTarget() crdt.Vector {
	target := v.ownEndedLogs(v.local.Stored)
	for _, p := range v.peersWhere(v.reachable) {
		target.Join(p.report.Applied)
		target.Join(v.ownEndedLogs(p.report.Stored))
	}
	return target
}

// backlog describes the first log that is not applied up to target, or returns "" if there is none. It ignores entries
// that no reachable region stores, because the loss of a peer must not keep this region from serving.
func (v View) backlog(target crdt.Vector) string {
	target = v.lowerToAvailable(target)
	for _, origin := range target.Origins() {
		if seq, have := target[origin], v.local.Applied[origin]; have < seq {
			return fmt.Sprintf("%d entries of %s to apply%s%s", seq-have, origin, v.timeLeft(origin, seq-have), v.newerBuildHint(origin.Region))
		}
	}
	return ""
}
