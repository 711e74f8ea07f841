package position

import (
	"maps"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// ObserveReport records a peer's report. It ignores reports from unknown regions.
func (t *Tracker) ObserveReport(r region.Report) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	v := t.lockedView()
	if t.witness != nil && r.Origin.Region == region.Witness {
		t.witness.recordReport(r)
		t.broadcastStatusChange()
		return
	}
	p := t.peer(r.Origin.Region)
	if p == nil {
		return
	}
	restarted := r.Instance != p.lastReport.Instance
	if restarted || !v.reachable(p) {
		t.allReadySince = time.Time{}
	}
	if restarted && !p.lastSeen.IsZero() && v.handlesMayHaveNewOwners() {
		t.membership.mayLackClaimsOrReleases = true // The peers may have used another topology.yaml during the partition.
	}
	if t.statusDiffers(&p.lastReport, &r) {
		defer t.broadcastStatusChange()
	}
	if reportRoundOf(r) != reportRoundOf(p.lastReport) || p.lastSeen.IsZero() {
		p.deliveryCountAtReportRequest = t.deliveries.numBegun
	}
	if restarted {
		p.epochBeforeRestart = lastEpoch(p.name, p.stored)
	}
	if restarted || r.FreshnessRound > p.lastReport.FreshnessRound && !r.Stored.Covers(p.lastReport.Stored) { // The peer's database may have lost entries.
		p.stored, p.applied, p.acknowledgedSeq, p.stability = lastEpochAsVector(p.name, p.stored), crdt.Vector{}, 0, causalStability{}
	}
	p.recordReport(r)
	t.recordContact(p)
	t.learnPins(r.Pins, p.name)
	if sent := r.Echoes[t.self].SentAt; !sent.IsZero() && !sent.After(v.regionClockNow) { // A send time in the future means that this region's clock was set back.
		p.lastReportCreatedAfter = v.monotonicNow.Add(sent.Sub(v.regionClockNow))
	}
	p.clock.updateEstimate(r, t.self, t.now())
	if t.local != nil {
		p.acknowledgedSeq = max(p.acknowledgedSeq, t.acknowledgedSeq(r))
		p.lag.recordReport(&r, t.local, v.monotonicNow, v.regionClockNow)
		p.headHistory = p.headHistory.samplesAfter(r.Origin, t.local.Applied[r.Origin])
	}
	if v.sameTopology(p) {
		p.stability.recordReport(r, v.reportWriteStartWatermark(p), reportTimestampWatermark(r, t.self))
	}
	t.updateDerivedState()
}

// statusDiffers reports whether two reports of a peer differ in more than their positions.
func (t *Tracker) statusDiffers(was, is *region.Report) bool {
	before, now := was.Echoes[t.self], is.Echoes[t.self]
	received := before.Instance == now.Instance && before.FreshnessRound == now.FreshnessRound && before.LeadershipProbe == now.LeadershipProbe && before.Promised == now.Promised
	return !received || was.Instance != is.Instance || was.WorldDigest != is.WorldDigest || was.EligibleToLead != is.EligibleToLead || was.Ready != is.Ready ||
		reportedBallots(was) != reportedBallots(is) || !maps.Equal(was.ResignedTerms, is.ResignedTerms)
}

// reportedBallots returns the promised, the accepted and the proposed ballot of r.
func reportedBallots(r *region.Report) (ballots [3]region.Ballot) {
	if r.Vote != nil {
		ballots[0], ballots[1] = r.Vote.Promised, r.Vote.Accepted
	}
	if r.Proposal != nil {
		ballots[2] = r.Proposal.Ballot
	}
	return ballots
}

// acknowledgedSeq returns how much of this region's log a peer stores according to its report r. It returns 0 if the
// reported checksum does not match. Old builds send no checksum, and are trusted.
func (t *Tracker) acknowledgedSeq(r region.Report) uint64 {
	own := t.local.Origin
	seq := r.Stored[own]
	sum, said := r.Checksums[own]
	if !said && r.WorldDigest == "" {
		return seq
	}
	entry := t.recentChecksums.entries[seq%checksumCacheSize]
	same := entry.Checksum == sum
	// The entry is too old for the checksum cache. Assume that the peer's copy matches, unless this database was rolled
	// back.
	if entry.Seq != seq {
		same = seq < t.local.Head.Seq && !t.local.OwnLogState.RollbackDetected()
	}
	if said && same {
		return seq
	}
	return 0
}
