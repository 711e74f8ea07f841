package store

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// putTill stores the till of the own log, unless another process has written since the cycle $3.
const putTill = `insert into till (epoch, opened, sure) select epoch, $1, $2 from log_head where cycle = $3
	on conflict (only_row) do update set epoch = excluded.epoch, opened = excluded.opened, sure = excluded.sure`

// loadTill reads the till. Without a row it is named by the present log.
func (w *Session) loadTill(ctx context.Context) error {
	w.till = region.Till{Name: w.head.Origin}
	err := w.conn.QueryRow(ctx, "select opened, sure from till where epoch = $1", w.head.Origin.Epoch).Scan(&w.till.Name.Epoch, &w.till.Sure)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil
	}
	return unavailable("read the till", err)
}

// Till is that from which this database sells.
func (w *Session) Till() region.Till { return w.till }

// SetSure stores whether the database has all that its till has sold. It returns region.ErrFenced if another process has written.
func (w *Session) SetSure(ctx context.Context, sure bool) error {
	tag, err := w.conn.Exec(ctx, putTill, w.till.Name.Epoch, sure, w.head.Cycle)
	switch {
	case err != nil:
		return unavailable("save the till", err)
	case tag.RowsAffected() == 0:
		return fmt.Errorf("save the till: %w", region.ErrFenced)
	}
	w.till.Sure = sure
	return nil
}
