package store

import (
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// handles are not cached: who reads or decides one learns so whether this process still has the region's lock (I10).
type handles struct{ *table[string, crdt.Register] }

func newHandles(s *Store) handles {
	const rows = "select name, '', claimant, stamp, origin, seq, ordinal from handle"
	return handles{&table[string, crdt.Register]{
		layout: layout{
			class: region.Handle, table: "handle", events: true,
			keys:  "select name as key from handle where claimant is not null",
			parts: "select '', claimant from handle where name = wanted and claimant is not null",
		},
		batcher: batcher[string, crdt.Register]{store: s, sql: rows + " where name = any($1)", scan: scanRegisters},
		cells:   func(r *state.Rows) map[string]*state.Cell[crdt.Register] { return r.Handle },
		put:     putRegisters("handle", "name", "claimant"), row: registerRow,
		all:    rows + within("handle", "name") + " order by name",
		common: "select name, concat_ws('|', stamp, origin, seq, ordinal, claimant is null, claimant) from handle",
	}}
}

func (h handles) fill(b *pgx.Batch, rows *state.Rows) {
	cells := rows.Handle
	if len(cells) == 0 {
		return
	}
	b.Queue(h.sql, slices.Collect(maps.Keys(cells))).Query(func(rows pgx.Rows) error {
		return scanRegisters(rows, func(name, _ string, r crdt.Register) error {
			*cells[name] = state.Cell[crdt.Register]{Was: r, Now: r}
			return nil
		})
	})
}

// Handle reads who holds a handle, "" if it was released, and the entry that decided it. ok is false if it
// was never claimed.
func (s *Store) Handle(ctx context.Context, name string) (claimant string, at region.Position, ok bool, err error) {
	err = s.classes.handle.each(ctx, name, func(_ string, r crdt.Register) {
		claimant, at, ok = r.Value, region.Position{Origin: r.Origin, Seq: r.Seq}, true
	})
	return claimant, at, ok, err
}
