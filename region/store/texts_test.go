package store_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

func edit(key string, at, remove int, insert string) region.Write {
	return region.Write{Op: region.SpliceText, Key: key, Text: region.TextArgs{Offset: at, RemoveCount: remove}, Value: insert}
}

// A text reads well in psql, and what is left to collect of it is found. From the first text on older builds refuse the
// database.
func TestTexts_AreRows(t *testing.T) {
	dsn := database(t)
	s, session := openAt(t, dsn, 1<<16)
	if v := number(t, dsn, "select version from schema_version"); v != 5 {
		t.Errorf("a database without texts has schema %d", v)
	}
	write := func(group ...region.Write) *state.Rows {
		t.Helper()
		rows := state.NewRows()
		for i := range group {
			rows.AddWriteReads(&group[i])
		}
		if err := session.LoadReadSet(t.Context(), rows); err != nil {
			t.Fatal(err)
		}
		if err := session.Commit(t.Context(), plan(t, session, rows, group)); err != nil {
			t.Fatal(err)
		}
		return rows
	}
	write(edit("a", region.EndOfText, 0, "Hello you"), edit("b", region.EndOfText, 0, "gone"))
	write(edit("a", 5, 1, ", "), edit("b", 0, 4, ""))
	if n := number(t, dsn, "select count(*) from text_value where (key, value) in (('a', 'Hello, you'), ('b', ''))"); n != 2 {
		t.Errorf("text_value has %d of 2 texts", n)
	}
	if v := number(t, dsn, "select version from schema_version"); v != 7 {
		t.Errorf("a database with texts has schema %d", v)
	}
	for after, want := range map[string][]string{"": {"a", "b"}, "a": {"b"}, "b": {}} {
		if got, err := s.TextsNeedingGC(t.Context(), after, 10); err != nil || !slices.Equal(got, want) {
			t.Errorf("after %q: %v, %v", after, got, err)
		}
	}
}

// The writer need not read a text that was loaded for it.
func TestTexts_AreLoadedForTheWriter(t *testing.T) {
	dsn := database(t)
	s, session := openAt(t, dsn, 1<<16)
	exec(t, dsn, "insert into text_run values ('k', 0, '', 0, '', 0, null, null, ''), ('k', 1000000, 'us', 1, 'Hello', 1, null, null, '')")
	if size, err := s.PreloadTexts(t.Context(), "k", "none"); size == 0 || err != nil {
		t.Fatal(size, err)
	}
	exec(t, dsn, "delete from text_run")
	rows := state.NewRows()
	rows.AddTextRead("k")
	rows.AddTextRead("none")
	if err := session.LoadReadSet(t.Context(), rows); err != nil || rows.Text["k"].String() != "Hello" || rows.Text["none"].String() != "" {
		t.Errorf("the writer has %q and %q, %v", rows.Text["k"], rows.Text["none"], err)
	}
	if value, at, err := s.Text(t.Context(), "k"); value != "Hello" || len(at) != 1 || err != nil {
		t.Errorf("a reader has %q at %v, %v", value, at, err)
	}
}

// A text in memory is there for the writer while others take long to read.
func TestTexts_InMemoryWaitForNoOthers(t *testing.T) {
	dsn := database(t)
	s, _ := openAt(t, dsn, 1<<16)
	if _, err := s.PreloadTexts(t.Context(), "k"); err != nil {
		t.Fatal(err)
	}
	conn, err := pgx.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.Background())
	if _, err := conn.Exec(t.Context(), "begin; lock table text_run"); err != nil {
		t.Fatal(err)
	}
	const others = 20
	for i := range others {
		go func() { _, _ = s.PreloadTexts(t.Context(), fmt.Sprint(i)) }()
	}
	for number(t, dsn, "select count(*) from pg_locks where not granted and relation = 'text_run'::regclass") == 0 {
		time.Sleep(10 * time.Millisecond)
	}
	limited, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	if _, err := s.PreloadTexts(limited, "k"); err != nil {
		t.Errorf("the text is in memory: %v", err)
	}
}

// Whoever reads texts in a long transaction, or indexes their table, does not keep a region from opening its database.
func TestTexts_AreReadWhileTheRegionStarts(t *testing.T) {
	dsn := database(t)
	_, session := openAt(t, dsn, 1<<16)
	session.Close()
	conn, err := pgx.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.Background())
	if _, err := conn.Exec(t.Context(), "begin; select from text_value; lock table text_run in share row exclusive mode"); err != nil {
		t.Fatal(err)
	}
	openAt(t, dsn, 1<<16)
}

func number(t *testing.T, dsn, query string) (n int) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.Background())
	if err := conn.QueryRow(t.Context(), query).Scan(&n); err != nil {
		t.Fatal(err)
	}
	return n
}
