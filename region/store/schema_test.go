package store_test

import (
	"context"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region/store"
)

// An update that touches an index costs twice as much, and leaves the index larger.
func TestSchema_UpdatesTouchNoIndex(t *testing.T) {
	dsn := database(t)
	openAt(t, dsn, 1<<16)
	tables := map[string]string{
		"profile": `insert into profile values ('k', 'v', 1, 'us', 1, 1) on conflict (key) do update set value = 'w', stamp = profile.stamp + 1`,
		"counter": `insert into counter values ('k', 'us', 1, 0) on conflict (key, origin) do update set p = counter.p + 1`,
		"tags":    `insert into tags values ('k', 't', 'us', 1, 1) on conflict (key, tag, origin) do update set ordinal = tags.ordinal + 1`,
		"prefs": `insert into prefs values ('k', 'f', 'v', 1, 'us', 1, 1)
			on conflict (key, field) do update set value = 'w', stamp = prefs.stamp + 1`,
		"prefs_packed": `insert into prefs_packed values ('k', 'v', 'us', 0, 1, 1, 1)
			on conflict (key) do update set fields = prefs_packed.fields || 'w', tombstones = 0`,
	}
	conn, err := pgx.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.Background())
	for table, write := range tables {
		for range 5 {
			if _, err := conn.Exec(t.Context(), write); err != nil {
				t.Fatal(err)
			}
		}
		var updates, within int
		if _, err := conn.Exec(t.Context(), "select pg_stat_force_next_flush()"); err != nil {
			t.Fatal(err)
		}
		err := conn.QueryRow(t.Context(), "select n_tup_upd, n_tup_hot_upd from pg_stat_user_tables where relname = $1", table).Scan(&updates, &within)
		if err != nil || updates != 4 || within != updates {
			t.Errorf("%s: %d of %d updates touched no index (%v)", table, within, updates, err)
		}
	}
}

func TestSchema_FileDescribesTheWholeDatabase(t *testing.T) {
	r := newPackingRig(t, database(t))
	r.commit(writesOfAllClasses("k", 0)...)
	rest := store.SchemaSQL
	_, paragraphs := store.SchemaParagraphs()
	for _, paragraph := range paragraphs {
		rest = strings.Replace(rest, paragraph, "", 1)
	}
	if rest = strings.TrimSpace(regexp.MustCompile("--.*").ReplaceAllString(rest, "")); rest != "" {
		t.Errorf("this is never run:\n%s", rest)
	}
	var names []string
	for _, match := range regexp.MustCompile(`(?m)^create (?:or replace )?(?:table|index|view) (\w+)`).FindAllStringSubmatch(store.SchemaSQL, -1) {
		names = append(names, match[1])
	}
	listed := "'{" + strings.Join(names, ",") + "}'::text[]"
	for range 2 {
		r.want("array(select name from unnest("+listed+") name where to_regclass(name) is null)", "{}")
		r.want("array(select relname from pg_class where relkind = 'r' and relnamespace = 'public'::regnamespace and relname <> all("+listed+") and relname !~ '^("+store.GeneratedTablesPattern+")$')", "{}")
		r.enable("")
	}
}
