package store

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
)

//go:embed pack.sql
var switchLayoutSQL string

// isPackedSQL is true from the start of packing until the end of unpacking.
const isPackedSQL = "(select relkind = 'v' from pg_class where oid = to_regclass('prefs'))"

// selectPrefsDependents describes the users' objects that depend on the relation prefs. They would follow it to its new
// name, and then miss records without an error.
const selectPrefsDependents = `select coalesce(string_agg(distinct name, ', '), '') from (
	select case when ev_class is null then pg_describe_object(classid, objid, 0) else pg_describe_object('pg_class'::regclass, ev_class, 0) end
	  from pg_depend left join pg_rewrite rule on classid = 'pg_rewrite'::regclass and rule.oid = objid left join pg_class view on view.oid = ev_class
	 where refclassid = 'pg_class'::regclass and refobjid = to_regclass('prefs') and classid = any('{pg_rewrite, pg_trigger, pg_policy, pg_proc}'::regclass[])
	   and (relkind = 'v' and (ev_class in (refobjid, to_regclass('prefs_field')) or relname = 'prefs' and relnamespace = to_regnamespace('report'))) is not true
	union all
	select pg_describe_object('pg_constraint'::regclass, oid, 0) from pg_constraint where confrelid = to_regclass('prefs')
	union all
	select 'publication ' || quote_ident(pubname) from pg_publication_tables
	 where tablename = 'prefs' and schemaname = (select nspname from pg_namespace n join pg_class c on relnamespace = n.oid where c.oid = to_regclass('prefs'))
	) dependent(name)`

const (
	// packingRetryInterval is the time between two attempts to begin packing.
	packingRetryInterval = 5 * time.Second
	// packingLockTimeout is how long an attempt may delay requests.
	packingLockTimeout = "20ms"
)

// packingState is shared by the writer's session and the job that packs existing records.
type packingState struct {
	enabled  atomic.Bool
	obstacle atomic.Pointer[string] // why the last attempt to begin has failed
}

// EnablePacking makes later commits store small prefs records as one row, after which releases up to 0.4.0 refuse the
// database. If that is not possible now, Store.NextToPack reports why. An error means that the session is broken.
func (w *Session) EnablePacking(ctx context.Context) error {
	if w.store.packing.enabled.Load() || time.Now().Before(w.nextPackingAttemptAt) {
		return nil
	}
	w.nextPackingAttemptAt = time.Now().Add(packingRetryInterval)
	if !storesUnicode(*w.store.databaseEncoding.Load()) { // Such a database sorts the names of fields differently.
		w.store.packing.obstacle.Store(new("the conversion of the database to UTF8"))
		return nil
	}
	dependents, err := w.switchLayout(ctx, fmt.Sprintf("set local lock_timeout = '%s'; lock prefs_field", packingLockTimeout), fmt.Sprintf(`
		update schema_version set version = %d;
		update storage_layout set packed_up_to = '', rows_to_pack = (select greatest(reltuples, pg_stat_get_live_tuples(oid)) from pg_class where oid = 'prefs_field'::regclass)`,
		packedSchemaVersion))
	switch {
	case dependents != "":
		w.store.packing.obstacle.Store(new("the removal of what depends on the table prefs, and would miss packed records: " + dependents))
	case IsLockTimeout(err):
		w.store.packing.obstacle.Store(new("a dump, query or vacuum that has locked the table prefs"))
	case IsStatementError(err):
		w.store.packing.obstacle.Store(new("a retry after an error: " + err.Error()))
	case err != nil:
		return wrapUnavailable("begin packing prefs", err)
	default:
		w.store.packing.enabled.Store(true)
	}
	return nil
}

// switchLayout runs lockSQL, pack.sql and recordSQL in one transaction, unless users' objects depend on prefs.
func (w *Session) switchLayout(ctx context.Context, lockSQL, recordSQL string) (dependents string, err error) {
	err = pgx.BeginFunc(ctx, w.conn, func(tx pgx.Tx) error {
		for _, sql := range []string{lockSQL, switchLayoutSQL + setOwnersSQL("prefs") + ";" + recordSQL} { // The first check avoids a needless lock.
			if err := tx.QueryRow(ctx, selectPrefsDependents).Scan(&dependents); err != nil || dependents != "" {
				return err
			}
			if err := w.conn.PgConn().Exec(ctx, sql).Close(); err != nil {
				return err
			}
		}
		return nil
	})
	return dependents, err
}

// PackingStep is the next part of the prefs that were stored before packing began.
type PackingStep struct {
	IsEnabled bool
	Obstacle  string // why packing has not begun, or "" if it has not been attempted

	Keys     []string // the records that may be small enough
	LastKey  string   // the last record that was examined, or "" if none is left
	Rows     int      // the number of examined rows
	RowsLeft int      // an estimate, which includes Rows
}

// NextToPack examines up to limit rows. A transaction with state.Rows.RewritesPrefs packs the records of the result.
func (s *Store) NextToPack(ctx context.Context, limit int) (step PackingStep, err error) {
	if !s.packing.enabled.Load() {
		return PackingStep{Obstacle: *cmp.Or(s.packing.obstacle.Load(), new(string))}, nil
	}
	step.IsEnabled = true
	err = s.pool.QueryRow(ctx, `select array_agg(key) filter (where n <= $2 and bytes <= $3), coalesce(max(key), ''), coalesce(sum(n), 0)::bigint,
			(select rows_to_pack from storage_layout where one)
		from (select key, count(*) as n, coalesce(sum(bytes), 0) as bytes from (
			select key, octet_length(value) as bytes from prefs_field where key > (select packed_up_to from storage_layout where one) order by key limit $1) page
		group by key) records`, limit, maxFieldsToPack, maxBytesToPack).Scan(&step.Keys, &step.LastKey, &step.Rows, &step.RowsLeft)
	step.RowsLeft = max(step.RowsLeft, step.Rows)
	return step, wrapUnavailable("find prefs to pack", err)
}

// FinishPackingStep stores the position after step. If a crash loses it, the step is repeated.
func (s *Store) FinishPackingStep(ctx context.Context, step PackingStep) error {
	b := &pgx.Batch{}
	b.Queue("select set_config('synchronous_commit', 'off', true)")
	b.Queue("update storage_layout set packed_up_to = nullif($1, ''), rows_to_pack = $2 where one and packed_up_to is not null", step.LastKey, step.RowsLeft-step.Rows)
	return wrapUnavailable("save the progress of packing", s.pool.SendBatch(ctx, b).Close())
}

// baseTable returns the name that one of Pangea's tables has in Postgres's catalog.
func (s *Store) baseTable(name string) string {
	if name == s.classes.prefs.table && !s.packing.enabled.Load() {
		return "prefs"
	}
	return name
}

// recordTables returns the catalog's names of the tables of all classes.
func (s *Store) recordTables() []string {
	tables := []string{"life", s.classes.prefs.packedTable}
	for _, class := range s.classes.all() {
		tables = append(tables, s.baseTable(class.layout().table))
	}
	return tables
}
