package position

import (
	"maps"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Observe records a peer's report. It ignores reports from unknown regions.
func (t *Tracker) Observe(r region.Report) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	v := t.lockedView()
	if t.witness != nil && r.Origin.Region == region.Witness {
		t.witness.observe(r)
		t.broadcastStatus()
		return
	}
	p := t.peer(r.Origin.Region)
	if p == nil {
		return
	}
	restarted := r.Instance != p.report.Instance
	if restarted || !v.reachable(p) {
		t.allReadySince = time.Time{}
	}
	if restarted && !p.lastSeen.IsZero() && v.mayBeReplaced() {
		t.membership.mayLackDecisions = true // The peers may have used another topology.yaml during the partition.
	}
	if t.statusDiffers(&p.report, &r) {
		defer t.broadcastStatus()
	}
	if roundOf(r) != roundOf(p.report) || p.lastSeen.IsZero() {
		p.deliveriesBefore = t.deliveries.begun
	}
	if restarted {
		p.epochBeforeRestart = lastEpoch(p.name, p.stored)
	}
	if restarted || r.FreshnessRound > p.report.FreshnessRound && !r.Stored.Covers(p.report.Stored) { // The peer's database may have lost entries.
		p.stored, p.applied, p.acknowledgedSeq, p.stable = lastLog(p.name, p.stored), crdt.Vector{}, 0, stability{}
	}
	p.observe(r)
	t.learnPins(r.Pins, p.name)
	if sent := r.Echoes[t.self].SentAt; !sent.IsZero() && !sent.After(v.clock) { // A send time in the future means that this region's clock was set back.
		p.reportMadeAfter = v.at.Add(sent.Sub(v.clock))
	}
	if t.local != nil {
		p.acknowledgedSeq = max(p.acknowledgedSeq, t.acknowledgedSeq(r))
		p.heads = p.heads.after(r.Origin, t.local.Applied[r.Origin])
	}
	p.clock.observe(r, t.self, t.now())
	if v.sameTopology(p) {
		p.stable.observe(r, v.begunBefore(p), writtenUntil(r, t.self))
	}
	t.updateDerived()
}

// statusDiffers reports whether two reports of a peer differ in more than their positions.
func (t *Tracker) statusDiffers(was, is *region.Report) bool {
	before, now := was.Echoes[t.self], is.Echoes[t.self]
	received := before.Instance == now.Instance && before.FreshnessRound == now.FreshnessRound && before.LeadershipProbe == now.LeadershipProbe && before.Promised == now.Promised
	return !received || was.Instance != is.Instance || was.WorldDigest != is.WorldDigest || was.EligibleToLead != is.EligibleToLead || was.Ready != is.Ready ||
		reportedBallots(was) != reportedBallots(is) || !maps.Equal(was.ResignedTerms, is.ResignedTerms)
}

// reportedBallots returns the promised, the accepted and the proposed ballot of r.
func reportedBallots(r *region.Report) (named [3]region.Ballot) {
	if r.Vote != nil {
		named[0], named[1] = r.Vote.Promised, r.Vote.Accepted
	}
	if r.Proposal != nil {
		named[2] = r.Proposal.Ballot
	}
	return named
}

// acknowledgedSeq returns how much of this region's log the peer stores according to its status report r. It returns 0
// if the reported checksum shows a different history. Peers that run the first release send no checksum, and are
// trusted.
func (t *Tracker) acknowledgedSeq(r region.Report) uint64 {
	own := t.local.Origin
	seq := r.Stored[own]
	sum, said := r.Checksums[own]
	if !said && r.WorldDigest == "" {
		return seq
	}
	entry := t.recent.entries[seq%recentLength]
	same := entry.Checksum == sum
	// The entry is too old for the checksum cache. Assume that the peer's copy matches, unless this database was rolled
	// back.
	if entry.Seq != seq {
		same = seq < t.local.Head.Seq && !t.local.Log.RollbackDetected()
	}
	if said && same {
		return seq
	}
	return 0
}
