package stack_test

import (
	"database/sql"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// readsOnlyReports connects to a region's database as the role report. The counter kept must come to be 2 there.
func readsOnlyReports(t *testing.T, r topology.Region) {
	t.Helper()
	db, err := sql.Open("postgres", "postgres://report@"+r.Postgres+"/pangea?sslmode=disable")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		var kept int
		if err := db.QueryRow("select value from report.counter where key = 'kept'").Scan(&kept); kept != 2 {
			return fmt.Sprintf("report.counter in %s has %d, %v; want 2", r.Name, kept, err)
		}
		return ""
	})
	var allowed string
	err = db.QueryRow(`select string_agg(nspname || '.' || relname || ' ' || may, ', ') from pg_class c join pg_namespace n on n.oid = relnamespace,
		unnest('{select,insert,update,delete,truncate,references,trigger}'::text[]) may
		where nspname !~ '^(pg_|information_schema)' and has_table_privilege(c.oid, may)`).Scan(&allowed)
	for _, class := range region.Classes() {
		allowed = strings.Replace(allowed, "report."+class.String()+" select", "", 1)
	}
	if rest := strings.Trim(allowed, ", "); rest != "report.complete select" || strings.Count(allowed, ",") != len(region.Classes()) || err != nil {
		t.Errorf("beside the views of the classes, the role may use %q, %v", allowed, err)
	}
	for _, statement := range []string{
		"select from public.profile", "select from counter_value", "delete from report.handle", "create table report.own ()", "create table public.own ()",
		"create temporary table own ()", "create schema own", "set role pangea", "select advance_head(1, 1, null, 1, 1, '', 1)",
	} {
		if _, err := db.Exec(statement); err == nil || !strings.Contains(err.Error(), "permission denied") && !strings.Contains(err.Error(), "cannot delete") {
			t.Errorf("%s, as report: %v", statement, err)
		}
	}
}

// The role that the tests try is the one that an administrator makes.
func TestReports_TheGuideMakesTheSameRole(t *testing.T) {
	statements, err := os.ReadFile("../postgres/report.sql")
	if err != nil {
		t.Fatal(err)
	}
	if guide, err := os.ReadFile("../../docs/deploy.md"); !strings.Contains(string(guide), "';\n"+string(statements)+"END\n") {
		t.Errorf("docs/deploy.md lacks the statements of report.sql (%v):\n%s", err, statements)
	}
}
