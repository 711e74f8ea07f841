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

// MaxEventBytes is the maximum encoded size of the events in one entry. The remainder of region.MaxEntryBytes is reserved
// for the header.
const MaxEventBytes = region.MaxEntryBytes - 8<<10

// ErrPartialBatch reports that an atomic batch passed its dry run but then failed on the real rows. This indicates a
// bug. The rows hold part of the batch, so the plan must not be committed.
var ErrPartialBatch = errors.New("a part of an atomic batch was applied")

// planAtomicBatch plans all writes of the batch w, or none. A write can be rejected after earlier writes have changed rows,
// and a Plan cannot undo changes, so the batch first runs on a copy of the rows.
func (p *Plan) planAtomicBatch(w *region.Write) (region.Result, error) {
	if err := p.checkHandlesStillReserved(w); err != nil {
		return region.Result{}, err
	}
	trial := p.newDryRun(w)
	if _, err := trial.planBatchWrites(w); err != nil {
		return region.Result{}, err
	}
	if trial.Entry.Encode(nil, region.Checksum{}); len(trial.Entry.Payload) > MaxEventBytes {
		return region.Result{}, fmt.Errorf("%w: it takes %d bytes of the log, and may take %d", region.ErrBatchTooLarge, len(trial.Entry.Payload), MaxEventBytes)
	}
	result, err := p.planBatchWrites(w)
	if err != nil {
		return result, fmt.Errorf("%w: %v", ErrPartialBatch, err)
	}
	return result, nil
}

// planBatchWrites plans the writes of the batch w in order, and stops at the first error.
func (p *Plan) planBatchWrites(w *region.Write) (region.Result, error) {
	p.inBatch = true
	defer func() { p.inBatch = false }()
	all, values := region.Result{Outcome: region.Done}, make([]string, len(w.BatchWrites))
	for i := range w.BatchWrites {
		result, err := p.PlanWrite(&w.BatchWrites[i])
		if err != nil {
			return region.Result{}, &region.BatchLineError{Line: i, Err: err}
		}
		if values[i] = result.PackValue(); result.Position.Seq > 0 {
			all.Position = result.Position
		}
	}
	all.Value = region.JoinBatchValues(values)
	return all, nil
}

// newDryRun returns a throwaway copy of the plan, on which the atomic batch w can be tried. Only the rows that the
// batch needs are copied.
func (p *Plan) newDryRun(w *region.Write) *Plan {
	rows := NewRows()
	rows.Context, rows.existenceScanLimit = p.Rows.Context, p.Rows.existenceScanLimit
	rows.AddWriteReads(w)
	for class, lifecycles := range rows.Lifecycles {
		copyRowChanges(lifecycles, p.Rows.Lifecycles[class], Lifecycle.Clone)
	}
	rows.AddExpiryReads(w)
	p.addLoadedMembersToReadSet(rows)
	rows.copyFrom(p.Rows)
	trial := *p
	trial.Tx, trial.Entry.Events = NewTx(p.localRegion, rows), nil
	trial.Pins, trial.Entry.FirstOrdinal = p.Pins, p.Entry.FirstOrdinal+uint64(len(p.Entry.Events))
	trial.prepareTextsForDryRun(p.Rows, w.TextKeysWrittenAgainInBatch())
	return &trial
}

// prepareTextsForDryRun gives a dry run the text documents of the real transaction. Copying is slow, so only the texts in
// keysToCopy are copied. The others are shared read-only.
func (c *Tx) prepareTextsForDryRun(from *Rows, keysToCopy map[string]bool) {
	c.readOnlyTexts = map[string]bool{}
	for key := range c.Rows.Text {
		if c.Rows.Text[key], c.readOnlyTexts[key] = from.Text[key], !keysToCopy[key]; keysToCopy[key] {
			c.Rows.Text[key] = text.New(slices.Collect(from.Text[key].Runs()))
		}
	}
}

// addLoadedMembersToReadSet adds the tags and fields that c has loaded to rows, the read set of a dry run. A dry run cannot list
// them from the database.
func (c *Tx) addLoadedMembersToReadSet(rows *Rows) {
	refs := slices.AppendSeq(slices.Collect(maps.Keys(rows.memberListLimits)), maps.Keys(rows.pendingPrefsDeletions))
	refs = slices.AppendSeq(refs, maps.Keys(rows.pendingSetDeletions))
	for _, ref := range refs {
		if c.Rows.fullyLoadedRecords[ref] {
			addToSet(&rows.fullyLoadedRecords, ref)
		}
		for _, name := range c.loadedMemberNames(ref.Class, ref.Key) {
			rows.AddMemberRead(ref.Class, Member{ref.Key, name})
		}
	}
}

// copyFrom fills the read set with deep copies of another transaction's rows, so that changes do not affect that
// transaction. Texts are not copied.
func (r *Rows) copyFrom(from *Rows) {
	same := func(r crdt.Register) crdt.Register { return r }
	for key := range r.WholePrefs {
		r.WholePrefs[key] = from.WholePrefs[key]
	}
	copyRowChanges(r.Profile, from.Profile, same)
	copyRowChanges(r.Counter, from.Counter, maps.Clone)
	copyRowChanges(r.Tags, from.Tags, slices.Clone)
	copyRowChanges(r.Prefs, from.Prefs, same)
	copyRowChanges(r.Handle, from.Handle, same)
	copyRowChanges(r.Stock, from.Stock, maps.Clone)
	copyRowChanges(r.Erasures, from.Erasures, func(e *region.Erasure) *region.Erasure { return e })
}

func copyRowChanges[K comparable, T any](to, from map[K]*RowChange[T], clone func(T) T) {
	for key, cell := range to {
		cell.Old, cell.New = from[key].Old, clone(from[key].New)
	}
}
