package store

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// Erasure is the stored progress of one request to permanently erase data: a row of the table "erasure".
type Erasure struct {
	ID             string
	StageStartedAt time.Time // when the erasure entered its current stage, by the database's clock
	*region.Erasure
}

const selectErasures = "select id, since, state from erasure"

func scanErasure(row pgx.CollectableRow) (e Erasure, err error) {
	var text string
	if err := row.Scan(&e.ID, &e.StageStartedAt, &text); err != nil {
		return e, err
	}
	if e.Erasure, err = region.ParseErasure(text); err != nil {
		return e, fmt.Errorf("erasure %s: %w", e.ID, err)
	}
	return e, nil
}

// Erasure reads the erasure with the given ID. The embedded region.Erasure is nil if the ID is unknown.
func (s *Store) Erasure(ctx context.Context, id string) (Erasure, error) {
	rows, _ := s.pool.Query(ctx, selectErasures+" where id = $1", id)
	e, err := pgx.CollectOneRow(rows, scanErasure)
	if errors.Is(err, pgx.ErrNoRows) {
		return Erasure{ID: id}, nil
	}
	return e, wrapUnavailable("read an erasure", err)
}

// Erasures returns up to limit erasures in the given stage, oldest first. after is the last erasure of the previous
// page. Finished erasures (region.StageErased) cannot be listed.
func (s *Store) Erasures(ctx context.Context, stage region.ErasureStage, after Erasure, limit int) ([]Erasure, error) {
	rows, _ := s.pool.Query(ctx, selectErasures+" where stage < 3 and stage = $1 and (since, id) > ($2, $3) order by since, id limit $4",
		int16(stage), after.StageStartedAt, after.ID, limit)
	page, err := pgx.CollectRows(rows, scanErasure)
	return page, wrapUnavailable("read erasures", err)
}

func queueReadErasures(b *pgx.Batch, cells map[string]*state.RowChange[*region.Erasure]) {
	if len(cells) == 0 {
		return
	}
	b.Queue(selectErasures+" where id = any($1)", slices.Collect(maps.Keys(cells))).Query(func(rows pgx.Rows) error {
		found, err := pgx.CollectRows(rows, scanErasure)
		for _, e := range found {
			cells[e.ID].Old, cells[e.ID].New = e.Erasure, e.Erasure
		}
		return err
	})
}

var upsertErasures = bulk.UpsertWith("erasure", "id text", "stage bigint, state text", `stage = excluded.stage, state = excluded.state,
	since = case when erasure.stage = excluded.stage then erasure.since else clock_timestamp() end`)

func putErasures(b *bulk.Batch, cells map[string]*state.RowChange[*region.Erasure]) {
	for id, cell := range cells {
		if cell.New != cell.Old {
			b.Add(upsertErasures, id, int64(cell.New.Stage), cell.New.String())
		}
	}
}

// erasureRows yields one row per erasure. These rows come last in a snapshot.
func (s *Snapshot) erasureRows() iter.Seq2[state.Row, error] {
	scan := func(rows pgx.Rows, visit func(key, name string, e *region.Erasure) error) error {
		defer rows.Close()
		for rows.Next() {
			e, err := scanErasure(rows)
			if err == nil {
				err = visit(e.ID, "", e.WithoutPinnedKeys(s.pinnedPrefixes))
			}
			if err != nil {
				return err
			}
		}
		return rows.Err()
	}
	return snapshotRows(s, region.Erasures, keyRange{}, selectErasures+whereInRange("erasure", "id")+" order by id", scan,
		func(e *region.Erasure) state.Row { return state.Row{Erasure: e} })
}
