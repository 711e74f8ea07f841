package position

import (
	"maps"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Observe records a peer's report. It ignores reports from unknown regions.
func (t *Tracker) Observe(r region.Report) {
	t.lock()
	defer t.mu.Unlock()
	v := t.view()
	if t.witness != nil && r.Origin.Region == region.Witness {
		t.witness.observe(r)
		t.stir()
		return
	}
	p := t.peer(r.Origin.Region)
	if p == nil {
		return
	}
	restarted := r.Instance != p.report.Instance
	if restarted || !v.reachable(p) {
		t.gathered = time.Time{}
	}
	if restarted && !p.lastSeen.IsZero() && v.cutOff() {
		t.agreement.behind = true // The peers may have used another topology.yaml during the partition.
	}
	if t.stirs(&p.report, &r) {
		defer t.stir()
	}
	if asked(r) != asked(p.report) || p.lastSeen.IsZero() {
		p.received = t.receipts.begun
	}
	if restarted {
		p.former = lastEpoch(p.name, p.stored)
	}
	if restarted || r.Round > p.report.Round && !r.Stored.Covers(p.report.Stored) { // The peer's database may have lost entries.
		p.stored, p.applied, p.confirmed, p.stable = lastLog(p.name, p.stored), crdt.Vector{}, 0, stability{}
	}
	p.observe(r)
	t.learnPins(r.Pins, p.name)
	if sent := r.Echoes[t.self].SentAt; !sent.IsZero() && !sent.After(v.clock) { // A send time in the future means that this region's clock was set back.
		p.madeAfter = v.at.Add(sent.Sub(v.clock))
	}
	if t.local != nil {
		p.confirmed = max(p.confirmed, t.confirms(r))
		p.marks = p.marks.after(r.Origin, t.local.Applied[r.Origin])
	}
	p.clock.observe(r, t.self, t.now())
	if v.agrees(p) {
		p.stable.observe(r, v.begunBefore(p), writtenUntil(r, t.self))
	}
	t.update()
}

// statusDiffers reports whether two reports of a peer differ in more than their positions.
func (t *Tracker) stirs(was, is *region.Report) bool {
	before, now := was.Echoes[t.self], is.Echoes[t.self]
	heard := before.Instance == now.Instance && before.Round == now.Round && before.Ask == now.Ask && before.Promised == now.Promised
	return !heard || was.Instance != is.Instance || was.WorldDigest != is.WorldDigest || was.Able != is.Able || was.Ready != is.Ready ||
		ballots(was) != ballots(is) || !maps.Equal(was.Resigned, is.Resigned)
}

// reportedBallots returns the promised, the accepted and the proposed ballot of r.
func ballots(r *region.Report) (named [3]region.Ballot) {
	if r.Vote != nil {
		named[0], named[1] = r.Vote.Promised, r.Vote.Accepted
	}
	if r.Proposal != nil {
		named[2] = r.Proposal.Ballot
	}
	return named
}

// acknowledgedSeq returns the entry up to which r acknowledges the own log, or 0 if its checksum shows that the peer
// stores a different history. The first release sends no checksum, so its sequence number is trusted.
func (t *Tracker) confirms(r region.Report) uint64 {
	own := t.local.Origin
	seq := r.Stored[own]
	sum, said := r.Checksums[own]
	if !said && r.WorldDigest == "" {
		return seq
	}
	entry := t.recent.entries[seq%recentLength]
	same := entry.Checksum == sum
	// The checksum is no longer cached. Such an old entry can differ only after a rollback.
	if entry.Seq != seq {
		same = seq < t.local.Head.Seq && !t.local.Log.RollbackDetected()
	}
	if said && same {
		return seq
	}
	return 0
}
