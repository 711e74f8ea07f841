package state

import (
	"fmt"
	"iter"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
)

// JoinInput is one of the two states that Join merges: its causally closed version vector (I6), and its rows in the
// order of Row.Compare.
type JoinInput struct {
	Vector crdt.Vector
	Rows   iter.Seq2[Row, error]
	Format format.Version // see Rows.Format
}

// Join merges the state theirs into the local state ours, row by row. It calls write with the changed local rows, in
// batches of about size, and with the ledger changes for the region self. write may retain both arguments. If only one
// side has a row, the other side's vector shows whether that side has removed the row or never received it.
//
// After an error the rows written so far are incomplete, and the caller must roll them back.
//
// A prefs record that exists on either side exists afterwards, in both directions of the join, unless one side has
// deleted it.
//
// The caller must adopt the other side's stamp floor if it is higher, because the next write to a field must have a
// higher stamp than any collected tombstone of that field.
//
// The ledger changes are incomplete (I9). They count each write that certainly lost to a concurrent write once. They
// omit this region's events that one side had applied and the join drops, and events of its previous logs that only
// the other side has. The caller must reconcile the ledger with the rows afterwards.
func Join(self string, ours, theirs JoinInput, size int, write func(*Rows, *LedgerDelta) error) error {
	j := &joiner{Tx: NewTx(self, NewRows()), ours: ours.Vector, theirs: theirs.Vector, hasDeletions: max(ours.Format, theirs.Format) > 0}
	j.Rows.Format, j.hasErasures = theirs.Format, max(ours.Format, theirs.Format) >= format.Erasure
	for p, err := range outerJoin(ours.Rows, theirs.Rows) {
		if err != nil {
			return err
		}
		if err := j.join(&p); err != nil {
			return err
		}
		if j.pendingSize() < size {
			continue
		}
		if err := write(j.Rows, &j.Ledger); err != nil {
			return err
		}
		j.Tx, j.textChars = NewTx(self, NewRows()), 0
	}
	if j.finishRecord(); j.pendingSize() == 0 && j.Rows.Format == 0 {
		return nil
	}
	return write(j.Rows, &j.Ledger)
}

// joiner is a transaction that merges two states instead of applying events.
type joiner struct {
	*Tx
	ours, theirs crdt.Vector
	hasDeletions bool // true if either side may have applied a deletion
	hasErasures  bool // true if either side may have applied an erasure
	textChars    int  // the number of characters in the changed texts of this batch
	record       joinedRecord
}

// pendingSize estimates the size of the current batch, in rows. Conflicts count separately, because a lost write does
// not always change a row.
func (j *joiner) pendingSize() int { return j.Rows.Len() + len(j.Ledger.Conflicts) + j.textChars/10 }

func (j *joiner) join(p *rowPair) error {
	rules := rulesOf(p.ours.Class)
	if rules == nil {
		return fmt.Errorf("join %s: this region does not know the class: upgrade it", &p.ours)
	}
	r := &j.record
	if r.Ref != p.ours.ref() {
		j.finishRecord()
		*r = joinedRecord{Ref: p.ours.ref()}
	}
	r.theirsHasData = r.theirsHasData || p.theirsHasData
	if p.ours.Part == "" {
		j.mergeLifecycles()
		rules.join(j, &p.ours, &p.theirs)
		return nil
	}
	for lifecycle, row := range map[*Lifecycle]*Row{&r.ours: &p.ours, &r.theirs: &p.theirs} {
		if !row.Register.Empty() {
			lifecycle.AddPart(row.Part, row.Register)
		}
	}
	return nil
}

// setIfChanged adds a cell for key to cells if now differs from was.
func setIfChanged[K comparable](cells map[K]*Cell[crdt.Register], key K, was, now crdt.Register) {
	if now != was {
		cells[key] = &Cell[crdt.Register]{Old: was, New: now}
	}
}
