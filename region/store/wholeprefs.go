package store

import (
	"context"
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// maxWholePrefsRows limits the fields that one query reads in order to compute ETags.
const maxWholePrefsRows = 50_000

// selectWholePrefs reads up to $2[i] fields of each record $1[i], with the first $3[i] bytes of values, and $4 rows in all.
//
// Of the removed fields it returns one in $5. These show that the record exists, and make the limits bound the scan. If
// some may be soft-deleted, and so show nothing, it returns all.
const selectWholePrefs = `select wanted, f.* from unnest($1::text[], $2::bigint[], $3::bigint[]) asked(wanted, most, bytes) cross join lateral (
	select field, case when value is null or bytes_so_far <= bytes then value else '' end, stamp, origin, seq, ordinal from (
		select *, sum(octet_length(value)) over so_far as bytes_so_far, count(*) filter (where value is null) over so_far as removed_so_far
		from prefs_field where key = wanted window so_far as (order by field rows unbounded preceding) order by field) stored
	where value is not null or removed_so_far % $5 = 1 or exists (select from life where class = 'prefs' and life.key = wanted and ` + whereSoftDeleteMarker + ` offset 0)
	limit most) f limit $4`

// loadWholePrefs loads the prefs records whose ETags a transaction needs. Loading the read set has usually read them.
func (w *Session) loadWholePrefs(ctx context.Context, records map[string]state.WholePrefs) error {
	var conditional, others []string
	for key, whole := range records {
		if whole.Loaded || whole.TooWide {
			continue
		}
		switch r := w.prefs.records[key]; {
		case r.isComplete:
			whole.Fields, whole.Loaded = r.fields, true
			records[key] = whole
		case whole.ForIfMatch:
			conditional = append(conditional, key)
		case !r.isTooLargeToCache:
			others = append(others, key)
		}
	}
	if len(conditional)+len(others) == 0 {
		return nil
	}
	return w.queryWholePrefs(ctx, slices.Concat(conditional, others), records)
}

// queryWholePrefs reads the records with the given keys, in that order, until it reaches maxWholePrefsRows.
func (w *Session) queryWholePrefs(ctx context.Context, keys []string, records map[string]state.WholePrefs) error {
	limits, valueBytes := make([]int, len(keys)), make([]int, len(keys))
	for i, key := range keys {
		if limits[i] = 2*records[key].MaxFields() + 1; records[key].ForIfMatch {
			valueBytes[i] = region.MaxConditionValueBytes
		}
	}
	rows, _ := w.conn.Query(ctx, selectWholePrefs, keys, limits, valueBytes, maxWholePrefsRows, state.RemovedFieldsPerSample)
	found, err := collectByKey(rows, scanRegisters)
	total := 0
	for _, key := range keys {
		if total += len(found[key]); err != nil || total >= maxWholePrefsRows {
			break
		}
		records[key] = records[key].WithFields(found[key])
	}
	return wrapUnavailable("read the fields of prefs", err)
}
