package store

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// addReservedColumn adds the column that names the atomic batch for which a handle is reserved. It leaves the schema
// version unchanged; the first reservation raises the version.
const reservedColumn = `do $$ begin if to_regclass('handle_reserved') is null then
alter table handle add column reserved text collate "C";
create index handle_reserved on handle (reserved) where reserved is not null;
end if; end $$`

// whereReleased is the SQL condition for the tombstones of released handles.
const released = "claimant is null and reserved is null"

// selectHandles selects handles in the form that scanRegisters expects. The value column encodes a region.HandleState.
const handleRows = "select name, '', nullif(concat(claimant, chr(9) || reserved), ''), stamp, origin, seq, ordinal from handle"

// handleStore is the classStore for handles. Handles are never cached, so that every read or claim reaches the database
// and thereby checks that this process still holds the region's lock (I10).
type handles struct{ *table[string, crdt.Register] }

func newHandles(s *Store) handles {
	return handles{&table[string, crdt.Register]{
		layout: layout{
			class: region.Handle, table: "handle", key: "name", create: reservedColumn, events: true,
			keys:   "select name as key from handle where claimant is not null",
			parts:  "select '', claimant from handle where name = wanted and claimant is not null",
			report: "select name as key, claimant as value from handle where claimant is not null",
		},
		batcher: batcher[string, crdt.Register]{store: s, sql: handleRows + " where name = any($1)", scan: scanRegisters},
		cells:   func(r *state.Rows) map[string]*state.Cell[crdt.Register] { return r.Handle },
		put:     putHandles, row: registerRow,
		all: handleRows + within("handle", "name") + " order by name",
		common: "select name, concat_ws('|', stamp, origin, seq, ordinal, claimant is null, claimant, reserved) from handle " +
			fmt.Sprintf("where not (%s) or (%s) < %d", released, appliedFormat(), format.Erasure), // From that format on, regions purge released handles independently.
	}}
}

func (h handles) fill(b *pgx.Batch, rows *state.Rows) {
	cells := rows.Handle
	if len(cells) == 0 {
		return
	}
	b.Queue(h.sql, slices.Collect(maps.Keys(cells))).Query(func(rows pgx.Rows) error {
		return scanRegisters(rows, func(name, _ string, r crdt.Register) error {
			*cells[name] = state.Cell[crdt.Register]{Old: r, New: r}
			return nil
		})
	})
}

var intoHandle = into("handle", "name text, claimant text, reserved text, "+version,
	"on conflict (name) do update set claimant = excluded.claimant, reserved = excluded.reserved, "+setVersion)

func putHandles(b *pgx.Batch, cells map[string]*state.Cell[crdt.Register]) {
	var (
		c, gone             registers
		claimants, reserved []*string
	)
	for name, cell := range cells {
		switch held := region.ParseHandleState(cell.New); {
		case cell.New.Empty():
			gone.add(name, "", cell)
		case cell.New.Meta != cell.Old.Meta:
			c.add(name, "", cell)
			claimants, reserved = append(claimants, nullIfEmpty(held.Claimant)), append(reserved, nullIfEmpty(string(held.ReservedFor)))
		}
	}
	if len(gone.keys) > 0 {
		b.Queue(without("handle", "name text"), gone.keys)
	}
	if len(c.keys) > 0 {
		intoHandle.insert(b, c.keys, claimants, reserved, c.stamps, c.origins, c.seqs, c.ordinals)
	}
}

func nullIfEmpty(s string) *string { return nullable(crdt.Register{Value: s, Null: s == ""}) }

// Handle reads the claimant and reservation of a handle. It returns the zero value if the handle has no row.
func (s *Store) Handle(ctx context.Context, name string) (held region.HandleState, err error) {
	err = s.classes.handle.each(ctx, name, func(_ string, r crdt.Register) { held = region.ParseHandleState(r) })
	return held, err
}

// Reservations lists up to limit handles that are reserved, those of the oldest batches first.
func (s *Store) Reservations(ctx context.Context, limit int) (found []region.Reservation, err error) {
	rows, _ := s.pool.Query(ctx, handleRows+" where reserved is not null order by reserved, name limit $1", limit)
	err = scanRegisters(rows, func(name, _ string, r crdt.Register) error {
		found = append(found, *region.ParseHandleState(r).Reservation(name))
		return nil
	})
	return found, unavailable("list reserved handles", err)
}

// ReleasedHandles returns up to limit tombstones of released handles whose names sort after the given name.
func (s *Store) Released(ctx context.Context, after string, limit int) (page []Part, err error) {
	rows, _ := s.pool.Query(ctx, handleRows+" where "+released+" and name > $1 order by name limit $2", after, limit)
	err = scanRegisters(rows, func(name, _ string, r crdt.Register) error {
		page = append(page, Part{Ref: region.Ref{Class: region.Handle, Key: name}, Register: r})
		return nil
	})
	return page, unavailable("list released handles", err)
}
