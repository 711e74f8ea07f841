package store

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pangea-db/pangea/crdt"
)

// firstSeqToRetainSQL caps the trim position $1 at the first unapplied entry of log $2. This protects unapplied entries
// if the database was restored after $1 was computed.
const firstSeqToRetainSQL = "least($1::bigint, (select applied + 1 from positions where origin = $2 and applied < stored))"

// DropLogPartitionsBelow drops the partitions of log that lie entirely below the sequence number firstToKeep. Every
// registered peer must have applied those entries (I4). The last partition is dropped only if logClosed is set.
//
// If a reader holds a lock, it returns an error instead of blocking the writer; call it again later.
func (s *Store) DropLogPartitionsBelow(ctx context.Context, log crdt.Origin, firstToKeep uint64, logClosed bool) (dropped int, err error) {
	conn, err := s.pool.Acquire(ctx) // Use one connection, so that a failover cannot separate the check from the drop.
	if err == nil {
		defer conn.Release()
		err = conn.QueryRow(ctx, "select "+firstSeqToRetainSQL, firstToKeep, log.String()).Scan(&firstToKeep)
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
		if min(p.firstSeq+s.cfg.EntriesPerPartition, parts[i+1].firstSeq) > firstToKeep {
			return dropped, nil
		}
		if err := dropTable(ctx, conn, p.name); err != nil {
			return dropped, err
		}
		dropped++
	}
	if !logClosed {
		return dropped, nil
	}
	gone, err := s.dropLog(ctx, conn, log, firstToKeep)
	if gone {
		dropped++
	}
	return dropped, err
}

// dropLog drops the table of a closed log, if all its entries are applied and precede firstToKeep.
func (s *Store) dropLog(ctx context.Context, conn *pgxpool.Conn, log crdt.Origin, firstToKeep uint64) (dropped bool, err error) {
	var done bool
	err = conn.QueryRow(ctx, "select exists (select from positions where origin = $1 and stored < $2 and applied = stored)", log.String(), firstToKeep).Scan(&done)
	if err != nil {
		return false, wrapUnavailable("read where a log has ended", err)
	}
	if !done {
		return false, nil
	}
	if err := dropTable(ctx, conn, logTableName(log)); err != nil {
		return false, err
	}
	// Invalidate the writer's partition cache, so that it recreates the dropped table if a late entry arrives.
	s.partitionGeneration.Add(1)
	return true, nil
}

// DeleteOldLogEntries deletes up to limit of the oldest entries before firstToKeep. It is for logs that grow too slowly
// to be trimmed by whole partitions. It stops at the first entry committed between keepFrom and keepUntil; a later
// commit time is taken for a clock error.
func (s *Store) DeleteOldLogEntries(ctx context.Context, log crdt.Origin, firstToKeep uint64, keepFrom, keepUntil time.Time, limit int64) (int64, error) {
	tag, err := s.pool.Exec(ctx, `with front as (select seq, committed_at from `+logEntriesSQL(log)+` and seq < `+firstSeqToRetainSQL+` order by seq limit $5)
		delete from `+logEntriesSQL(log)+` and seq < (
			select coalesce(min(seq) filter (where committed_at between $3 and $4), max(seq) + 1) from front)`, firstToKeep, log.String(), keepFrom, keepUntil, limit)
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
