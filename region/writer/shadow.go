package writer

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/store"
)

// This file runs the previous rules beside package recovery, on the same inputs, and panics if they differ.

type legacy struct {
	cfg       Config
	disk      disk
	proof     proof
	session   *dryRun
	in        recovery.LogInput
	view      position.View
	published bool
	why       string
	unmet     bool
}
type dryRun struct {
	Session
	flags       recovery.Flags
	doubtStored bool
}

func (s *dryRun) Till() region.Till                            { return region.Till{Sure: s.flags.EscrowVerified} }
func (s *dryRun) Synced() bool                                 { return s.flags.Synced }
func (s *dryRun) SetSure(_ context.Context, v bool) error      { s.flags.EscrowVerified = v; return nil }
func (s *dryRun) SetSynced(_ context.Context, v bool) error    { s.flags.Synced = v; return nil }
func (s *dryRun) SetDoubt(context.Context, region.Doubt) error { s.doubtStored = true; return nil }
func (w *legacy) advance()                                     { w.published = w.synced() }
func (w *legacy) Met() bool                                    { return w.view.CaughtUp() || w.published }
func (w *legacy) WhyLeaving() string                           { return w.view.WhyLeaving() }
func (w *legacy) Claims() ([]recovery.PeerRecord, bool, bool) {
	return w.in.Peers.Records, w.in.Peers.Complete, w.in.Peers.Finished
}
func (w *legacy) beginEpoch(_ context.Context, _ []recovery.PeerRecord, _, unmet bool, why string) error {
	w.why, w.unmet = why, unmet
	return nil
}

func proofOf(l recovery.Log) proof {
	sessions, last, older := l.Private()
	return proof{l.State == recovery.Verified, l.Rollback.Reason, l.State != "" && !l.State.StreamUnchecked(), l.Rollback.Epoch, l.Suspicion, slices.Clone(sessions), store.Head{Origin: crdt.Origin{Epoch: last.Epoch}, Cycle: last.Commits}, older}
}
func agree(in, before, after any) {
	if a, b := fmt.Sprint(before), fmt.Sprint(after); a != b {
		panic(fmt.Sprintf("recovery differs for %+v:\nold %s\nnew %s", in, a, b))
	}
}
func (w *Writer) shadowNote(event recovery.LogEvent, s Session) {
	p, in := proofOf(w.ownLog), w.logInput(event, s, w.tracker.Look())
	next, a := w.ownLog.Step(in)
	switch event {
	case recovery.SessionOpened:
		p.resume(s)
		agree(in, p.evidence != "", a.StoreSuspicion)
	case recovery.SessionClosed:
		p.suspend(store.Head{Origin: crdt.Origin{Epoch: s.Head().Origin.Epoch}, Cycle: s.Head().Cycle})
	case recovery.EpochBegun:
		p.prove(s.ID())
	case recovery.WriterPaused:
		p = proof{doubt: p.doubt, examined: true, outside: p.outside, last: p.last}
	case recovery.RollbackHinted:
		p.proven = false
	}
	agree(in, []any{p, p.evidence != ""}, []any{proofOf(next), next.State.RollbackDetected()})
}
func (w *Writer) shadowStep(ctx context.Context, in recovery.LogInput, view position.View) {
	s := &dryRun{Session: w.session, flags: in.Stored}
	old := &legacy{cfg: w.cfg, disk: w.disk, proof: proofOf(w.ownLog), session: s, in: in, view: view, published: view.Local().Synced}
	switch in.Event {
	case recovery.Tick, recovery.WriteWaiting:
		_ = old.identify(ctx, in.Event == recovery.WriteWaiting)
	case recovery.Appending:
		_ = old.fitEpoch(ctx)
	case recovery.Removed:
		_ = old.setSure(ctx, false)
	case recovery.OwnWritesApplied:
		if old.proof.proven {
			_ = old.setDoubt(ctx, region.NoDoubt)
		}
	}
	next, a := w.ownLog.Step(in)
	s.flags.Suspicion = old.proof.doubt
	agree(in, []any{old.proof, old.proof.evidence != "", s.flags, s.doubtStored, old.why, old.unmet}, []any{proofOf(next), next.State.RollbackDetected(), a.Flags, a.StoreSuspicion, a.NewEpoch, a.NewEpoch != "" && a.Unsynced})
}

// proof is whether this process may append to the region's log (I14). If the database is an older copy, or a
// second one, another entry may have the next number already. So every peer must have answered, and none may
// store anything that the database lacks. Otherwise the next write begins a new epoch, to which this process
// may append. Evidence against the log begins one at once, so that the region can fetch what the log lacks.
type proof struct {
	proven   bool
	evidence string       // why the log must end; "" if nothing contradicts it
	examined bool         // Config.Evidence was asked
	outside  uint32       // the last epoch known outside the database
	doubt    region.Doubt // about a former log; stored in the database too
	trusted  []uuid.UUID  // sessions whose writes this process knows to be in the log
	last     store.Head   // the last durable head that this process had
	older    string       // how the database was behind last; kept until the log ends, since each session commits
}

// resume keeps the proof for a new session only if the database is the same and no older, and no other
// process has written to it. An older one ends the log even if no peer or stream has more: the shipper
// may still publish the entries that it lacks, and the region may have voted or sold since.
func (p *proof) resume(s Session) {
	if slices.Contains(p.trusted, s.LastWriter()) && s.Moved() == "" && s.Head().Cycle >= p.last.Cycle {
		p.trusted = append(p.trusted, s.ID())
		return
	}
	*p = proof{doubt: max(p.doubt, s.Doubt()), evidence: s.Moved(), last: p.last, older: p.older}
	if cycle := s.Head().Cycle; cycle < p.last.Cycle {
		p.older = fmt.Sprintf("the database has %d commits, and had %d", cycle, p.last.Cycle)
	}
	if p.older != "" {
		p.contradict(p.last.Origin.Epoch, p.older)
	}
	if p.evidence != "" {
		p.doubt = region.Older
	}
}

// suspend notes the head at the end of a session, unless the log has yet to end.
func (p *proof) suspend(head store.Head) {
	if p.evidence == "" {
		p.last = head
	}
}

func (p *proof) prove(sessions ...uuid.UUID) {
	p.proven, p.evidence, p.older, p.trusted = true, "", "", sessions
}

// contradict records an epoch known outside the database, and why the log must end, if it must.
func (p *proof) contradict(epoch uint32, why string) {
	p.outside, p.evidence = max(p.outside, epoch), cmp.Or(p.evidence, why)
}

// identify decides whether the log is proven or ends, as far as the peers have answered. With mustWrite
// a log that is neither ends, unless more answers are expected.
func (w *legacy) identify(ctx context.Context, mustWrite bool) error {
	view := w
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
	confirmed := p.evidence == "" && all && !returned && !slices.ContainsFunc(claims, func(c recovery.PeerRecord) bool { return c.EpochReused })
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
		return w.beginEpoch(ctx, claims, all, !w.Met(), "the region has left the world, and was added again")
	case p.evidence == "" && mustWrite:
		if !slices.ContainsFunc(claims, func(c recovery.PeerRecord) bool { return c.Acknowledged }) {
			p.doubt = max(p.doubt, region.Unheard)
		}
		return w.beginEpoch(ctx, claims, all, !w.Met(), "not every peer could confirm that the database is the newest copy")
	}
	return nil
}

// setDoubt stores the doubt, or its end, before anyone acts on it.
func (w *legacy) setDoubt(ctx context.Context, d region.Doubt) error {
	if w.proof.doubt = d; d == region.Older {

	}
	if err := w.session.SetDoubt(ctx, d); err != nil {
		return err
	}
	w.advance()
	return nil
}

// examine looks for evidence against the log, outside the database and in what peers claim.
func (w *legacy) examine(ctx context.Context, claims []recovery.PeerRecord) (err error) {
	p := &w.proof
	if !p.proven && !p.examined && w.cfg.Evidence != nil {
		found := w.in.Stream
		p.contradict(found.Epoch, found.Reason)
		if err := w.setSure(ctx, w.session.Till().Sure && found.Confirms); err != nil {
			return err
		}
		if err := w.setSynced(ctx, w.session.Synced() && (found.Confirms || found.EarlierEpoch)); err != nil {
			return err
		}
	}
	if !p.examined {
		defer w.advance()
	}
	p.examined = true
	p.contradict(w.in.Rollback.Epoch, w.in.Rollback.Reason)
	return err
}

// fitEpoch sees to it that the log is unmet exactly if the region is.
func (w *legacy) fitEpoch(ctx context.Context) error {
	if !w.session.Synced() && w.disk.since.IsZero() { // a restart right after this write must find the flag
		if err := w.storeSynced(ctx); err != nil {
			return err
		}
	}
	view := w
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

// synced reports whether the database has every deletion that other regions may have garbage-collected. They collect only what
// this region has applied, so a database that has caught up once stays synced until it is restored. The stored flag counts
// only after the stream was checked for signs of a restore.
func (w *legacy) synced() bool {
	return w.session.Synced() && w.proof.examined && w.proof.evidence == ""
}

// storeSynced updates the stored flag. The other regions do not wait for one that has left the world, so its flag is cleared.
func (w *legacy) storeSynced(ctx context.Context) error {
	view := w
	return w.setSynced(ctx, w.proof.evidence == "" && view.Met() && view.WhyLeaving() == "" && !w.returned())
}

func (w *legacy) setSynced(ctx context.Context, synced bool) error {
	if w.session.Synced() == synced {
		return nil
	}
	err := w.session.SetSynced(ctx, synced)
	if synced && store.NoRoom(err) { // the next tick tries again
		return nil
	}
	if err == nil {
		w.advance()
	}
	return err
}

// setSure stores whether the database has all that its till has sold (I18). That holds when all peers have confirmed the log, and
// lasts over restarts after which the stream shows no more. Otherwise the next epoch opens a new till, and the pieces of this one are frozen.
func (w *legacy) setSure(ctx context.Context, sure bool) error {
	if w.session.Till().Sure == sure {
		return nil
	}
	err := w.session.SetSure(ctx, sure)
	if sure && store.NoRoom(err) { // the region serves reads meanwhile
		return nil
	}
	return err
}

// returned reports whether the region has left the world and was added again, and still has its till. Its pieces may have been released.
func (w *legacy) returned() bool {
	recorded := w.session.World().Regions
	return !w.session.Till().Sure && len(recorded) > 0 && !slices.Contains(recorded, w.cfg.Region) && w.WhyLeaving() == ""
}
