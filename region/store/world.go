package store

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

func (w *Session) loadMembership(ctx context.Context) error {
	err := w.conn.QueryRow(ctx, "select digest, regions from world").Scan(&w.membership.Digest, &w.membership.Regions)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil
	}
	return wrapUnavailable("read the world", err)
}

// Membership returns the cluster membership under which this region last acted as a leader for unique names.
func (w *Session) Membership() region.World { return w.membership }

// SetMembership stores the cluster membership under which this region now acts as a leader for unique names.
func (w *Session) SetMembership(ctx context.Context, world region.World) error {
	_, err := w.conn.Exec(ctx, `insert into world (digest, regions) values ($1, $2)
		on conflict (one) do update set digest = excluded.digest, regions = excluded.regions`, world.Digest, world.Regions)
	if err == nil {
		w.membership = world
	}
	return wrapUnavailable("save the world", err)
}
