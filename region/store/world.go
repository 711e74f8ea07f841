package store

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// createMembershipTable creates the table for the cluster membership, without raising the schema version. Only a new
// database gets a placeholder row, so an empty table identifies a database from the first release.
const createMembershipTable = `create table if not exists world (
	one     boolean primary key default true check (one),
	digest  text   not null,
	regions text[] not null
);
insert into world (digest, regions) select 'none', '{}' where not exists (select from log_head) on conflict do nothing`

// createTablesAndLoadMembership creates the tables that have no migration, and reads the cluster membership. It
// recognizes a new database by an empty table log_head, so it must run before loadLogHead fills that table.
func (w *Session) createTablesAndLoadMembership(ctx context.Context) error {
	create := w.store.classes.joinSQLFragments(";", func(l *tableLayout) string { return l.createSQL })
	if _, err := w.conn.Exec(ctx, createMembershipTable+";"+createVoteTable+";"+create+";"+createPinTables+";"+createLifecycleTable+";"+createSoftDeleteIndexSQL+";"+createErasureTable+";"+createClaimantIndex+";"+addPeerFormatColumns, pgx.QueryExecModeSimpleProtocol); err != nil {
		return wrapUnavailable("create the tables that no version of the schema has", err)
	}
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
