package store_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// encoded creates an empty database with an encoding, and returns its address.
func encoded(t *testing.T, encoding string) string {
	t.Helper()
	dsn := database(t)
	cfg, err := pgx.ParseConfig(dsn)
	if err != nil {
		t.Fatal(err)
	}
	administer(t, "postgres", "drop database "+cfg.Database,
		"create database "+cfg.Database+" template template0 locale_provider libc locale 'C' encoding "+encoding)
	return dsn
}

func commitWrite(t *testing.T, session *store.Session, writes ...region.Write) error {
	t.Helper()
	rows := state.NewRows()
	for i := range writes {
		rows.AddWriteReads(&writes[i])
	}
	if err := session.LoadReadSet(t.Context(), rows); err != nil {
		return err
	}
	return session.Commit(t.Context(), plan(t, session, rows, writes))
}

func mustCommit(t *testing.T, session *store.Session, writes ...region.Write) {
	t.Helper()
	if err := commitWrite(t, session, writes...); err != nil {
		t.Fatal(err)
	}
}

func TestAcquire_RefusesANewDatabaseThatLacksCharacters(t *testing.T) {
	dsn := encoded(t, "LATIN1")
	if err := acquire(t, store.Config{DSN: dsn}); !errors.Is(err, store.ErrEncoding) || !strings.Contains(err.Error(), "LATIN1") {
		t.Errorf("got %v, want %v", err, store.ErrEncoding)
	}
	wantText(t, dsn, "select count(*)::text from pg_tables where schemaname = 'public'", "0")
}

func TestAcquire_RefusesTheDatabaseOfARunningRegion(t *testing.T) {
	dsn := database(t)
	openAt(t, dsn, 2)
	s, err := store.Open(t.Context(), store.Config{Region: "eu", DSN: dsn})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if _, err := s.AcquireWriterSession(t.Context(), time.Second); !errors.Is(err, store.ErrOtherRegion) {
		t.Errorf("got %v, want %v", err, store.ErrOtherRegion)
	}
}

func TestAcquire_SetsTheIsolationLevel(t *testing.T) {
	dsn := database(t)
	exec(t, dsn, "do $$ begin execute format('alter database %I set default_transaction_isolation = serializable', current_database()); end $$")
	_, session := openAt(t, dsn, 2)
	if got, err := session.Setting(t.Context(), "transaction_isolation"); got != "read committed" {
		t.Errorf("the isolation level is %q, %v", got, err)
	}
}

// The publication is older than the tables, and partitions are added after the start.
func TestPublication_EveryTableHasAReplicaIdentity(t *testing.T) {
	dsn := database(t)
	inEachTable := func(statement string) {
		t.Helper()
		exec(t, dsn, `do $$ declare name text; begin
			for name in select relname from pg_class where relkind = 'r' and relnamespace = 'public'::regnamespace and relname <> 'other'
			loop execute format('`+statement+`', name); end loop; end $$`)
	}
	exec(t, dsn, "create publication cdc for all tables; create table other (n int)")
	_, session := openAt(t, dsn, 2)
	for range 5 {
		mustCommit(t, session, edit("a", region.EndOfText, 0, "x"))
	}
	inEachTable("delete from %I where false")

	session.Close()
	inEachTable("alter table %I replica identity nothing")
	openAt(t, dsn, 2)
	inEachTable("delete from %I where false") // if this fails for a new table, add it to internalTablesPattern
	wantText(t, dsn, "select string_agg(relname, ' ') from pg_class where relreplident = 'f'", "schema_version")
}

// A backup locks schema_version, which releases have left without a replica identity.
func TestPublication_ARegionStartsDuringABackup(t *testing.T) {
	dsn := database(t)
	_, session := openAt(t, dsn, 2)
	mustCommit(t, session, edit("a", region.EndOfText, 0, "x"))
	exec(t, dsn, "alter table schema_version replica identity default; create publication cdc for all tables")
	mustCommit(t, session, edit("a", region.EndOfText, 0, "y"))
	session.Close()
	backup := begin(t, dsn)
	defer func() { _ = backup.Rollback() }()
	if _, err := backup.ExecContext(t.Context(), "lock schema_version in access share mode"); err != nil {
		t.Fatal(err)
	}
	_, session = openAt(t, dsn, 2)
	mustCommit(t, session, edit("a", region.EndOfText, 0, "z"))
}

func TestErrors_ARefusedStatementIsNotAnOutage(t *testing.T) {
	dsn := database(t)
	_, session := openAt(t, dsn, 2)
	exec(t, dsn, "alter table world add constraint closed check (false) not valid")
	err := session.SetMembership(t.Context(), region.World{Digest: "secret", Regions: []string{"us"}})
	if !errors.Is(err, region.ErrUnavailable) || !store.IsStatementError(err) {
		t.Fatalf("got %v", err)
	}
	if text := err.Error(); !strings.Contains(text, `"closed" (SQLSTATE 23514)`) || strings.Contains(text, "not available") || strings.Contains(text, "secret") {
		t.Errorf("the error is %q", text)
	}
}

func TestReports_DecodeUnicodeEscapes(t *testing.T) {
	for _, encoding := range []string{"UTF8", "SQL_ASCII"} {
		t.Run(encoding, func(t *testing.T) {
			dsn := encoded(t, encoding)
			_, session := openAt(t, dsn, 0)
			session.Close()
			// A start replaces the function and the view of an older build.
			exec(t, dsn, `create or replace function report.lenient_jsonb(value text) returns jsonb language sql as 'select value::jsonb';
				create or replace view report.profile as
				select key, value::jsonb, now() as written_at, origin as written_in, false as hidden, now() as expires from profile`)
			s, session := openAt(t, dsn, 0)
			if problems := s.Problems(); len(problems) > 0 {
				t.Errorf("got %v, want no problem", problems)
			}
			for value, want := range map[string]string{
				`"Zo\u00eb, Zoë, 5 \u20AC"`:              "Zoë, Zoë, 5 €",
				`"\u007f\u0080\u07ff\u0800\uffff"`:       "\u007f\u0080\u07ff\u0800\uffff",
				`"\ud800\udc00\uD83D\uDE00\udbff\udfff"`: "\U00010000\U0001f600\U0010ffff",
				`"\\u00eb\\\u00eb\u0022\"\n\u0000"`:      "\\u00eb\\ë\"\"\n\ufffd",
			} {
				mustCommit(t, session, region.Write{Op: region.PutProfile, Key: "k", Value: value})
				wantText(t, dsn, "select value #>> '{}' from report.profile", want)
			}
		})
	}
}
