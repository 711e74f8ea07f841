package store

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
)

// logTableName returns the name of the partition of the entry table that holds log. Region names consist of a-z and 0-9, so
// the name needs no quoting.
func logTableName(log crdt.Origin) string {
	return "entry_" + strings.ReplaceAll(log.String(), ".", "_e")
}

// loadPartitions reloads the session's cached bounds of the log partitions, if the cache has been invalidated.
func (w *Session) loadPartitions(ctx context.Context) error {
	changes := w.store.partitionGeneration.Load()
	if w.partitionCacheGeneration == changes {
		return nil
	}
	parts, err := listPartitions(ctx, w.conn, "")
	if err != nil {
		return wrapUnavailable("list the logs' partitions", err)
	}
	w.lastPartitionEndSeqs, w.partitionBytesLeft, w.partitionCacheGeneration = map[string]uint64{}, map[crdt.Origin]int64{}, changes
	for _, p := range parts {
		w.lastPartitionEndSeqs[p.parentTable] = p.firstSeq + w.store.cfg.EntriesPerPartition
	}
	return nil
}

// logPartition is a Postgres table partition that holds consecutive entries of one log. Its name is the parent table's
// name followed by the first sequence number.
type logPartition struct {
	parentTable string
	name        string
	firstSeq    uint64
}

type txBeginner interface {
	Begin(ctx context.Context) (pgx.Tx, error)
}

type querier interface {
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
}

// listPartitions returns the partitions of a log's table in order, or those of all logs if table is "". Each partition
// ends where the next begins, and the last one spans EntriesPerPartition.
func listPartitions(ctx context.Context, q querier, table string) ([]logPartition, error) {
	query, args := `select relname from pg_inherits join pg_class on oid = inhrelid where relkind = 'r'`, []any(nil)
	if table != "" {
		query, args = query+" and inhparent = to_regclass($1)", []any{table}
	}
	rows, _ := q.Query(ctx, query, args...)
	names, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return nil, err
	}
	var parts []logPartition
	for _, name := range names {
		parent, seq, _ := strings.CutLast(name, "_")
		first, err := strconv.ParseUint(seq, 10, 63)
		if strings.HasPrefix(name, "entry_") && err == nil {
			parts = append(parts, logPartition{parent, name, first})
		}
	}
	slices.SortFunc(parts, func(a, b logPartition) int {
		return cmp.Or(cmp.Compare(a.parentTable, b.parentTable), cmp.Compare(a.firstSeq, b.firstSeq))
	})
	return parts, nil
}

// ensurePartition creates the partition for entry seq of log, unless it exists. db is the session's connection or its
// open transaction.
func (w *Session) ensurePartition(ctx context.Context, db txBeginner, log crdt.Origin, seq uint64) error {
	table := logTableName(log)
	end, exists := w.lastPartitionEndSeqs[table]
	if seq < end {
		return nil
	}
	end = w.endOfPartition(seq)
	err := pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		return w.addPartition(ctx, tx, log, end-w.store.cfg.EntriesPerPartition, end, !exists)
	})
	if err != nil {
		return fmt.Errorf("create a partition for entry %d of %s: %w", seq, log, classifyCommitError(err))
	}
	w.lastPartitionEndSeqs[table] = end
	return nil
}

func (w *Session) endOfPartition(seq uint64) uint64 {
	size := w.store.cfg.EntriesPerPartition
	return seq/size*size + size
}

// addPartition creates the partition of log for the entries in [first, end), and the log's table if isNew is set.
// Tables are created first and then attached, because readers do not block the lock that ATTACH PARTITION takes.
func (w *Session) addPartition(ctx context.Context, tx pgx.Tx, log crdt.Origin, first, end uint64, isNew bool) error {
	table := logTableName(log)
	sql := fmt.Sprintf(`
		create table %[1]s_%[2]d (like entry including all);
		alter table %[1]s attach partition %[1]s_%[2]d for values from (%[2]d) to (%[3]d)`, table, first, end)
	if isNew {
		sql = fmt.Sprintf(`
			create table %[1]s (like entry including all) partition by range (seq);
			alter table entry attach partition %[1]s for values in ('%[2]s');`, table, log) + sql
	}
	if _, err := tx.Exec(ctx, sql+";"+setOwnersSQL(fmt.Sprintf("%s(_%d)?", table, first)), pgx.QueryExecModeSimpleProtocol); err != nil {
		return fmt.Errorf("add partition %s_%d: %w", table, first, err)
	}
	return nil
}
