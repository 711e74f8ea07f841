package writer

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// wake revokes the proof if this goroutine was blocked for long: another process may have taken over.
func (w *Writer) wake() {
	now := time.Now()
	if now.Sub(w.awakeAt) > position.Silence && !w.awakeAt.IsZero() && w.proof.proven {
		w.proof = proof{doubt: w.proof.doubt, examined: true, outside: w.proof.outside, last: w.proof.last}
		w.advance()
	}
	w.awakeAt = now
}

// identify decides whether the log is proven or ends, as far as the peers have answered. With mustWrite
// a log that is neither ends, unless more answers are expected.
func (w *Writer) identify(ctx context.Context, mustWrite bool) error {
	view := w.tracker.Look()
	claims, all, settled := view.Claims()
	p := &w.proof
	before := p.evidence
	if err := w.examine(ctx, claims); err != nil {
		return err
	}
	if p.evidence != before {
		p.proven = false
		if err := w.setDoubt(ctx, region.Older); err != nil {
			return err
		}
	}
	returned := w.returned()
	confirmed := p.evidence == "" && all && !returned && !slices.ContainsFunc(claims, func(c position.Claim) bool { return c.Older })
	if err := w.setSure(ctx, p.evidence == "" && view.WhyLeaving() == "" && (w.session.Till().Sure || confirmed)); err != nil {
		return err
	}
	if err := w.storeSynced(ctx); err != nil {
		return err
	}
	switch {
	case p.proven:
	case confirmed:
		p.prove(w.session.LastWriter(), w.session.ID())
		w.advance()
	case !settled:
	case p.evidence != "" && !mustWrite: // a write was made without knowing the evidence: the next tick ends the log
		return w.beginEpoch(ctx, claims, all, false, p.evidence)
	case p.evidence == "" && returned:
		return w.beginEpoch(ctx, claims, all, !w.tracker.Look().Met(), "the region has left the world, and was added again")
	case p.evidence == "" && mustWrite:
		if !slices.ContainsFunc(claims, func(c position.Claim) bool { return c.Answers }) {
			p.doubt = max(p.doubt, region.Unheard)
		}
		return w.beginEpoch(ctx, claims, all, !w.tracker.Look().Met(), "not every peer could confirm that the database is the newest copy")
	}
	return nil
}

// setDoubt stores the doubt, or its end, before anyone acts on it.
func (w *Writer) setDoubt(ctx context.Context, d region.Doubt) error {
	if w.proof.doubt = d; d == region.Older {
		w.tracker.RegisterAll()
	}
	if err := w.session.SetDoubt(ctx, d); err != nil {
		return err
	}
	w.advance()
	return nil
}

// examine looks for evidence against the log, outside the database and in what peers claim.
func (w *Writer) examine(ctx context.Context, claims []position.Claim) (err error) {
	p, head := &w.proof, w.session.Head()
	if !p.proven && !p.examined && w.cfg.Evidence != nil {
		found := w.cfg.Evidence(ctx, head.Origin, head.Head)
		p.contradict(found.Epoch, found.Why)
		if err := w.setSure(ctx, w.session.Till().Sure && found.Whole); err != nil {
			return err
		}
		if err := w.setSynced(ctx, w.session.Synced() && (found.Whole || found.Behind)); err != nil {
			return err
		}
	}
	if !p.examined {
		defer w.advance()
	}
	p.examined = true
	w.mu.Lock()
	found := w.found
	w.mu.Unlock()
	if found.own == head.Origin || found.epoch > head.Origin.Epoch {
		p.contradict(found.epoch, found.why)
	}
	for i := 0; i < len(claims) && p.evidence == "" && err == nil; i++ {
		p.evidence, err = w.contradiction(ctx, claims[i])
	}
	return err
}

// finding is evidence that was found after Config.Evidence had been asked.
type finding struct {
	own   crdt.Origin // the log
	epoch uint32
	why   string
}

// Contradict says why own, to which the region appends, is not the newest copy or has a name that was
// used before, and the last epoch known outside the database.
func (w *Writer) Contradict(own crdt.Origin, epoch uint32, why string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.found.own != own || w.found.epoch <= epoch {
		w.found = finding{own, epoch, why}
	}
}

// contradiction says how a peer's claim contradicts the database; "" if it does not.
func (w *Writer) contradiction(ctx context.Context, c position.Claim) (string, error) {
	head := w.session.Head()
	switch {
	case c.Epoch > head.Origin.Epoch:
		return fmt.Sprintf("%s knows epoch %d of this region, the database has %d", c.Peer, c.Epoch, head.Origin.Epoch), nil
	case c.Stored > head.Seq:
		return fmt.Sprintf("%s stores the log up to %d, the database ends at %d", c.Peer, c.Stored, head.Seq), nil
	case c.Seen > head.Seq:
		return fmt.Sprintf("%s stores an entry that depends on entry %d of the log, the database ends at %d", c.Peer, c.Seen, head.Seq), nil
	case !c.Said || c.Stored == 0:
		return "", nil
	}
	sum, known, err := w.sumAt(ctx, head.Origin, c.Stored)
	if err != nil || !known || sum == c.Sum {
		return "", err
	}
	return fmt.Sprintf("%s stores another entry %d: its checksum is %s, here it is %s", c.Peer, c.Stored, c.Sum, sum), nil
}

// sumAt is the checksum of a log at seq; known is false if that entry was deleted.
func (w *Writer) sumAt(ctx context.Context, log crdt.Origin, seq uint64) (sum region.Checksum, known bool, err error) {
	if head := w.session.Head(); head.Origin == log && head.Seq == seq {
		return head.Checksum, true, nil
	}
	return w.session.Sum(ctx, log, seq)
}

// fitEpoch sees to it that the log is unmet exactly if the region is.
func (w *Writer) fitEpoch(ctx context.Context) error {
	if !w.session.Synced() && w.disk.since.IsZero() { // a restart right after this write must find the flag
		if err := w.storeSynced(ctx); err != nil {
			return err
		}
	}
	view := w.tracker.Look()
	if view.Met() != w.session.Head().Origin.Unmet() {
		return nil
	}
	why := "the region has caught up with another one"
	if !view.Met() {
		why = "the database may have been restored, and has not caught up with another region"
	}
	claims, all, _ := view.Claims()
	return w.beginEpoch(ctx, claims, all, !view.Met(), why)
}

// beginEpoch ends the log, and begins the next one. If not all peers have answered, a higher epoch may
// exist, and another copy of the database may choose a number at the same time: so it is random.
func (w *Writer) beginEpoch(ctx context.Context, claims []position.Claim, all, unmet bool, why string) error {
	from, till := w.session.Head(), w.session.Till().Name
	epoch := max(from.Origin.Epoch, w.proof.outside)
	for origin := range w.session.Positions() {
		if origin.Region == w.cfg.Region {
			epoch = max(epoch, origin.Epoch)
		}
	}
	for _, c := range claims {
		epoch = max(epoch, c.Epoch)
	}
	epoch = nextEpoch(epoch, all, unmet)
	if err := w.session.BeginEpoch(ctx, epoch, w.proof.doubt); err != nil {
		return err
	}
	w.proof.prove(w.session.ID())
	w.cfg.Logger.Warn("the log ends here and goes on under a new epoch",
		region.EntryAttr(from.Origin, from.Seq), "next_epoch", epoch, "because", why)
	w.warnOfFrozen(till)
	return w.load(ctx)
}

// nextEpoch returns an epoch after last that is unmet, or one that is not.
func nextEpoch(last uint32, all, unmet bool) uint32 {
	next := crdt.Origin{Epoch: last + 1}
	if unmet {
		next.Epoch = max(next.Epoch, crdt.FirstUnmet)
	}
	if !all {
		next.Epoch += 1 + rand.Uint32N(1<<17)
	}
	if next.Unmet() != unmet {
		next.Epoch++
	}
	return next.Epoch
}
