package store

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// worldTable, like voteTable, adds a table without a new version of the schema, so that an older build can be put
// back. A new database gets a row; one of the first release has none.
const worldTable = `create table if not exists world (
	one     boolean primary key default true check (one),
	digest  text   not null,
	regions text[] not null
);
insert into world (digest, regions) select 'none', '{}' where not exists (select from log_head) on conflict do nothing`

// loadWorld reads the world in which this database last decided about handles. Call it before loadHead: a
// database without a head is new.
func (w *Session) loadWorld(ctx context.Context) error {
	create := w.store.classes.sql(";", func(l *layout) string { return l.create })
	if _, err := w.conn.Exec(ctx, worldTable+";"+voteTable+";"+create+";"+pinTable+";"+lifeTable+";"+hidingIndex+";"+erasureTable+";"+claimantIndex, pgx.QueryExecModeSimpleProtocol); err != nil {
		return unavailable("create the tables that no version of the schema has", err)
	}
	err := w.conn.QueryRow(ctx, "select digest, regions from world").Scan(&w.world.Digest, &w.world.Regions)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil
	}
	return unavailable("read the world", err)
}

// World is the one in which this database last decided about handles.
func (w *Session) World() region.World { return w.world }

// SetWorld stores the world in which it decides from now on.
func (w *Session) SetWorld(ctx context.Context, world region.World) error {
	_, err := w.conn.Exec(ctx, `insert into world (digest, regions) values ($1, $2)
		on conflict (one) do update set digest = excluded.digest, regions = excluded.regions`, world.Digest, world.Regions)
	if err == nil {
		w.world = world
	}
	return unavailable("save the world", err)
}
