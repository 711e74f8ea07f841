package store

import (
	"fmt"
	"iter"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// lifecyclePageSize is the approximate number of tombstone and expiry rows that a snapshot reads at once.
const lifecyclePageSize = 1000

// keyRange is a range of keys that excludes its start and includes its end. An empty end means no upper bound.
type keyRange struct{ exclusiveStart, inclusiveEnd string }

// whereInRange returns a WHERE clause that limits column to the keyRange given as $1 and $2.
func whereInRange(table, column string) string {
	return fmt.Sprintf(" where %[2]s > $1 and %[2]s <= coalesce(nullif($2, ''), (select max(%[2]s) from %[1]s))", table, column)
}

// classRows yields the data rows, tombstones and expiries of one data class, in key order. A connection runs one query
// at a time, so it buffers the tombstones and expiries page by page while it streams the data rows.
func (s *Snapshot) classRows(c dataClassStore) iter.Seq2[state.Row, error] {
	return func(yield func(state.Row, error) bool) {
		for keys := (keyRange{}); ; {
			parts, next, err := s.readLifecyclePage(c.layout().class, keys.inclusiveEnd)
			if err != nil {
				yield(state.Row{}, wrapUnavailable("read the snapshot", err))
				return
			}
			if keys = next; !s.yieldMergedByKey(parts, c.snapshotRows(s, keys), yield) || keys.inclusiveEnd == "" {
				return
			}
		}
	}
}

// yieldMergedByKey yields lifecycleRows and rows, merged in key order. It returns false if the iteration must stop.
func (s *Snapshot) yieldMergedByKey(lifecycleRows []state.Row, rows iter.Seq2[state.Row, error], yield func(state.Row, error) bool) bool {
	for row, err := range rows {
		for ; len(lifecycleRows) > 0 && err == nil && lifecycleRows[0].Key <= row.Key; lifecycleRows = lifecycleRows[1:] {
			if !yield(lifecycleRows[0], nil) {
				return false
			}
		}
		if !yield(row, err) || err != nil {
			return false
		}
	}
	for _, part := range lifecycleRows {
		if !yield(part, nil) {
			return false
		}
	}
	return true
}

// readLifecyclePage returns the next page of tombstone and expiry rows, and the page's key range. A snapshot has no
// soft-deleted rows, so the markers that hide such rows are omitted too.
func (s *Snapshot) readLifecyclePage(class region.Class, after string) (lifecycleRows []state.Row, keys keyRange, err error) {
	keys.exclusiveStart = after
	err = s.tx.QueryRow(s.ctx, "select coalesce((select key from life where class = $1 and key > $2 order by key offset $3 limit 1), '')",
		class.String(), after, lifecyclePageSize).Scan(&keys.inclusiveEnd)
	if err != nil {
		return nil, keys, err
	}
	rows, _ := s.tx.Query(s.ctx, "select "+lifecycleColumns+" from life"+whereInRange("life where class = $3", "key")+" and class = $3 order by key, part", keys.exclusiveStart, keys.inclusiveEnd, class.String())
	err = scanRegisters(rows, func(key, part string, r crdt.Register) error {
		if !s.pinnedPrefixes.IsPinned(class, key) && !strings.HasPrefix(part, state.SoftDeletedRowPrefix) {
			lifecycleRows = append(lifecycleRows, state.Row{Class: class, Key: key, LifecycleRowName: part, Register: r})
		}
		return nil
	})
	return lifecycleRows, keys, err
}
