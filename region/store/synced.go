package store

import (
	"context"

	"github.com/pangea-db/pangea/crdt"
)

// upsertSyncedWithPeers stores whether the database has caught up with its peers. To fence a stale writer, it changes nothing
// unless the database's commit count is still $2.
const upsertSyncedWithPeers = `insert into synced (epoch, synced) select epoch, $1 from log_head where cycle = $2
	on conflict (only_row) do update set epoch = excluded.epoch, synced = excluded.synced`

func (w *Session) loadPeerSyncState(ctx context.Context) error {
	var stable string
	err := w.conn.QueryRow(ctx, "select exists (select from synced where synced and epoch = $1), coalesce((select stable from synced), '')",
		w.head.Origin.Epoch).Scan(&w.syncedWithPeers, &stable)
	if err == nil {
		w.unsyncedLogsStableUpTo, err = crdt.ParseVector(stable)
	}
	return wrapUnavailable("read whether the database is synced", err)
}

// SyncedWithPeers reports whether this database has caught up with its peers since it was created or restored. If so,
// it has not missed a deletion whose tombstone was purged.
func (w *Session) SyncedWithPeers() bool { return w.syncedWithPeers }

// SetSyncedWithPeers stores whether the database has caught up with its peers. It returns region.ErrFenced if another process
// has written.
func (w *Session) SetSyncedWithPeers(ctx context.Context, synced bool) error {
	tag, err := w.conn.Exec(ctx, upsertSyncedWithPeers, synced, w.head.CommitCount)
	if err := checkFencedUpdate("save whether the database is synced", tag, err); err != nil {
		return err
	}
	w.syncedWithPeers = synced
	return nil
}

// UnsyncedLogsStableUpTo returns how far all regions have applied certain logs: those that a region wrote before it had
// caught up with its peers. The caller must not modify the vector.
func (w *Session) UnsyncedLogsStableUpTo() crdt.Vector { return w.unsyncedLogsStableUpTo }

// SetUnsyncedLogsStableUpTo stores how far all regions have applied the logs written by regions that had not caught up.
func (w *Session) SetUnsyncedLogsStableUpTo(ctx context.Context, stable crdt.Vector) error {
	_, err := w.conn.Exec(ctx, `insert into synced (epoch, synced, stable) values (0, false, $1)
		on conflict (only_row) do update set stable = excluded.stable`, stable.String())
	if err == nil {
		w.unsyncedLogsStableUpTo = stable
	}
	return wrapUnavailable("save which unsynced logs are stable", err)
}
