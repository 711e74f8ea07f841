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
	cells := func(r *state.Rows) map[string]*state.Cell[crdt.Register] { return r.Profile }
	return &table[string, crdt.Register]{
		layout: layout{
			class: region.Profile, table: "profile", events: true,
			keys:   "select key from profile",
			parts:  "select '', value from profile where key = wanted",
			report: "select key, " + asJSONB + " as value, " + writtenAt("stamp") + " as written_at, split_part(origin, '.', 1) as written_in from profile",
		},
		batcher: batcher[string, crdt.Register]{store: s, cache: rowcache.NewKeyTable(&s.cache, cells, registerValues()), sql: rows + " where key = any($1)", scan: scanRegisters},
		cells:   cells, put: putRegisters("profile", "key", "value"), row: registerRow,
		all:    rows + within("profile", "key") + " order by key",
		common: "select key, concat_ws('|', stamp, origin, seq, ordinal, value) from profile",
	}
}

// Profile returns the value of the profile under key. ok is false if there is none.
func (s *Store) Profile(ctx context.Context, key string) (value string, ok bool, err error) {
	err = s.classes.profile.each(ctx, key, func(_ string, r crdt.Register) {
		value, ok = r.Value, true
	})
	return value, ok, err
}
