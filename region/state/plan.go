package state

import (
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// ClockMode selects how the stamps of last-writer-wins classes are generated.
type ClockMode string

const (
	// HLC uses a hybrid logical clock. A write's stamp exceeds the stamp that it replaces, so a write wins against all
	// writes that it has seen.
	HLC ClockMode = "hlc"
	// WallClock uses the physical clock alone. Clock skew then loses writes; the mode exists so that experiments can
	// measure this.
	WallClock ClockMode = "wall"
)

// Plan turns a group of local writes into the events of log entries. It applies each event immediately, so that later
// writes in the group see its effect.
type Plan struct {
	*Tx
	Entry               region.Entry        // the entry under construction
	ActiveErasures      region.ErasureIndex // the active erasures; writes to their keys are rejected
	EscrowAccounts      region.EscrowAccounts
	PurgedTextDeletions *PurgedTextDeletions // the text deletions whose tombstones were collected; may be nil

	maxPurgedTombstoneStamp crdt.Stamp
	mode                    ClockMode
	inBatch                 bool // true while the writes of an atomic batch are being planned
}

// NewPlan returns a plan that adds events to entry. The entry must have no events, and its CommittedAt must be the
// physical time. maxPurgedStamp is an upper bound on the stamps of all tombstones that this region has collected.
func NewPlan(c *Tx, entry region.Entry, maxPurgedStamp crdt.Stamp, mode ClockMode) *Plan {
	c.localOrigin = entry.Origin
	return &Plan{Tx: c, Entry: entry, maxPurgedTombstoneStamp: maxPurgedStamp, mode: mode}
}

// now returns the time against which expiries are evaluated.
func (c *Tx) now() time.Time { return c.Rows.Context.Now }

// VectorAfterCommit returns the version vector that the region will have applied once the entry is committed.
func (p *Plan) VectorAfterCommit() crdt.Vector {
	v := p.Entry.Deps.Clone()
	if len(p.Entry.Events) > 0 {
		v[p.Entry.Origin] = p.Entry.Seq
	}
	return v
}

// EndEntry returns the entry so far, which must have events. Further writes go into the next entry of the log, which
// must be committed in the same transaction.
func (p *Plan) EndEntry() *region.Entry {
	e := p.Entry
	p.Entry = region.Entry{
		Origin: e.Origin, Seq: e.Seq + 1, Deps: p.VectorAfterCommit(), FirstOrdinal: e.LastOrdinal() + 1, CommittedAt: e.CommittedAt,
		Events: e.Events[len(e.Events):],
	}
	e.Events = slices.Clip(e.Events)
	return &e
}

// PlanWrite turns one write into events, and applies them to the in-memory rows. After any error other than
// ErrPartialBatch the plan is unchanged.
//
// After the last write of an entry, the caller must set each Result.Vector to p.VectorAfterCommit(), except in
// replayed results of idempotent retries.
func (p *Plan) PlanWrite(w *region.Write) (region.Result, error) {
	if w.Op == region.AtomicBatch {
		return p.planIdempotent(w, (*Plan).planAtomicBatch)
	}
	if !w.Class().Deletable() {
		result, err := p.planIdempotent(w, rulesOf(w.Class()).plan)
		if result.Replayed && w.Op == region.SetStock {
			result.UnpackValue(result.Value)
		}
		return result, err
	}
	result, err := p.planIdempotent(p.Rows.Context.withAbsoluteExpiry(w), (*Plan).planRecordWrite)
	ref, made := region.Ref{Class: w.Class(), Key: w.Key}, w
	if result.Replayed {
		made = nil
		result.UnpackValue(result.Value)
	}
	if stored := p.Rows.lifecycle(ref).Expires(); err == nil && stored != "" && !p.onlyRemovesExpiredData(w, stored) && p.recordExists(ref, made) {
		result.Expires = stored
	}
	return result, err
}

// planIdempotent returns the stored result if the idempotency key of w was used before. Otherwise it calls plan, and
// stores the result in the same transaction as the write, so that a retry cannot apply the write twice.
func (p *Plan) planIdempotent(w *region.Write, plan func(*Plan, *region.Write) (region.Result, error)) (region.Result, error) {
	once := p.Rows.Idempotency[w.Idempotency.Key]
	if once != nil && once.New.KeyAlreadyUsed() {
		if once.New.Hash != w.Idempotency.Hash || once.New.Flags != 0 && once.New.Flags != w.Idempotency.Flags {
			return region.Result{}, fmt.Errorf("%w: %q", region.ErrIdempotencyKeyReused, w.Idempotency.Key)
		}
		return p.replayResult(w, once.New.Result), nil
	}
	if err := p.checkAllowedByErasures(w); err != nil {
		return region.Result{}, err
	}
	result, err := plan(p, w)
	if err == nil && once != nil {
		once.New = StoredResult{Hash: w.Idempotency.Hash, Flags: w.Idempotency.Flags, Result: result}
		once.New.Result.Value, once.New.Result.Replayed = result.PackValue(), true
	}
	return result, err
}

// replayResult returns the result for an idempotent retry, which normally is the result of the first attempt.
//
// The exception is a claim of a handle (unique name) that never reached a quorum and then lost to another client's
// claim. The other claim has been acknowledged, so the retry must report the handle as taken (I10).
func (p *Plan) replayResult(w *region.Write, original region.Result) region.Result {
	if w.Handle.Term > 0 && original.Outcome == region.HandleClaimed {
		if current := region.ParseHandleState(p.Rows.Handle[w.Key].New); current.Claimant != "" && current.Claimant != w.Value {
			return region.Result{Outcome: region.HandleTaken, Value: current.Claimant, Position: current.WrittenAt}
		}
	}
	return original
}

// emit appends ev to the entry and applies it to the rows. If the key is pinned, the entry gets only a placeholder, so
// that the data never leaves this region (I11).
func (p *Plan) emit(ev region.Event) region.Result {
	e := &p.Entry
	at := crdt.Meta{Origin: e.Origin, Seq: e.Seq, Ordinal: e.FirstOrdinal + uint64(len(e.Events))}
	e.Events = append(e.Events, ev)
	last := &e.Events[len(e.Events)-1]
	p.apply(last, at, e.Deps)
	if p.Pins.IsPinned(ev.Class(), ev.Key) {
		*last = region.Event{Kind: region.PinnedPlaceholder, RecordClass: ev.Class()}
		e.PinnedRecords = append(e.PinnedRecords, region.Ref{Class: ev.Class(), Key: ev.Key})
	} else if ev.Erasure != nil {
		last.Erasure = ev.Erasure.WithoutPinnedKeys(p.Pins)
	}
	return region.Result{Outcome: region.Done, Position: region.Position{Origin: e.Origin, Seq: e.Seq}}
}

// nextStamp returns the stamp for a write that replaces r.
func (p *Plan) nextStamp(r crdt.Register) crdt.Stamp {
	if p.mode == WallClock {
		return crdt.StampAt(p.Entry.CommittedAt)
	}
	return r.Stamp.Next(p.Entry.CommittedAt)
}
