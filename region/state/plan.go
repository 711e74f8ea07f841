package state

import (
	"fmt"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// ClockMode is where the stamps of last-writer-wins classes come from.
type ClockMode string

const (
	// HLC stamps are above the stamp of what they replace, so a write beats those it has seen.
	HLC ClockMode = "hlc"
	// WallClock stamps are those of the physical clock. Clock skew then loses writes, which
	// experiments measure.
	WallClock ClockMode = "wall"
)

// Plan turns a group of local writes into the events of one entry, and applies each at once, so that the
// next write sees it.
type Plan struct {
	*Cycle
	Entry     region.Entry    // grows by events
	Now       time.Time       // by which records end
	Erasing   region.Subjects // to which nothing may be written
	Tills     region.Tills
	Collected *CollectedTexts // may be nil

	floor   crdt.Stamp
	mode    ClockMode
	inBatch bool // the lines of an atomic batch are being planned
}

// NewPlan starts a group with an entry without events, whose CommittedAt is the physical time. No
// collected tombstone has a stamp above floor.
func NewPlan(c *Cycle, entry region.Entry, floor crdt.Stamp, mode ClockMode) *Plan {
	c.log = entry.Origin
	return &Plan{Cycle: c, Entry: entry, Now: entry.CommittedAt, floor: floor, mode: mode}
}

// Vector is what the region will have applied once the entry is committed.
func (p *Plan) Vector() crdt.Vector {
	v := p.Entry.Deps.Clone()
	if len(p.Entry.Events) > 0 {
		v[p.Entry.Origin] = p.Entry.Seq
	}
	return v
}

// Do plans one write. After an error but ErrTorn nothing has changed. Once the group is complete, the caller sets
// the vector of each result that is no replay to Vector.
func (p *Plan) Do(w *region.Write) (region.Result, error) {
	if w.Op == region.Atomic {
		return p.once(w, (*Plan).atomic)
	}
	if !w.Class().Deletable() {
		return p.once(w, rulesOf(w.Class()).plan)
	}
	result, err := p.once(w, (*Plan).writeRecord)
	ref, made := region.Ref{Class: w.Class(), Key: w.Key}, w
	if result.Replayed {
		made = nil
	}
	if p.Rows.life(ref).Expires() != "" && p.exists(ref, made) {
		result.Expires = p.Rows.life(ref).Expires()
	}
	return result, err
}

// once plans a write, unless its idempotency key has an answer.
func (p *Plan) once(w *region.Write, plan func(*Plan, *region.Write) (region.Result, error)) (region.Result, error) {
	once := p.Rows.Once[w.Once.Key]
	if once != nil && once.Now.Used() {
		if once.Now.Hash != w.Once.Hash || once.Now.Terms != 0 && once.Now.Terms != w.Once.Terms {
			return region.Result{}, fmt.Errorf("%w: %q", region.ErrReused, w.Once.Key)
		}
		return p.replay(w, once.Now.Result), nil
	}
	if err := p.checkErasures(w); err != nil {
		return region.Result{}, err
	}
	result, err := plan(p, w)
	if err == nil && once != nil {
		once.Now = Answer{Hash: w.Once.Hash, Terms: w.Once.Terms, Result: result}
		once.Now.Result.Replayed = true
	}
	return result, err
}

// replay is the answer to a repeated request: that of the first time. But a claim of which too few regions knew may
// have lost to that of another claimant, who was told so.
func (p *Plan) replay(w *region.Write, first region.Result) region.Result {
	if w.Handle.Term > 0 && first.Outcome == region.Created {
		if held := region.HoldingOf(p.Rows.Handle[w.Key].Now); held.Claimant != "" && held.Claimant != w.Value {
			return region.Result{Outcome: region.Taken, Value: held.Claimant, Position: held.At}
		}
	}
	return first
}

// emit gives ev the next ordinal and applies it. The entry has a placeholder for that of a key that stays in this region (I11).
func (p *Plan) emit(ev region.Event) region.Result {
	e := &p.Entry
	at := crdt.Meta{Origin: e.Origin, Seq: e.Seq, Ordinal: e.FirstOrdinal + uint64(len(e.Events))}
	e.Events = append(e.Events, ev)
	last := &e.Events[len(e.Events)-1]
	p.apply(last, at, e.Deps)
	if p.Pins.Keep(ev.Class(), ev.Key) {
		*last = region.Event{Kind: region.Withheld, Of: ev.Class()}
		e.Pinned = append(e.Pinned, region.Ref{Class: ev.Class(), Key: ev.Key})
	} else if ev.Erasure != nil {
		last.Erasure = ev.Erasure.Shared(p.Pins)
	}
	return region.Result{Outcome: region.Done, Position: region.Position{Origin: e.Origin, Seq: e.Seq}}
}

// stamp returns the stamp of a write that replaces r.
func (p *Plan) stamp(r crdt.Register) crdt.Stamp {
	if p.mode == WallClock {
		return crdt.StampAt(p.Entry.CommittedAt)
	}
	return r.Stamp.Next(p.Entry.CommittedAt)
}
