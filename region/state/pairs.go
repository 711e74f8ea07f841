package state

import (
	"errors"
	"fmt"
	"iter"
)

// pair is the rows of one key in two states. A missing one has the key only.
type pair struct {
	ours, theirs Row
	theyHave     bool // this row of theirs, or a later one, is of the same record and no part of its life
}

// pairs is the full outer join of two ordered sequences of rows. It ends with an error of either, or if
// one is out of order: then a row of both states would look like a row of one, and might be dropped.
func pairs(ours, theirs iter.Seq2[Row, error]) iter.Seq2[pair, error] {
	return func(yield func(pair, error) bool) {
		a, stopOurs := open("our", ours)
		defer stopOurs()
		b, stopTheirs := open("their", theirs)
		defer stopTheirs()
		for {
			if err := errors.Join(a.err, b.err); err != nil {
				yield(pair{}, err)
				return
			}
			if a.row == nil && b.row == nil || !yield(match(a, b), nil) {
				return
			}
		}
	}
}

// match takes the rows of the lowest remaining key.
func match(a, b *cursor) pair {
	switch order := a.compare(b); {
	case order < 0:
		row := a.take()
		return pair{row, row.blank(), b.row != nil && b.row.ref() == row.ref() && b.row.Part == ""}
	case order > 0:
		row := b.take()
		return pair{row.blank(), row, row.Part == ""}
	default:
		row := b.take()
		return pair{a.take(), row, row.Part == ""}
	}
}

// cursor is a place in a sequence: before row, or at the end if that is nil.
type cursor struct {
	whose string
	pull  func() (Row, error, bool)
	row   *Row
	err   error
}

func open(whose string, rows iter.Seq2[Row, error]) (c *cursor, stop func()) {
	c = &cursor{whose: whose}
	c.pull, stop = iter.Pull2(rows)
	c.take()
	return c, stop
}

// take returns the row and moves to the next.
func (c *cursor) take() (passed Row) {
	if c.row != nil {
		passed = *c.row
	}
	next, err, more := c.pull()
	c.row = nil
	switch {
	case err != nil:
		c.err = fmt.Errorf("read %s rows: %w", c.whose, err)
	case more && next.Compare(&passed) <= 0:
		c.err = fmt.Errorf("read %s rows: %s comes after %s", c.whose, &next, &passed)
	case more:
		c.row = &next
	}
	return passed
}

// compare orders the cursors by their rows. The end comes last.
func (c *cursor) compare(d *cursor) int {
	switch {
	case c.row == nil:
		return 1
	case d.row == nil:
		return -1
	default:
		return c.row.Compare(d.row)
	}
}
