package store

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// entryBytes is roughly what an entry takes besides its payload.
const entryBytes = 200

// cut ends the last partition of a log before e, the next entry, if it takes PartitionBytes: logs are
// dropped by whole partitions (I4), and one of large entries would grow to gigabytes. That takes a lock
// which any reader of the log blocks. A write does not wait for it, but leaves it to a later one.
func (w *Session) cut(ctx context.Context, e *region.Entry) error {
	room, measured := w.room[e.Origin]
	if room -= int64(len(e.Payload)) + entryBytes; measured && room >= 0 {
		w.room[e.Origin] = room
		return nil
	}
	last, size, err := w.lastPartition(ctx, e)
	if err != nil {
		return unavailable("measure the last partition of a log", err)
	}
	limit := w.store.cfg.PartitionBytes
	w.room[e.Origin] = limit
	switch {
	case last.first == e.Seq:
		return nil
	case !measured && size < limit:
		w.room[e.Origin] = limit - size
		return nil
	}
	if err := w.split(ctx, last, e); err != nil {
		if w.room[e.Origin] = limit / 8; !Failed(err) {
			return fmt.Errorf("end partition %s before entry %d: %w", last.name, e.Seq, commitError(err))
		}
	}
	return nil
}

// lastPartition is the one that e falls in, and the bytes that it takes.
func (w *Session) lastPartition(ctx context.Context, e *region.Entry) (p partition, bytes int64, err error) {
	parts, err := partitions(ctx, w.conn, logTable(e.Origin))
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

// split ends p before e, and makes a partition for the rest. The last partition of a log must stay whole:
// Session.partitions relies on it, and so do older builds.
func (w *Session) split(ctx context.Context, p partition, e *region.Entry) error {
	end, size := w.endOfPartition(e.Seq), w.store.cfg.PartitionEntries
	err := pgx.BeginFunc(ctx, w.conn, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, fmt.Sprintf(`
			lock table only %[1]s, only %[2]s in access exclusive mode nowait;
			alter table %[1]s detach partition %[2]s;
			alter table %[1]s attach partition %[2]s for values from (%[3]d) to (%[4]d)`, p.table, p.name, p.first, e.Seq), pgx.QueryExecModeSimpleProtocol)
		if err == nil {
			err = w.addPartition(ctx, tx, e.Origin, e.Seq, end, false)
		}
		if err == nil && w.partitions[p.table] == end {
			err = w.addPartition(ctx, tx, e.Origin, end, end+size, false)
		}
		return err
	})
	if err == nil {
		w.partitions[p.table] = max(w.partitions[p.table], end+size)
	}
	return err
}
