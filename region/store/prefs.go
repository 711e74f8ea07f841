package store

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

func newPrefs(s *Store) *table[state.Member, crdt.Register] {
	const rows = "select key, field, value, stamp, origin, seq, ordinal from prefs"
	left := whereVisible(region.Prefs, "prefs")
	cells := func(r *state.Rows) map[state.Member]*state.RowChange[crdt.Register] { return r.Prefs }
	return &table[state.Member, crdt.Register]{
		tableLayout: tableLayout{
			class: region.Prefs, table: "prefs", rowsAreEvents: true,
			selectKeys:    "select key from prefs where " + left,
			selectParts:   "select field, value from prefs where key = wanted and " + left,
			selectMembers: "select field from prefs where key = wanted order by field",
			selectReport: "select key, coalesce(jsonb_object_agg(field, " + valueAsJSONB + ") filter (where value is not null), '{}') as value, " +
				stampTimeSQL("max(stamp)") + " as written_at, split_part((array_agg(origin order by stamp desc, origin collate \"C\" desc))[1], '.', 1) as written_in from prefs where " + left + " group by key",
		},
		readBatcher: readBatcher[state.Member, crdt.Register]{store: s, cache: rowcache.NewMemberTable(&s.cache, cells, registerValues()), selectByKeys: rows + " where key = any($1) order by key, field", scan: scanRegisters},
		cells:       cells, put: putPrefs, toRow: registerRow,
		selectPartial: selectMembersSQL("prefs", "field", "key, field, value, stamp, origin, seq, ordinal"),
		selectRange:   rows + whereInRange("prefs", "key") + " and " + left + " order by key, field",
		// The digest omits tombstones, because regions garbage-collect them at different times.
		selectDigest: "select key, concat_ws('|', stamp, origin, seq, ordinal, octet_length(field), field, value) from prefs where value is not null and " + left,
	}
}

// Prefs reads the fields of the prefs (map) record under key, sorted by name. ok is false if the record does not exist.
func (s *Store) Prefs(ctx context.Context, key string) (fields []region.Field, ok bool, err error) {
	err = s.readWithLifecycle(ctx, region.Ref{Class: region.Prefs, Key: key}, func(lifecycle *state.Lifecycle) error {
		fields, ok = fields[:0], false
		return s.classes.prefs.forEachRow(ctx, key, func(name string, r crdt.Register) {
			if lifecycle.IsFieldSoftDeleted(r) {
				return
			}
			ok = true
			if !r.Null {
				fields = append(fields, region.Field{Name: name, Value: r.Value})
			}
		})
	})
	return fields, ok, err
}

var (
	upsertPrefs = newInsert("prefs", "key text, field text, value text, "+versionColumns, "on conflict (key, field) do update set value = excluded.value, "+setVersionColumns)
	deletePrefs = deleteSQL("prefs", "key text, field text")
)

func putPrefs(b *pgx.Batch, cells map[state.Member]*state.RowChange[crdt.Register]) {
	var c, gone registerRows
	for m, cell := range cells {
		if cell.New.Empty() {
			gone.addIfChanged(m.Key, m.Name, cell)
		} else {
			c.addIfChanged(m.Key, m.Name, cell)
		}
	}
	if len(gone.keys) > 0 {
		b.Queue(deletePrefs, gone.keys, gone.fields)
	}
	if len(c.keys) > 0 {
		upsertPrefs.queue(b, c.keys, c.fields, c.values, c.stamps, c.origins, c.seqs, c.ordinals)
	}
}
