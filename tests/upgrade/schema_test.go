//go:build upgrade

package upgrade

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// describeSchema selects a line for each object. It leaves out the partitions of the logs, and the order of columns.
const describeSchema = `with spaces as (select oid from pg_namespace where nspname in ('public', 'report')),
	relations as (select oid::regclass as name, * from pg_class where relnamespace in (table spaces) and not relispartition)
	select string_agg(regexp_replace(regexp_replace(line, '--[^\n]*', '', 'g'), '\s+', ' ', 'g'), e'\n') from (
		select concat_ws(' ', name, relkind, relreplident, reloptions, pg_get_viewdef(oid), pg_get_indexdef(oid), pg_get_partkeydef(oid)) from relations
		union all
		select concat_ws(' ', name, attname, format_type(atttypid, atttypmod), attcollation::regcollation, attnotnull, attstattarget, attstorage,
		                 attidentity, pg_get_expr(adbin, adrelid))
		  from relations r join pg_attribute on attrelid = r.oid left join pg_attrdef on (adrelid, adnum) = (attrelid, attnum)
		 where attnum > 0 and not attisdropped
		union all
		select concat_ws(' ', name, pg_get_constraintdef(c.oid)) from relations r join pg_constraint c on conrelid = r.oid
		union all
		select pg_get_functiondef(oid) from pg_proc where pronamespace in (table spaces)
	) described(line)`

const packingIsDone = "select version = 14 and packed_up_to is null from schema_version, storage_layout"

// checkSchemas compares the schema of each region with that of a database that this build has created.
func (w *world) checkSchemas(t *testing.T) {
	t.Helper()
	want := schemaOfNewDatabase(t, w.ctx)
	for _, name := range w.Topology().RegionNames() {
		got := w.packedSchema(t, name)
		if extra, missing := linesNotIn(got, want), linesNotIn(want, got); extra+missing != "" {
			t.Errorf("only the upgraded database of %s has\n%s\nand only a new one has\n%s", name, extra, missing)
		}
	}
}

func linesNotIn(lines, others []string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return slices.Contains(others, line) }), "\n")
}

func schemaOfNewDatabase(t *testing.T, ctx context.Context) []string {
	t.Helper()
	s, err := stack.Open(stacktest.RootDirWithPrograms(t, "us"))
	must(t, err)
	defer func() { must(t, s.Clean(context.WithoutCancel(ctx), func(string, string) {})) }()
	_, err = s.Up(ctx, func(string, string) {})
	must(t, err)
	return (&world{Stack: s, ctx: ctx}).packedSchema(t, "us")
}

func (w *world) packedSchema(t *testing.T, name string) []string {
	t.Helper()
	w.waitForSQL(t, name, packingIsDone, time.Minute)
	return strings.Split(query[string](t, w, name, describeSchema), "\n")
}

// waitForSQL waits until a query selects true. It asks less often as time passes.
func (w *world) waitForSQL(t *testing.T, name, sql string, timeout time.Duration) {
	t.Helper()
	for begun := time.Now(); !query[bool](t, w, name, sql); {
		if time.Since(begun) > timeout {
			t.Fatalf("after %v, this is still false in %s: %s", timeout, name, sql)
		}
		must(t, chaos.Sleep(w.ctx, 50*time.Millisecond+time.Since(begun)/50))
	}
}

// query returns the one value that sql selects in a region's database.
func query[T any](t *testing.T, w *world, name, sql string) (value T) {
	t.Helper()
	db, err := w.OpenDatabase(name)
	must(t, err)
	defer db.Close()
	must(t, db.QueryRowContext(w.ctx, sql).Scan(&value))
	return value
}

func (w *world) execSQL(t *testing.T, name, format string, args ...any) {
	t.Helper()
	db, err := w.OpenDatabase(name)
	must(t, err)
	defer db.Close()
	_, err = db.ExecContext(w.ctx, fmt.Sprintf(format, args...))
	must(t, err)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
