package state

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
)

// MaxEvents bounds the events of an entry, in bytes. With its header the entry stays within region.MaxEntry.
const MaxEvents = region.MaxEntry - 8<<10

// ErrTorn says that a batch has passed on a copy of its rows, and failed on them. That is a defect, and the plan must not be committed.
var ErrTorn = errors.New("a part of an atomic batch was applied")

// atomic plans all lines of a batch, or none. A line may be refused after others have changed rows, so they are tried on a copy first.
func (p *Plan) atomic(w *region.Write) (region.Result, error) {
	if err := p.checkReserved(w); err != nil {
		return region.Result{}, err
	}
	trial := p.trial(w)
	if _, err := trial.lines(w); err != nil {
		return region.Result{}, err
	}
	if trial.Entry.Encode(nil, region.Checksum{}); len(trial.Entry.Payload) > MaxEvents {
		return region.Result{}, fmt.Errorf("%w: it takes %d bytes of the log, and may take %d", region.ErrLargeBatch, len(trial.Entry.Payload), MaxEvents)
	}
	result, err := p.lines(w)
	if err != nil {
		return result, fmt.Errorf("%w: %v", ErrTorn, err)
	}
	return result, nil
}

// lines plans one line after the other, until one is refused.
func (p *Plan) lines(w *region.Write) (region.Result, error) {
	p.inBatch = true
	defer func() { p.inBatch = false }()
	all, values := region.Result{Outcome: region.Done}, make([]string, len(w.Lines))
	for i := range w.Lines {
		result, err := p.Do(&w.Lines[i])
		if err != nil {
			return region.Result{}, &region.Refusal{Line: i, Err: err}
		}
		if values[i] = result.Value; result.Position.Seq > 0 {
			all.Position = result.Position
		}
	}
	all.Value = region.JoinValues(values)
	return all, nil
}

// trial returns a plan that goes on from p, on copies of the rows that a batch needs.
func (p *Plan) trial(w *region.Write) *Plan {
	rows := NewRows()
	rows.Basis, rows.searched = p.Rows.Basis, p.Rows.searched
	rows.Want(w)
	for class, lives := range rows.Lives {
		copyCells(lives, p.Rows.Lives[class], Life.Clone)
	}
	rows.WantEnded(w, p.Now)
	p.wantListed(rows)
	rows.copy(p.Rows)
	trial := *p
	trial.Cycle, trial.Entry.Events = NewCycle(p.self, rows), nil
	trial.Pins, trial.Entry.FirstOrdinal = p.Pins, p.Entry.FirstOrdinal+uint64(len(p.Entry.Events))
	trial.borrowTexts(p.Rows, w.ReeditedTexts())
	return &trial
}

// borrowTexts has a trial read the texts of other rows. To copy a long text takes long, so it copies only those that it has to change.
func (c *Cycle) borrowTexts(from *Rows, changed map[string]bool) {
	c.borrowed = map[string]bool{}
	for key := range c.Rows.Text {
		if c.Rows.Text[key], c.borrowed[key] = from.Text[key], !changed[key]; changed[key] {
			c.Rows.Text[key] = text.New(slices.Collect(from.Text[key].Runs()))
		}
	}
}

// wantListed adds to rows the tags and fields that it wants and cannot name, as far as the cycle has them.
func (c *Cycle) wantListed(rows *Rows) {
	refs := slices.AppendSeq(slices.Collect(maps.Keys(rows.unlisted)), maps.Keys(rows.dropping))
	for key := range rows.clearing {
		refs = append(refs, region.Ref{Class: region.Tags, Key: key})
	}
	for _, ref := range refs {
		if c.Rows.whole[ref] {
			mark(&rows.whole, ref)
		}
		for _, name := range c.membersOf(ref.Class, ref.Key) {
			rows.WantMember(ref.Class, Member{ref.Key, name})
		}
	}
}

// copy fills the rows of all classes but texts from others, so that a change of r leaves those as they are.
func (r *Rows) copy(from *Rows) {
	same := func(r crdt.Register) crdt.Register { return r }
	copyCells(r.Profile, from.Profile, same)
	copyCells(r.Counter, from.Counter, maps.Clone)
	copyCells(r.Tags, from.Tags, slices.Clone)
	copyCells(r.Prefs, from.Prefs, same)
	copyCells(r.Handle, from.Handle, same)
	copyCells(r.Stock, from.Stock, maps.Clone)
	copyCells(r.Erasures, from.Erasures, func(e *region.Erasure) *region.Erasure { return e })
}

func copyCells[K comparable, T any](to, from map[K]*Cell[T], clone func(T) T) {
	for key, cell := range to {
		cell.Was, cell.Now = from[key].Was, clone(from[key].Now)
	}
}
