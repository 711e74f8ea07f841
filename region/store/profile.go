package store

import (
	"context"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

func newProfiles(s *Store) *table[string, crdt.Register] {
	const rows = "select key, '', value, stamp, origin, seq, ordinal from profile"
	cells := func(r *state.Rows) map[string]*state.RowChange[crdt.Register] { return r.Profile }
	return &table[string, crdt.Register]{
		tableLayout: tableLayout{
			class: region.Profile, table: "profile", rowsAreEvents: true,
			selectKeys:   "select key from profile",
			selectParts:  "select '', value from profile where key = wanted",
			selectReport: "select key, " + valueAsJSONB + " as value, " + stampTimeSQL("stamp") + " as written_at, split_part(origin, '.', 1) as written_in from profile",
		},
		readBatcher: readBatcher[string, crdt.Register]{store: s, cache: rowcache.NewKeyTable(&s.cache, cells, registerValues()), selectByKeys: rows + " where key = any($1)", scan: scanRegisters},
		cells:       cells, put: putRegisters("profile", "key", "value"), toRow: registerRow,
		selectRange:  rows + whereInRange("profile", "key") + " order by key",
		selectDigest: "select key, concat_ws('|', stamp, origin, seq, ordinal, value) from profile",
	}
}

// Profile returns the value of the profile under key. ok is false if there is none.
func (s *Store) Profile(ctx context.Context, key string) (value string, ok bool, err error) {
	err = s.classes.profile.forEachRow(ctx, key, func(_ string, r crdt.Register) {
		value, ok = r.Value, true
	})
	return value, ok, err
}
