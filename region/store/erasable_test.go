package store_test

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
)

// The names of one claimant are read once, and not once for each page.
func TestClaimed_ReadsEachNameOnce(t *testing.T) {
	const names = 20_000
	dsn := database(t)
	s, _ := openAt(t, dsn, 0)
	exec(t, dsn, `insert into handle (name, claimant, stamp, origin, seq, ordinal)
		select claimant || ':' || n, claimant, 1, 'us', 1, n from generate_series(1, $1::int / 2) n, unnest(array['p/4', 'p/4/phone', 'p/42']) claimant`, names)
	spans, found := region.Subject{Prefixes: []string{"p/4/"}}.KeyRanges().Claimants, map[string]bool{}
	for after := (region.ErasureMatch{}); ; {
		page, err := s.HandlesByClaimant(t.Context(), spans, after, 250)
		if err != nil {
			t.Fatal(err)
		}
		if len(page) == 0 {
			break
		}
		for _, after = range page {
			found[after.Key] = true
		}
	}
	if len(found) != names {
		t.Errorf("found %d names of %d", len(found), names)
	}
	s.Close() // a connection reports its statistics when it ends
	read := 0
	for end := time.Now().Add(time.Minute); read < names && time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		read = number(t, dsn, `select (seq_tup_read + (select sum(idx_tup_read) from pg_stat_user_indexes where relname = 'handle'))::bigint
			from pg_stat_user_tables where relname = 'handle'`)
	}
	if read < names || read > 3*names {
		t.Errorf("%d rows were read for %d names", read, names)
	}
}
