package store

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// whereHandleReleased is the SQL condition for the tombstones of handles (unique names): rows that are neither claimed nor
// reserved.
const whereHandleReleased = "claimant is null and reserved is null"

// whereHandleClaimed does not imply the condition of the index handle_claims. While the table is small, Postgres might
// otherwise plan to find each name by a scan of that whole index.
const whereHandleClaimed = "num_nulls(claimant) = 0"

// selectHandles selects unique names as last-writer-wins registers, whose value is an encoded region.HandleState.
const selectHandles = "select name, '', nullif(concat(claimant, chr(9) || reserved), ''), stamp, origin, seq, ordinal from handle"

// handleStore stores handles (unique names). It has no cache: each database access also confirms that this process
// still holds the region's lock (I10).
type handleStore struct {
	*classTable[string, crdt.Register]
}

func newHandleStore(s *Store) handleStore {
	return handleStore{&classTable[string, crdt.Register]{
		tableLayout: tableLayout{
			class: region.Handle, table: "handle", keyColumn: "name", rowsCountAsSurvivingWrites: true,
			selectKeysSQL:          "select name as key from handle where " + whereHandleClaimed,
			selectRecordContentSQL: "select '', claimant from handle where name = wanted and " + whereHandleClaimed,
			selectForReportViewSQL: "select name as key, claimant as value from handle where claimant is not null",
		},
		readBatcher:      readBatcher[string, crdt.Register]{store: s, selectByKeysSQL: selectHandles + " where name = any($1)", scan: scanRegisters},
		rowChangesOf:     func(r *state.Rows) map[string]*state.RowChange[crdt.Register] { return r.Handle },
		queueChangedRows: putHandles, toSnapshotRow: rowFromRegister,
		selectKeyRangeSQL: selectHandles + whereInRange("handle", "name") + " order by name",
		selectDigestRowsSQL: "select name, concat_ws('|', stamp, origin, seq, ordinal, claimant is null, claimant, reserved) from handle " +
			fmt.Sprintf("where not (%s) or (%s) < %d", whereHandleReleased, appliedFormatSQL(), format.Erasure), // Omit tombstones once they can be purged, because regions purge them at different times.
	}}
}

func (h handleStore) queueReads(b *pgx.Batch, rows *state.Rows) {
	cells := rows.Handle
	if len(cells) == 0 {
		return
	}
	b.Queue(h.selectByKeysSQL, slices.Collect(maps.Keys(cells))).Query(func(rows pgx.Rows) error {
		return scanRegisters(rows, func(name, _ string, r crdt.Register) error {
			*cells[name] = state.RowChange[crdt.Register]{Old: r, New: r}
			return nil
		})
	})
}

var (
	upsertHandles = bulk.Upsert("handle", "name text", "claimant text, reserved text, "+versionColumns)
	deleteHandles = bulk.Delete("handle", "name text")
)

func putHandles(b *bulk.Batch, cells map[string]*state.RowChange[crdt.Register]) {
	for name, cell := range cells {
		switch r := cell.New; {
		case r.Meta == cell.Old.Meta:
		case r.Empty():
			b.Add(deleteHandles, name)
		default:
			held := region.ParseHandleState(r)
			b.Put(upsertHandles, cell.Old.Empty(), name, bulk.NullIfEmpty(held.Claimant), bulk.NullIfEmpty(string(held.ReservedFor)), int64(r.Stamp), r.Origin.String(), r.Seq, r.Ordinal)
		}
	}
}

// Handle reads who holds or has reserved a handle (unique name). It returns the zero value if the handle has no row.
func (s *Store) Handle(ctx context.Context, name string) (held region.HandleState, err error) {
	err = s.classes.handle.forEachRow(ctx, name, func(_ string, r crdt.Register) { held = region.ParseHandleState(r) })
	return held, err
}

// Reservations lists up to limit handles (unique names) that are reserved by unfinished atomic batches, oldest batch
// first.
func (s *Store) Reservations(ctx context.Context, limit int) (found []region.Reservation, err error) {
	rows, _ := s.pool.Query(ctx, selectHandles+" where reserved is not null order by reserved, name limit $1", limit)
	err = scanRegisters(rows, func(name, _ string, r crdt.Register) error {
		found = append(found, *region.ParseHandleState(r).Reservation(name))
		return nil
	})
	return found, wrapUnavailable("list reserved handles", err)
}

// ReleasedHandles returns up to limit tombstones of released handles (unique names), in name order, starting after the
// given name.
func (s *Store) ReleasedHandles(ctx context.Context, after string, limit int) (page []LifecycleRow, err error) {
	rows, _ := s.pool.Query(ctx, selectHandles+" where "+whereHandleReleased+" and name > $1 order by name limit $2", after, limit)
	err = scanRegisters(rows, func(name, _ string, r crdt.Register) error {
		page = append(page, LifecycleRow{Ref: region.Ref{Class: region.Handle, Key: name}, Register: r})
		return nil
	})
	return page, wrapUnavailable("list released handles", err)
}
