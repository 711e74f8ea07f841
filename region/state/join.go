package state

import (
	"fmt"
	"iter"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
)

// Side is one of two states to join: what it has applied, without gaps (I6), and its rows in order.
type Side struct {
	Vector crdt.Vector
	Rows   iter.Seq2[Row, error]
	Format format.Version // as in Rows
}

// Join merges theirs into ours row by row. It calls write with those of our rows that change, about size
// at a time, and with the account of self's events; write may keep both. If only one side has a row, the
// vector of the other tells whether that has removed it or never had it.
//
// An error ends the join. What was written until then is incomplete and must be rolled back.
//
// An object that either side has exists afterwards, whichever joins the other, unless a side has deleted it.
//
// The caller must take over the other side's floor if it is higher: the next write to a field whose
// tombstone was collected must have a higher stamp.
//
// The account is incomplete (I9). It has each certain loss once. It lacks own events that one side had
// applied and the join drops, and those of own former logs that only the other side knows. Correct the
// ledger by the rows afterwards.
func Join(self string, ours, theirs Side, size int, write func(*Rows, *Account) error) error {
	j := &joint{Cycle: NewCycle(self, NewRows()), ours: ours.Vector, theirs: theirs.Vector, deletions: max(ours.Format, theirs.Format) > 0}
	j.Rows.Format, j.erasures = theirs.Format, max(ours.Format, theirs.Format) >= format.Erasure
	for p, err := range pairs(ours.Rows, theirs.Rows) {
		if err != nil {
			return err
		}
		if err := j.join(&p); err != nil {
			return err
		}
		if j.size() < size {
			continue
		}
		if err := write(j.Rows, &j.Account); err != nil {
			return err
		}
		j.Cycle, j.letters = NewCycle(self, NewRows()), 0
	}
	if j.finish(); j.size() == 0 && j.Rows.Format == 0 {
		return nil
	}
	return write(j.Rows, &j.Account)
}

// joint is a cycle that merges states instead of events.
type joint struct {
	*Cycle
	ours, theirs crdt.Vector
	deletions    bool // a side may have applied one
	erasures     bool // the same
	letters      int  // in texts
	record       record
}

// size is how much there is to write. A loss does not always change a row.
func (j *joint) size() int { return j.Rows.Len() + len(j.Account.Conflicts) + j.letters/10 }

func (j *joint) join(p *pair) error {
	rules := rulesOf(p.ours.Class)
	if rules == nil {
		return fmt.Errorf("join %s: this region does not know the class: upgrade it", &p.ours)
	}
	r := &j.record
	if r.Ref != p.ours.ref() {
		j.finish()
		*r = record{Ref: p.ours.ref()}
	}
	r.theyHave = r.theyHave || p.theyHave
	if p.ours.Part == "" {
		j.mergeLives()
		rules.join(j, &p.ours, &p.theirs)
		return nil
	}
	for life, row := range map[*Life]*Row{&r.ours: &p.ours, &r.theirs: &p.theirs} {
		if !row.Register.Empty() {
			life.Add(row.Part, row.Register)
		}
	}
	return nil
}

// change adds a register to the rows if it has changed.
func change[K comparable](cells map[K]*Cell[crdt.Register], key K, was, now crdt.Register) {
	if now != was {
		cells[key] = &Cell[crdt.Register]{Was: was, Now: now}
	}
}
