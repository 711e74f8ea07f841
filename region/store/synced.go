package store

import (
	"context"

	"github.com/pangea-db/pangea/crdt"
)

// createSyncedTable creates the table behind Session.Synced. It needs no new schema version: an older build does not
// update the row, but it begins an epoch when it detects a restore, which invalidates the row.
const createSyncedTable = `create table if not exists synced (
	only_row boolean primary key default true check (only_row),
	epoch    bigint not null, -- of the own log. The row is invalid in any other epoch
	synced   boolean not null,
	stable   text not null default '' -- as in Session.StableUnsynced. It remains valid in later epochs
)`

// upsertSynced stores the synced flag for the current epoch, provided that the commit count is still $2.
const upsertSynced = `insert into synced (epoch, synced) select epoch, $1 from log_head where cycle = $2
	on conflict (only_row) do update set epoch = excluded.epoch, synced = excluded.synced`

func (w *Session) loadSynced(ctx context.Context) error {
	_, err := w.conn.Exec(ctx, createSyncedTable)
	var stable string
	if err == nil {
		err = w.conn.QueryRow(ctx, "select exists (select from synced where synced and epoch = $1), coalesce((select stable from synced), '')",
			w.head.Origin.Epoch).Scan(&w.synced, &stable)
	}
	if err == nil {
		w.stableUnsynced, err = crdt.ParseVector(stable)
	}
	return wrapUnavailable("read whether the database is synced", err)
}

// Synced reports whether this database has caught up with other regions once, and has shown no sign of a restore since. It
// then has every deletion that they may have garbage-collected.
func (w *Session) Synced() bool { return w.synced }

// SetSynced stores what Synced reports. It returns region.ErrFenced if another process has written.
func (w *Session) SetSynced(ctx context.Context, synced bool) error {
	tag, err := w.conn.Exec(ctx, upsertSynced, synced, w.head.Commits)
	if err := checkFencedUpdate("save whether the database is synced", tag, err); err != nil {
		return err
	}
	w.synced = synced
	return nil
}

// StableUnsynced returns the highest positions that the region has ever known to be stable in unsynced logs, which a
// region writes before it has caught up with its peers. The caller must not modify the vector.
func (w *Session) StableUnsynced() crdt.Vector { return w.stableUnsynced }

// SetStableUnsynced stores the vector that StableUnsynced returns.
func (w *Session) SetStableUnsynced(ctx context.Context, stable crdt.Vector) error {
	_, err := w.conn.Exec(ctx, `insert into synced (epoch, synced, stable) values (0, false, $1)
		on conflict (only_row) do update set stable = excluded.stable`, stable.String())
	if err == nil {
		w.stableUnsynced = stable
	}
	return wrapUnavailable("save which unsynced logs are stable", err)
}
