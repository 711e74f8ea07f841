package store

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pangea-db/pangea/crdt"
)

// firstSeqToRetainSQL is an SQL expression for the first entry of log $2 to retain. That is the requested sequence number $1
// or, if lower, the first entry that is not yet applied. The caller's value can be too high if the database was
// restored after the value was computed.
const firstSeqToRetainSQL = "least($1::bigint, (select applied + 1 from positions where origin = $2 and applied < stored))"

// DropLogPartitionsBelow drops the partitions of log that hold only entries below the sequence number keep. Every registered peer
// must have applied those entries (I4). The last partition is dropped only if the log is closed (ended) and lies
// entirely below keep.
//
// If a reader holds a lock, DropLogPartitionsBelow returns an error instead of blocking the writer; call it again later.
func (s *Store) DropLogPartitionsBelow(ctx context.Context, log crdt.Origin, keep uint64, ended bool) (dropped int, err error) {
	conn, err := s.pool.Acquire(ctx) // Use one connection, so that a failover cannot separate the check from the drop.
	if err == nil {
		defer conn.Release()
		err = conn.QueryRow(ctx, "select "+firstSeqToRetainSQL, keep, log.String()).Scan(&keep)
	}
	if err != nil {
		return 0, wrapUnavailable("read what is applied of a log", err)
	}
	parts, err := listPartitions(ctx, conn, logTableName(log))
	if err != nil {
		return 0, wrapUnavailable("list the logs' partitions", err)
	}
	if len(parts) == 0 {
		return 0, nil
	}
	for i, p := range parts[:len(parts)-1] {
		if min(p.firstSeq+s.cfg.EntriesPerPartition, parts[i+1].firstSeq) > keep {
			return dropped, nil
		}
		if err := dropTable(ctx, conn, p.name); err != nil {
			return dropped, err
		}
		dropped++
	}
	if !ended {
		return dropped, nil
	}
	gone, err := s.dropLog(ctx, conn, log, keep)
	if gone {
		dropped++
	}
	return dropped, err
}

// dropLog drops the whole table of a log that is no longer written, if all its entries are applied and below the
// sequence number keep.
func (s *Store) dropLog(ctx context.Context, conn *pgxpool.Conn, log crdt.Origin, keep uint64) (dropped bool, err error) {
	var done bool
	err = conn.QueryRow(ctx, "select exists (select from positions where origin = $1 and stored < $2 and applied = stored)", log.String(), keep).Scan(&done)
	if err != nil {
		return false, wrapUnavailable("read where a log has ended", err)
	}
	if !done {
		return false, nil
	}
	if err := dropTable(ctx, conn, logTableName(log)); err != nil {
		return false, err
	}
	// A region that was offline may still deliver more entries of this log. Invalidate the writer's cached list of
	// partitions, so that it would create the table again.
	s.partitionGeneration.Add(1)
	return true, nil
}

// DeleteOldLogEntries trims a log that grows too slowly to be trimmed by whole partitions. It deletes up to limit of the oldest
// entries below the sequence number keep.
//
// It stops at the first recent entry, whose commit time lies in [from, until]. A commit time later than until is
// attributed to a wrong clock, and does not protect the entry.
func (s *Store) DeleteOldLogEntries(ctx context.Context, log crdt.Origin, keep uint64, from, until time.Time, limit int64) (int64, error) {
	tag, err := s.pool.Exec(ctx, `with front as (select seq, committed_at from `+logEntriesSQL(log)+` and seq < `+firstSeqToRetainSQL+` order by seq limit $5)
		delete from `+logEntriesSQL(log)+` and seq < (
			select coalesce(min(seq) filter (where committed_at between $3 and $4), max(seq) + 1) from front)`, keep, log.String(), from, until, limit)
	if err != nil || tag.RowsAffected() > 0 {
		s.partitionGeneration.Add(1)
	}
	return tag.RowsAffected(), wrapUnavailable("delete old entries", err)
}

func dropTable(ctx context.Context, conn *pgxpool.Conn, table string) error {
	// The simple protocol runs both statements in one transaction.
	if _, err := conn.Exec(ctx, "set local lock_timeout = '50ms'; drop table "+table, pgx.QueryExecModeSimpleProtocol); err != nil {
		return fmt.Errorf("drop %s: %w", table, err)
	}
	return nil
}

// LogSize returns the disk space that log occupies in the database.
func (s *Store) LogSize(ctx context.Context, log crdt.Origin) (bytes int64, err error) {
	err = s.pool.QueryRow(ctx, `select coalesce(sum(pg_total_relation_size(relid)), 0)::bigint
		from pg_partition_tree(to_regclass($1)) where isleaf`, logTableName(log)).Scan(&bytes)
	return bytes, wrapUnavailable("measure a log", err)
}
