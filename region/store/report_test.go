package store_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

func wantText(t *testing.T, dsn, query, want string) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	var got string
	if err := conn.QueryRow(t.Context(), query).Scan(&got); got != want || err != nil {
		t.Errorf("%s\n got %s, %v\nwant %s", query, got, err, want)
	}
}

// Others rely on these columns: a release may only add some at the end.
func TestReports_KeepTheirColumns(t *testing.T) {
	dsn := database(t)
	openAt(t, dsn, 2)
	const (
		written = ", written_at timestamptz, written_in text"
		ending  = ", hidden bool, expires timestamptz"
	)
	for view, columns := range map[string]string{
		"profile": "key text, value jsonb" + written + ending, "prefs": "key text, value jsonb" + written + ending,
		"counter": "key text, value numeric" + ending, "stock": "key text, value numeric" + ending, "tags": "key text, value _text" + ending,
		"text": "key text, value text" + ending, "handle": "key text, value text" + ending, "complete": "region text, until timestamptz",
	} {
		wantText(t, dsn, `select string_agg(column_name || ' ' || udt_name, ', ' order by ordinal_position) from information_schema.columns
			where table_schema = 'report' and table_name = '`+view+"'", columns)
	}
}

func TestReports_CompleteClaimsOnlyWhatTheDatabaseHas(t *testing.T) {
	dsn := database(t)
	s, session := openAt(t, dsn, 2)
	const shown = "select string_agg(region || ' ' || extract(epoch from until)::int, ', ' order by region) from report.complete"
	wantText(t, dsn, shown, "us 0")
	save(t, session, entries(us, 0, 0))
	type until = map[string]time.Time
	at := func(second int64) time.Time { return time.Unix(second, 0) }
	for _, step := range []struct {
		saved region.WriteWatermarks
		want  string
	}{
		{region.WriteWatermarks{Applied: crdt.Vector{us: 2}, CompleteUntil: until{"us": at(5), "eu": at(4), "ap": {}}}, "ap 0, eu 4, us 5"},
		{region.WriteWatermarks{Applied: crdt.Vector{us: 2}, CompleteUntil: until{"us": at(6), "eu": {}, "ap": at(3)}}, "ap 3, eu 4, us 6"},
		{region.WriteWatermarks{Applied: crdt.Vector{us: 3}, CompleteUntil: until{"us": at(9)}}, "ap 3, eu 4, us 6"}, // of a newer copy
		{region.WriteWatermarks{Applied: crdt.Vector{us2: 1}, CompleteUntil: until{"us": at(9)}}, "ap 3, eu 4, us 6"},
		{region.WriteWatermarks{CompleteUntil: until{"us": at(7)}, LeavingRegions: []string{"eu", "sa"}}, "eu 4, us 7"},
		{region.WriteWatermarks{CompleteUntil: until{"us": at(8)}}, "us 8"},
	} {
		if err := s.SaveWriteWatermarks(t.Context(), step.saved); err != nil {
			t.Fatal(err)
		}
		wantText(t, dsn, shown, step.want)
	}
}

// A region starts while a report runs, makes a view that is missing, and leaves the version of the schema to older builds.
func TestReports_OutlastAStart(t *testing.T) {
	dsn := database(t)
	_, session := openAt(t, dsn, 2)
	session.Close()
	exec(t, dsn, "create view own as select key from report.profile; drop view report.stock")
	conn, err := pgx.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	if _, err := conn.Exec(t.Context(), "begin; select from own, report.prefs, report.counter, report.tags, report.text, report.handle, report.complete"); err != nil {
		t.Fatal(err)
	}
	openAt(t, dsn, 2)
	wantText(t, dsn, "select version || ' ' || (select count(*) from own, report.stock) from schema_version", "5 0")
}

// A schema of that name may be somebody else's.
func TestReports_AreNotNeededToServe(t *testing.T) {
	host, port, user, name := guarded(t, "x")
	cfg := store.Config{DSN: fmt.Sprintf("host=%s port=%s user=%s dbname=%s password=x sslmode=disable", host, port, user, name)}
	const views = "select count(*)::text from pg_views where schemaname = 'report'"
	administer(t, name, "create schema report")
	_, session := openWith(t, cfg)
	session.Close()
	wantText(t, cfg.DSN, views, "0")
	administer(t, name, "alter schema report owner to "+user)
	openWith(t, cfg)
	wantText(t, cfg.DSN, views, "8")
}
