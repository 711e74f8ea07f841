package store

import (
	"context"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

func newProfileTable(s *Store) *classTable[string, crdt.Register] {
	const rows = "select key, '', value, stamp, origin, seq, ordinal from profile"
	cells := func(r *state.Rows) map[string]*state.RowChange[crdt.Register] { return r.Profile }
	return &classTable[string, crdt.Register]{
		tableLayout: tableLayout{
			class: region.Profile, table: "profile", rowsCountAsSurvivingWrites: true, hasETag: true,
			selectKeysSQL:          "select key from profile",
			selectRecordContentSQL: "select '', value, stamp, origin, ordinal from profile where key = wanted",
			selectForReportViewSQL: "select key, " + valueAsJSONB + " as value, " + stampToTimestampSQL("stamp") + " as written_at, split_part(origin, '.', 1) as written_in from profile",
		},
		readBatcher:  readBatcher[string, crdt.Register]{store: s, cache: rowcache.NewKeyTable(&s.cache, cells, cacheOpsForRegisters()), selectByKeysSQL: rows + " where key = any($1)", scan: scanRegisters},
		rowChangesOf: cells, queueChangedRows: putProfiles, toSnapshotRow: rowFromRegister,
		selectKeyRangeSQL:   rows + whereInRange("profile", "key") + " order by key",
		selectDigestRowsSQL: "select key, concat_ws('|', stamp, origin, seq, ordinal, value) from profile",
	}
}

// Profile returns the value and ETag of the profile under key. ok is false if there is none.
func (s *Store) Profile(ctx context.Context, key string) (value string, etag region.ETag, ok bool, err error) {
	err = s.classes.profile.forEachRow(ctx, key, func(_ string, r crdt.Register) {
		value, etag, ok = r.Value, etag.With("", r), true
	})
	return value, etag, ok, err
}

var (
	upsertProfiles = bulk.Upsert("profile", "key text", "value text, "+versionColumns)
	deleteProfiles = bulk.Delete("profile", "key text")
)

func putProfiles(b *bulk.Batch, cells map[string]*state.RowChange[crdt.Register]) {
	for key, cell := range cells {
		switch r := cell.New; {
		case r.Meta == cell.Old.Meta:
		case r.Empty():
			b.Add(deleteProfiles, key)
		default:
			b.Put(upsertProfiles, cell.Old.Empty(), key, valueOrNull(r), int64(r.Stamp), r.Origin.String(), r.Seq, r.Ordinal)
		}
	}
}
