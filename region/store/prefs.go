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
	left := visible(region.Prefs, "prefs")
	cells := func(r *state.Rows) map[state.Member]*state.Cell[crdt.Register] { return r.Prefs }
	return &table[state.Member, crdt.Register]{
		layout: layout{
			class: region.Prefs, table: "prefs", events: true,
			keys:    "select key from prefs where " + left,
			parts:   "select field, value from prefs where key = wanted and " + left,
			members: "select field from prefs where key = wanted order by field",
			report: "select key, coalesce(jsonb_object_agg(field, " + asJSONB + ") filter (where value is not null), '{}') as value, " +
				writtenAt("max(stamp)") + " as written_at, split_part((array_agg(origin order by stamp desc, origin collate \"C\" desc))[1], '.', 1) as written_in from prefs where " + left + " group by key",
		},
		batcher: batcher[state.Member, crdt.Register]{store: s, cache: rowcache.NewMemberTable(&s.cache, cells, registerValues()), sql: rows + " where key = any($1) order by key, field", scan: scanRegisters},
		cells:   cells, put: putPrefs, row: registerRow,
		some: someMembers("prefs", "field", "key, field, value, stamp, origin, seq, ordinal"),
		all:  rows + within("prefs", "key") + " and " + left + " order by key, field",
		// The digest omits tombstones, because regions garbage-collect them at different times.
		common: "select key, concat_ws('|', stamp, origin, seq, ordinal, octet_length(field), field, value) from prefs where value is not null and " + left,
	}
}

// Prefs reads the fields of an object, sorted by name. ok is false if it does not exist.
func (s *Store) Prefs(ctx context.Context, key string) (fields []region.Field, ok bool, err error) {
	err = s.readMembers(ctx, region.Ref{Class: region.Prefs, Key: key}, func(life *state.Life) error {
		fields, ok = fields[:0], false
		return s.classes.prefs.each(ctx, key, func(name string, r crdt.Register) {
			if life.HidesField(r) {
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
	intoPrefs    = into("prefs", "key text, field text, value text, "+version, "on conflict (key, field) do update set value = excluded.value, "+setVersion)
	withoutPrefs = without("prefs", "key text, field text")
)

func putPrefs(b *pgx.Batch, cells map[state.Member]*state.Cell[crdt.Register]) {
	var c, gone registers
	for m, cell := range cells {
		if cell.New.Empty() {
			gone.add(m.Key, m.Name, cell)
		} else {
			c.add(m.Key, m.Name, cell)
		}
	}
	if len(gone.keys) > 0 {
		b.Queue(withoutPrefs, gone.keys, gone.fields)
	}
	if len(c.keys) > 0 {
		intoPrefs.insert(b, c.keys, c.fields, c.values, c.stamps, c.origins, c.seqs, c.ordinals)
	}
}
