package snapshot

import (
	"encoding/binary"
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// maxTextRunsPerRow is the number of text runs sent in one row. Texts are split because a text can be larger than a frame.
const maxTextRunsPerRow = 100

func isText(row state.Row) bool { return row.Class == region.Text && row.LifecycleRowName == "" }

// splitText yields a text as rows of at most maxTextRunsPerRow runs. It yields any other row unchanged.
func splitText(row state.Row) iter.Seq[state.Row] {
	return func(yield func(state.Row) bool) {
		if !isText(row) {
			yield(row)
			return
		}
		for runs := range slices.Chunk(row.Runs, maxTextRunsPerRow) {
			if !yield(state.Row{Class: row.Class, Key: row.Key, Runs: runs}) {
				return
			}
		}
	}
}

// reassembleTexts joins the rows that splitText produced into one row per text.
func reassembleTexts(rows iter.Seq2[state.Row, error]) iter.Seq2[state.Row, error] {
	return func(yield func(state.Row, error) bool) {
		var text state.Row
		for row, err := range rows {
			switch {
			case err != nil:
				yield(row, err)
				return
			case text.Key != "" && isText(row) && row.Key == text.Key:
				text.Runs = append(text.Runs, row.Runs...)
				continue
			case text.Key != "" && !yield(text, nil):
				return
			}
			if text = (state.Row{}); isText(row) {
				text = row
			} else if !yield(row, nil) {
				return
			}
		}
		if text.Key != "" {
			yield(text, nil)
		}
	}
}

// validateTexts stops with an error at the first invalid text. The region would otherwise store the text, and then fail
// on every read of it.
func validateTexts(rows iter.Seq2[state.Row, error]) iter.Seq2[state.Row, error] {
	return func(yield func(state.Row, error) bool) {
		for row, err := range rows {
			if err == nil && !text.Valid(row.Runs) {
				row, err = state.Row{}, fmt.Errorf("%w: the runs of the text %q do not fit together", ErrDamaged, row.Key)
			}
			if !yield(row, err) || err != nil {
				return
			}
		}
	}
}

func (e *rowEncoder) appendTextRuns(runs []text.Run) {
	e.appendUint(uint64(len(runs)))
	for i := range runs {
		r := &runs[i]
		e.appendCharID(r.ID)
		e.body = binary.AppendVarint(e.body, r.Place)
		e.appendString(r.Text)
		e.appendUint(r.Seq)
		e.appendVector(r.Removed)
		e.appendCharID(r.After)
		e.appendVector(r.Seen)
	}
}

// appendCharID encodes a character ID as its number and its origin. The ID for the start of a text has the number 0 and
// no origin.
func (e *rowEncoder) appendCharID(id text.ID) {
	e.appendUint(id.N)
	if id.N > 0 {
		e.appendOrigin(id.Origin)
	}
}

// appendVector encodes a version vector, preserving the difference between nil and empty.
func (e *rowEncoder) appendVector(v crdt.Vector) {
	if v == nil {
		e.body = append(e.body, 0)
		return
	}
	v = maps.Clone(v)
	maps.DeleteFunc(v, func(o crdt.Origin, seq uint64) bool { _, known := e.originIndex[o]; return seq == 0 || !known }) // omit permanently lost logs, which the snapshot header does not list
	e.body = append(e.body, 1)
	e.appendUint(uint64(len(v)))
	for o, seq := range v {
		e.appendOrigin(o)
		e.appendUint(seq)
	}
}

func (d *rowDecoder) readTextRuns() []text.Run {
	runs := make([]text.Run, d.Count(7))
	for i := range runs {
		runs[i] = text.Run{
			ID: d.readCharID(), Place: d.Int(), Text: d.Text(), Seq: d.Uint(), Removed: d.readVector(), After: d.readCharID(), Seen: d.readVector(),
		}
	}
	d.Expect(len(runs) > 0)
	return runs
}

func (d *rowDecoder) readCharID() (id text.ID) {
	if id.N = d.Uint(); id.N > 0 {
		id.Origin = d.OriginIn(d.originTable)
	}
	return id
}

func (d *rowDecoder) readVector() crdt.Vector {
	if !d.Bool() {
		return nil
	}
	n := d.Count(2)
	v := make(crdt.Vector, n)
	for range n {
		v[d.OriginIn(d.originTable)] = d.Uint()
	}
	d.Expect(len(v) == n)
	return v
}
