package store

import (
	"context"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

type fieldChange struct {
	name string
	*state.RowChange[crdt.Register]
}

// storedPrefs holds the changes of a transaction's prefs as changes of stored rows.
type storedPrefs struct {
	cells   map[state.Member]*state.RowChange[crdt.Register]
	batch   *bulk.Batch // receives the deletion of the field rows of each record that is packed
	mayPack bool

	fields []prefsRow // reused for each record
}

// toStoredRows returns a copy of the transaction's rows in which the prefs are the stored rows that change. It chooses
// the layout of each changed record.
func (t *prefsTx) toStoredRows(ctx context.Context, conn *pgx.Conn, b *bulk.Batch) (*state.Rows, error) {
	if len(t.rows.Prefs) == 0 && !t.rows.RewritesPrefs || t.rows.Sweep.Class == region.Prefs {
		return t.rows, nil
	}
	for m, cell := range t.rows.Prefs {
		if cell.New.Meta != cell.Old.Meta {
			r := t.record(m.Key)
			if r.changes == nil {
				r.changes = make([]fieldChange, 0, min(len(t.rows.Prefs)/len(t.records), 16))
			}
			r.changes = append(r.changes, fieldChange{m.Name, cell})
		}
	}
	if err := t.readRecords(ctx, conn); err != nil {
		return nil, err
	}
	s := storedPrefs{cells: make(map[state.Member]*state.RowChange[crdt.Register], len(t.records)), batch: b, mayPack: t.store.store.packing.enabled.Load()}
	for key, r := range t.records {
		lifecycle := t.rows.Lifecycles[region.Prefs][key]
		if len(r.changes) > 0 || t.rows.RewritesPrefs && r.packed.Empty() {
			s.addRecord(key, r, lifecycle != nil && len(lifecycle.New.SoftDeletedUpTo) > 0)
		}
	}
	stored := *t.rows
	stored.Prefs = s.cells
	return &stored, nil
}

// addRecord adds the rows of one record. isBeingPurged is true if some of its fields may be soft-deleted.
func (s *storedPrefs) addRecord(key string, r *prefsRecord, isBeingPurged bool) {
	switch {
	case !r.packed.Empty():
		if !s.pack(key, r, maxPackedFields, maxPackedBytes) {
			s.put(key, packedRowName, r.packed, crdt.Register{})
			for _, f := range s.fields {
				s.put(key, f.Name, crdt.Register{}, f.Value)
			}
		}
	case s.mayPack && r.isComplete && !isBeingPurged && len(r.fields)-len(r.changes) <= maxFieldsToPack && s.pack(key, r, maxFieldsToPack, maxBytesToPack):
		if len(r.fields) > 0 {
			s.batch.Add(deleteAllFields, key)
		}
	default:
		for _, c := range r.changes {
			s.cells[state.Member{Key: key, Name: c.name}] = c.RowChange
		}
	}
}

// pack sets s.fields to the fields of r after the transaction. It adds their packed row, unless there are none or they
// exceed a limit.
func (s *storedPrefs) pack(key string, r *prefsRecord, maxFields, maxBytes int) bool {
	s.fields = r.appendChangedFields(s.fields[:0])
	if len(s.fields) == 0 || len(s.fields) > maxFields {
		return false
	}
	packed, ok := packFields(s.fields, maxBytes)
	if ok {
		s.put(key, packedRowName, r.packed, packed)
	}
	return ok
}

func (s *storedPrefs) put(key, name string, before, after crdt.Register) {
	s.cells[state.Member{Key: key, Name: name}] = &state.RowChange[crdt.Register]{Old: before, New: after}
}

// appendChangedFields appends all fields that r has after its changes, sorted by name.
func (r *prefsRecord) appendChangedFields(to []prefsRow) []prefsRow {
	slices.SortFunc(r.changes, func(a, b fieldChange) int { return strings.Compare(a.name, b.name) })
	to, rest := slices.Grow(to, len(r.fields)+len(r.changes)), r.fields
	for _, c := range r.changes {
		at, found := findField(rest, c.name)
		to, rest = append(to, rest[:at]...), rest[at:]
		if found {
			rest = rest[1:]
		}
		if !c.New.Empty() {
			to = append(to, prefsRow{Name: c.name, Value: c.New})
		}
	}
	return append(to, rest...)
}
