package store_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// A connection keeps the generic plans that it has made, however much the tables grow.
func TestPrefs_QueriesReadFewRows(t *testing.T) {
	tier.Full(t)
	for _, isPacked := range []bool{false, true} {
		for _, tables := range []string{"new", "empty", "tiny"} {
			t.Run(fmt.Sprintf("packed %t, planned on %s tables", isPacked, tables), func(t *testing.T) {
				r := packingRig{headRig: headRig{t: t, dsn: database(t)}}
				r.store, r.Session = openWith(t, store.Config{DSN: r.dsn, CacheBytes: 1})
				r.exec("alter table prefs set (autovacuum_enabled = off); alter table prefs_packed set (autovacuum_enabled = off)")
				analyze := "vacuum analyze life, prefs_packed, prefs"
				if isPacked {
					r.enable("")
					analyze += "_field"
				}
				if waitForBloomFilters(r.t, r.store); tables == "tiny" {
					r.insertRecords(1, 2, isPacked)
				}
				if tables != "new" {
					r.exec(analyze)
				}
				r.checkRowsRead("at first")
				r.insertRecords(10_000, 14_000, isPacked)
				r.checkRowsRead("after growth")
				if tables == "new" {
					r.exec(analyze)
					r.checkRowsRead("with statistics")
				}
			})
		}
	}
}

// insertRecords adds records that have a value and a tombstone. The keys of the two tables alternate.
func (r packingRig) insertRecords(first, last int, alsoPacked bool) {
	r.exec(fmt.Sprintf(`insert into prefs_field select 'k/' || i, f, nullif(f, '2'), 1, 'eu', 1, 1 from generate_series(%d, %d) i, unnest('{1,2}'::text[]) f;
		insert into prefs_packed select 'k/' || i || 'p', translate('1,1,0;2,,0', ';,', chr(30) || chr(31)), 'eu', 1, 1, 1, 1 from generate_series(%[1]d, %[2]d) i where %[3]t`,
		first, last, alsoPacked))
}

func (r packingRig) checkRowsRead(when string) {
	const middle = "k/12000"
	ctx, s := r.t.Context(), r.store
	before, err := r.TuplesRead(ctx, "prefs")
	r.must(err)
	check := func(what string, limit int) func(any, error) {
		return func(_ any, err error) {
			r.must(err)
			after, err := r.TuplesRead(ctx, "prefs")
			if r.must(err); after-before > limit {
				r.t.Errorf("%s, %s reads %d tuples", when, what, after-before)
			}
			before = after
		}
	}
	for _, descending := range []bool{false, true} {
		check("a list", 200)(s.List(ctx, region.Range{Class: region.Prefs, After: middle, Descending: descending, Limit: 5, MaxSkippedRows: 10_000, Now: time.Now()}, 1<<20))
	}
	d, _ := index.Define("i", "prefs", "k", []string{"1"})
	check("the scan of keys", 1100)(s.ReadPrefsKeys(ctx, middle))
	check("an erasure's search", 200)(s.FindErasable(ctx, region.Prefs, (&region.Subject{Prefixes: []string{"k/"}}).KeyRanges(), middle, 5))
	check("a page of tombstones", 200)(s.FieldTombstones(ctx, state.Member{Key: middle}, 5))
	check("an index build", 200)(s.IndexSourceRows(ctx, d, index.SourceRow{Key: middle}, 5))
	check("the last key of an index", 200)(s.LastIndexSourceKey(ctx, d))
	check("a step of packing", 200)(s.NextToPack(ctx, 5))
	check("a pin", 200)(r.PinPrefixesToRegion(ctx, []string{"j"}))
	large, deletion := setField("w", "a", strings.Repeat("1", 2000)), region.Write{Op: region.DeleteRecord, RecordClass: region.Prefs, Key: "w"}
	for i, write := range []region.Write{large, large, setField("w", "a", "1"), setField("w", "a", ""), deletion, large, deletion} {
		r.commit(write)
		fields, _, _, err := s.Prefs(ctx, "w")
		check(fmt.Sprint("write ", i), 200)(fields, err)
	}
	r.must(s.Snapshot(ctx, func(snapshot *store.Snapshot) error {
		plan, err := snapshot.PlanOfPrefs()
		if regexp.MustCompile(`(^|->  )Sort `).MatchString(plan) {
			r.t.Errorf("%s, a snapshot sorts a whole table:\n%s", when, plan)
		}
		return err
	}))
}

func TestHandles_AreFoundByNameWithAPlanForTheEmptyTable(t *testing.T) {
	r := packingRig{headRig: headRig{t: t, dsn: database(t)}}
	r.store, r.Session = openWith(t, store.Config{DSN: r.dsn})
	for _, rows := range []int{0, 5000} {
		r.exec(fmt.Sprintf("insert into handle select i, i, 1, 'eu', 1, 1 from generate_series(1, %d) i", rows))
		_, err := r.store.Read(t.Context(), []region.Ref{{Class: region.Handle, Key: "999"}}, nil, 1<<20)
		r.must(err)
		_, err = r.store.List(t.Context(), region.Range{Class: region.Handle, After: "9", Limit: 5, MaxSkippedRows: 100}, 1<<20)
		r.must(err)
	}
	_, err := r.TuplesRead(t.Context(), "handle")
	r.must(err)
	wantText(t, r.dsn, "select string_agg(indexrelname, ' ') from pg_stat_user_indexes where relname = 'handle' and idx_tup_read > 0", "handle_pkey")
}
