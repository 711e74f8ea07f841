package store

import (
	"context"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

func newPrefsTable(s *Store) *classTable[state.Member, crdt.Register] {
	const rows = "select key, field, value, stamp, origin, seq, ordinal from prefs"
	left := whereNotDeleted(region.Prefs, "prefs")
	cells := func(r *state.Rows) map[state.Member]*state.RowChange[crdt.Register] { return r.Prefs }
	return &classTable[state.Member, crdt.Register]{
		tableLayout: tableLayout{
			class: region.Prefs, table: "prefs", rowsCountAsSurvivingWrites: true, hasETag: true,
			selectKeysSQL:          "select key from prefs where " + left,
			selectRecordContentSQL: "select field, value, stamp, origin, ordinal from prefs where key = wanted and " + left,
			selectMemberNamesSQL:   "select field from prefs where key = wanted order by field",
			selectForReportViewSQL: "select key, coalesce(jsonb_object_agg(field, " + valueAsJSONB + ") filter (where value is not null), '{}') as value, " +
				stampToTimestampSQL("max(stamp)") + " as written_at, split_part((array_agg(origin order by stamp desc, origin collate \"C\" desc))[1], '.', 1) as written_in from prefs where " + left + " group by key",
		},
		readBatcher:  readBatcher[state.Member, crdt.Register]{store: s, cache: rowcache.NewMemberTable(&s.cache, cells, cacheOpsForRegisters()), selectByKeysSQL: rows + " where key = any($1) order by key, field", scan: scanRegisters},
		rowChangesOf: cells, queueChangedRows: putPrefs, toSnapshotRow: rowFromRegister,
		selectTagsOrFieldsSQL: selectMembersSQL("prefs", "field", "key, field, value, stamp, origin, seq, ordinal"),
		selectKeyRangeSQL:     rows + whereInRange("prefs", "key") + " and " + left + " order by key, field",
		// The digest omits tombstones, because regions garbage-collect them at different times.
		selectDigestRowsSQL: "select key, concat_ws('|', stamp, origin, seq, ordinal, octet_length(field), field, value) from prefs where value is not null and " + left,
	}
}

// Prefs reads the fields of the prefs (map) record under key, sorted by name, and its ETag. ok is false if
// the record does not exist.
func (s *Store) Prefs(ctx context.Context, key string) (fields []region.Field, etag region.ETag, ok bool, err error) {
	err = s.readWithLifecycle(ctx, region.Ref{Class: region.Prefs, Key: key}, func(lifecycle *state.Lifecycle) error {
		fields, etag = fields[:0], 0
		return s.classes.prefs.forEachRow(ctx, key, func(name string, r crdt.Register) {
			if lifecycle.IsFieldSoftDeleted(r) {
				return
			}
			etag = etag.With(name, r)
			if !r.Null {
				fields = append(fields, region.Field{Name: name, Value: r.Value})
			}
		})
	})
	return fields, etag, etag != 0, err
}

var (
	upsertPrefs = bulk.Upsert("prefs", "key text, field text", "value text, "+versionColumns)
	deletePrefs = bulk.Delete("prefs", "key text, field text")
)

func putPrefs(b *bulk.Batch, cells map[state.Member]*state.RowChange[crdt.Register]) {
	for m, cell := range cells {
		switch r := cell.New; {
		case r.Meta == cell.Old.Meta:
		case r.Empty():
			b.Add(deletePrefs, m.Key, m.Name)
		default:
			b.Put(upsertPrefs, cell.Old.Empty(), m.Key, m.Name, valueOrNull(r), int64(r.Stamp), r.Origin.String(), r.Seq, r.Ordinal)
		}
	}
}
