package store

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// entryOverheadBytes is the approximate size of a stored entry without its payload.
const entryOverheadBytes = 200

// splitPartitionIfFull starts a new partition at the log's next entry e, if the current partition has reached MaxPartitionBytes.
// Logs are trimmed by whole partitions (I4), and a partition of large entries would otherwise grow to gigabytes.
//
// The split needs an exclusive lock. If the log is being read, the split is left to a later write.
func (w *Session) splitPartitionIfFull(ctx context.Context, e *region.Entry) error {
	room, measured := w.partitionBytesLeft[e.Origin]
	if room -= int64(len(e.Payload)) + entryOverheadBytes; measured && room >= 0 {
		w.partitionBytesLeft[e.Origin] = room
		return nil
	}
	last, size, err := w.partitionOf(ctx, e)
	if err != nil {
		return wrapUnavailable("measure the last partition of a log", err)
	}
	limit := w.store.cfg.MaxPartitionBytes
	w.partitionBytesLeft[e.Origin] = limit
	switch {
	case last.firstSeq == e.Seq:
		return nil
	case !measured && size < limit:
		w.partitionBytesLeft[e.Origin] = limit - size
		return nil
	}
	if err := w.splitPartition(ctx, last, e); err != nil {
		if w.partitionBytesLeft[e.Origin] = limit / 8; !IsStatementError(err) {
			return fmt.Errorf("end partition %s before entry %d: %w", last.name, e.Seq, classifyCommitError(err))
		}
	}
	return nil
}

// partitionOf returns the partition that the log entry e belongs in, and that partition's size.
func (w *Session) partitionOf(ctx context.Context, e *region.Entry) (p logPartition, bytes int64, err error) {
	parts, err := listPartitions(ctx, w.conn, logTableName(e.Origin))
	if err != nil {
		return p, 0, err
	}
	for _, p = range slices.Backward(parts) {
		if p.firstSeq <= e.Seq {
			break
		}
	}
	err = w.conn.QueryRow(ctx, "select pg_total_relation_size(to_regclass($1))", p.name).Scan(&bytes)
	return p, bytes, err
}

// splitPartition ends the partition p before the log entry e, and creates a new partition for the rest of p's range. A
// log's last partition must have the full size, so splitting the last one also appends a full-size partition.
func (w *Session) splitPartition(ctx context.Context, p logPartition, e *region.Entry) error {
	end, size := w.endOfPartition(e.Seq), w.store.cfg.EntriesPerPartition
	err := pgx.BeginFunc(ctx, w.conn, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, fmt.Sprintf(`
			lock table only %[1]s, only %[2]s in access exclusive mode nowait;
			alter table %[1]s detach partition %[2]s;
			alter table %[1]s attach partition %[2]s for values from (%[3]d) to (%[4]d)`, p.parentTable, p.name, p.firstSeq, e.Seq), pgx.QueryExecModeSimpleProtocol)
		if err == nil {
			err = w.addPartition(ctx, tx, e.Origin, e.Seq, end, false)
		}
		if err == nil && w.lastPartitionEndSeqs[p.parentTable] == end {
			err = w.addPartition(ctx, tx, e.Origin, end, end+size, false)
		}
		return err
	})
	if err == nil {
		w.lastPartitionEndSeqs[p.parentTable] = max(w.lastPartitionEndSeqs[p.parentTable], end+size)
	}
	return err
}
