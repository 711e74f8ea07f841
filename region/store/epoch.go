package store

import (
	"context"
	"fmt"
	"maps"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/region"
)

// RollbackSuspicion returns the stored reason, if any, to suspect that the database lacks some of the region's writes.
func (w *Session) RollbackSuspicion() region.RollbackSuspicion { return w.rollbackSuspicion }

// SetRollbackSuspicion stores the reason to suspect that the database has lost writes. It returns region.ErrFenced if another
// process has written.
//
// If the reason is region.SuspectRollback, SetRollbackSuspicion also resets state that a restored backup may have made stale:
//
//   - It deletes the region's election vote.
//   - It resumes retaining logs for all peers, because an absent peer may have returned since the backup.
//   - It marks the database, so that later sessions report a DatabaseMismatchReason until the region starts a new log.
func (w *Session) SetRollbackSuspicion(ctx context.Context, d region.RollbackSuspicion) error {
	tag, err := w.conn.Exec(ctx, `with peers as (update peer set registered = true where $4), votes as (delete from vote where $4)
		update log_head set doubt = $1, identity = case when $4 then $5 else identity end where epoch = $2 and cycle = $3`,
		d, w.head.Origin.Epoch, w.head.CommitCount, d == region.SuspectRollback, rolledBackDatabaseMarker)
	if err := checkFencedUpdate("save the rollback suspicion", tag, err); err != nil {
		return err
	}
	if w.rollbackSuspicion = d; d == region.SuspectRollback {
		w.store.savedVoteRevision.Store(0)
	}
	return nil
}

// BeginEpoch closes the region's own log and starts a new one, in one transaction. It returns the same errors as
// Commit.
//
// The old log is retained (I4), and entries missing from its end are fetched from peers (I14). The region keeps its
// share of the inventory only if the database is verified to hold all earlier sales.
func (w *Session) BeginEpoch(ctx context.Context, epoch uint32, suspicion region.RollbackSuspicion) error {
	old := w.head
	if epoch <= old.Origin.Epoch {
		return fmt.Errorf("begin epoch %d: the log is at %d", epoch, old.Origin.Epoch)
	}
	ended := map[crdt.Origin]region.LogProgress{}
	if old.Seq > 0 {
		ended[old.Origin] = region.LogProgress{Stored: old.Seq, Checksum: old.Checksum, Applied: old.Seq, Ordinal: old.Ordinal}
	}
	next := LogHead{Origin: crdt.Origin{Region: old.Origin.Region, Epoch: epoch}, MaxPurgedStamp: old.MaxPurgedStamp, CommitCount: old.CommitCount + 1, MaxAppliedFormat: old.MaxAppliedFormat}
	batch := &bulk.Batch{}
	w.queueLogHeadUpdate(batch, old)
	queuePositionUpserts(batch, ended)
	batch.Queue("update log_head set epoch = $1, seq = 0, ordinal = 0, checksum = $2, doubt = $3, identity = "+w.databaseIdentitySQL,
		epoch, next.Checksum[:], suspicion)
	account := w.escrowAccount.ForNewLog(next.Origin)
	batch.Queue(upsertEscrowAccount, account.Name.Epoch, account.BalanceVerified, next.CommitCount)
	batch.Queue(upsertSyncedWithPeers, w.syncedWithPeers, next.CommitCount)
	if err := w.checkCommitOutcome(w.send(ctx, batch)); err != nil {
		return err
	}
	maps.Copy(w.positions, ended)
	w.publishDurableLogHead(next)
	w.databaseMismatchReason, w.databaseMoved, w.rollbackSuspicion, w.escrowAccount = "", false, suspicion, account
	return w.advanceConflictIDSequence(ctx)
}

// advanceConflictIDSequence keeps conflict IDs unique after a restore. Each epoch of the region's log has its own range of
// IDs, and the Postgres sequence is raised to the start of the current range. It is also raised above the stored IDs,
// because logical replication does not copy sequences.
func (w *Session) advanceConflictIDSequence(ctx context.Context) error {
	_, err := w.conn.Exec(ctx, `select setval('conflicts_id_seq', greatest($1, used), used >= $1) from (select coalesce(max(id), -1) as used from conflicts) stored
		where coalesce(pg_sequence_last_value('conflicts_id_seq'), 0) < greatest($1, used)`, region.FirstConflictNumber(w.head.Origin.Epoch))
	return wrapUnavailable("number the conflicts", err)
}
