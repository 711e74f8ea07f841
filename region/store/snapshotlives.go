package store

import (
	"fmt"
	"iter"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// lifePage is about how many parts of lives a snapshot reads at once.
const lifePage = 1000

// span is the keys after one, up to and including another; to the end if that is "".
type span struct{ after, last string }

// within selects the keys of a span, in a column of a table.
func within(table, column string) string {
	return fmt.Sprintf(" where %[2]s > $1 and %[2]s <= coalesce(nullif($2, ''), (select max(%[2]s) from %[1]s))", table, column)
}

// classRows yields the rows of a class, and among them the parts of its lives. A connection has one query at a time, so it
// reads a page of these, and then the rows of the keys that the page spans.
func (s *Snapshot) classRows(c class) iter.Seq2[state.Row, error] {
	return func(yield func(state.Row, error) bool) {
		for keys := (span{}); ; {
			parts, next, err := s.parts(c.about().class, keys.last)
			if err != nil {
				yield(state.Row{}, unavailable("read the snapshot", err))
				return
			}
			if keys = next; !s.interleave(parts, c.snapshot(s, keys), yield) || keys.last == "" {
				return
			}
		}
	}
}

// interleave yields parts and rows in order, and reports whether more are wanted.
func (s *Snapshot) interleave(parts []state.Row, rows iter.Seq2[state.Row, error], yield func(state.Row, error) bool) bool {
	for row, err := range rows {
		for ; len(parts) > 0 && err == nil && parts[0].Key <= row.Key; parts = parts[1:] {
			if !yield(parts[0], nil) {
				return false
			}
		}
		if !yield(row, err) || err != nil {
			return false
		}
	}
	for _, part := range parts {
		if !yield(part, nil) {
			return false
		}
	}
	return true
}

// parts reads all parts of the lives of the next keys, and the span of these. It leaves out what is cleared, as the rows of tags do.
func (s *Snapshot) parts(class region.Class, after string) (parts []state.Row, keys span, err error) {
	keys.after = after
	err = s.tx.QueryRow(s.ctx, "select coalesce((select key from life where class = $1 and key > $2 order by key offset $3 limit 1), '')",
		class.String(), after, lifePage).Scan(&keys.last)
	if err != nil {
		return nil, keys, err
	}
	rows, _ := s.tx.Query(s.ctx, "select "+partColumns+" from life"+within("life where class = $3", "key")+" and class = $3 order by key, part", keys.after, keys.last, class.String())
	err = scanRegisters(rows, func(key, part string, r crdt.Register) error {
		if !s.pins.Keep(class, key) && !strings.HasPrefix(part, state.ClearedPart) {
			parts = append(parts, state.Row{Class: class, Key: key, Part: part, Register: r})
		}
		return nil
	})
	return parts, keys, err
}
