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

// splitIfFull starts a new partition at e, the log's next entry, if the current partition has reached PartitionBytes.
// Logs are dropped by whole partitions (I4), and a partition of large entries would otherwise grow to gigabytes. The
// split needs a lock that any reader of the log blocks; instead of waiting, a later write tries again.
func (w *Session) splitIfFull(ctx context.Context, e *region.Entry) error {
	room, measured := w.partitionBytesLeft[e.Origin]
	if room -= int64(len(e.Payload)) + entryOverheadBytes; measured && room >= 0 {
		w.partitionBytesLeft[e.Origin] = room
		return nil
	}
	last, size, err := w.partitionOf(ctx, e)
	if err != nil {
		return wrapUnavailable("measure the last partition of a log", err)
	}
	limit := w.store.cfg.PartitionBytes
	w.partitionBytesLeft[e.Origin] = limit
	switch {
	case last.first == e.Seq:
		return nil
	case !measured && size < limit:
		w.partitionBytesLeft[e.Origin] = limit - size
		return nil
	}
	if err := w.splitPartition(ctx, last, e); err != nil {
		if w.partitionBytesLeft[e.Origin] = limit / 8; !IsStatementError(err) {
			return fmt.Errorf("end partition %s before entry %d: %w", last.name, e.Seq, commitError(err))
		}
	}
	return nil
}

// partitionOf returns the partition that e belongs in, and that partition's size.
func (w *Session) partitionOf(ctx context.Context, e *region.Entry) (p partition, bytes int64, err error) {
	parts, err := listPartitions(ctx, w.conn, logTable(e.Origin))
	if err != nil {
		return p, 0, err
	}
	for _, p = range slices.Backward(parts) {
		if p.first <= e.Seq {
			break
		}
	}
	err = w.conn.QueryRow(ctx, "select pg_total_relation_size(to_regclass($1))", p.name).Scan(&bytes)
	return p, bytes, err
}

// splitPartition shrinks p to end before e, and creates a partition for the rest of p's range. A log's last partition
// must span a full PartitionEntries, because Session.partitionEnds and older builds assume so; one is added if needed.
func (w *Session) splitPartition(ctx context.Context, p partition, e *region.Entry) error {
	end, size := w.endOfPartition(e.Seq), w.store.cfg.PartitionEntries
	err := pgx.BeginFunc(ctx, w.conn, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, fmt.Sprintf(`
			lock table only %[1]s, only %[2]s in access exclusive mode nowait;
			alter table %[1]s detach partition %[2]s;
			alter table %[1]s attach partition %[2]s for values from (%[3]d) to (%[4]d)`, p.table, p.name, p.first, e.Seq), pgx.QueryExecModeSimpleProtocol)
		if err == nil {
			err = w.addPartition(ctx, tx, e.Origin, e.Seq, end, false)
		}
		if err == nil && w.partitionEnds[p.table] == end {
			err = w.addPartition(ctx, tx, e.Origin, end, end+size, false)
		}
		return err
	})
	if err == nil {
		w.partitionEnds[p.table] = max(w.partitionEnds[p.table], end+size)
	}
	return err
}
