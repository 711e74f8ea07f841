package store_test

import (
	"database/sql"
	"testing"
	"time"

	_ "github.com/lib/pq"

	"github.com/pangea-db/pangea/region/store"
)

// Few rows are counted, many estimated.
func TestCounts_AreExactWhileFew(t *testing.T) {
	dsn := database(t)
	s, _ := openAt(t, dsn, 0)
	insert := func(first, last int) {
		exec(t, dsn, `insert into prefs (key, field, value, stamp, origin, seq, ordinal)
			select n::text, 'f', case when n % 2 = 0 then '1' end, 1, 'us', 1, n from generate_series($1::int, $2::int) n`, first, last)
		exec(t, dsn, `insert into idempotency (key, hash, outcome, value, vector, position, seq)
			select n::text, '', 1, '', '', '', 1 from generate_series($1::int, $2::int) n`, first, last)
	}
	insert(1, 3000)
	if c, err := s.RowCounts(t.Context()); err != nil || c != (store.RowCounts{IdempotencyKeys: 3000, Tombstones: 1500}) {
		t.Errorf("counts %+v, %v", c, err)
	}
	insert(3001, 60_000)
	exec(t, dsn, "vacuum analyze prefs")
	exec(t, dsn, "vacuum analyze idempotency")
	if c, err := s.RowCounts(t.Context()); err != nil || c.IdempotencyKeys/5000 != 12 || (c.Tombstones+2500)/5000 != 6 {
		t.Errorf("counts %+v, %v", c, err)
	}
}

// What is written makes the database larger, and its write-ahead log longer; a role that
// may not see the latter's directory gets the rest.
func TestSizes_GrowWithWhatIsWritten(t *testing.T) {
	dsn := database(t)
	s, _ := openAt(t, dsn, 0)
	before, err := s.DiskUsage(t.Context())
	if err != nil || before.WALBytes <= 0 {
		t.Fatalf("got %+v, %v", before, err)
	}
	exec(t, dsn, `insert into profile (key, value, stamp, origin, seq, ordinal)
		select n::text, repeat(md5(n::text), 30), 1, 'us', 1, n from generate_series(1, 2000) n`)
	after, err := s.DiskUsage(t.Context())
	if err != nil || after.DatabaseBytes-before.DatabaseBytes < 1<<20 || after.WALBytesWritten-before.WALBytesWritten < 1<<20 {
		t.Errorf("got %+v after %+v, %v: want 1 MiB more", after, before, err)
	}
	exec(t, dsn, "drop role if exists stranger")
	exec(t, dsn, "create role stranger")
	stranger, err := store.Open(t.Context(), store.Config{DSN: dsn + " options='-c role=stranger'", Region: "us"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(stranger.Close)
	if z, err := stranger.DiskUsage(t.Context()); err != nil || z.WALBytes != -1 || z.DatabaseBytes < after.DatabaseBytes {
		t.Errorf("a stranger got %+v, %v: want all but the log's directory", z, err)
	}
}

// A key is purged when it is old enough, not before.
func TestPurgeIdempotencyKeys_ByAge(t *testing.T) {
	dsn := database(t)
	s, _ := openAt(t, dsn, 0)
	exec(t, dsn, `insert into idempotency (key, hash, outcome, value, vector, position, seq, at)
		select n::text, '', 1, '', '', '', 1, now() - make_interval(hours => n) from generate_series(1, 30) n`)
	for _, want := range []int64{4, 3, 0} { // 24 to 30
		if n, err := s.PurgeIdempotencyKeys(t.Context(), 24*time.Hour, 4); err != nil || n != want {
			t.Errorf("purged %d, %v; want %d", n, err, want)
		}
	}
}

// exec changes the database behind the store's back.
func exec(t *testing.T, dsn, query string, args ...any) {
	t.Helper()
	db, err := sql.Open("postgres", dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.ExecContext(t.Context(), query, args...); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
}
