package store_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestPackedRow_GoAndSQLDecodeWhatWasStored(t *testing.T) {
	t.Parallel()
	names := []string{" ", `"`, "NULL", `\`, "a,b", "e\u0301", "{|}", "é", "😀"}
	values := []string{`""`, "", "2.000", `"\u001e\u001f\u0000"`, "{ \"a\":\t[1,\r\n2] }", `"\\"`, "1E400", `"日本😀"`, ""}
	versions := []crdt.Meta{
		{Stamp: math.MaxInt64, Origin: crdt.Origin{Region: "eu", Epoch: 12}, Seq: math.MaxInt64, Ordinal: math.MaxInt64},
		{Stamp: 5, Origin: us, Seq: 7, Ordinal: 1000},
		{Stamp: 5, Origin: us, Seq: 7, Ordinal: 1},
		{Stamp: 5, Origin: eu, Seq: 7, Ordinal: 1000},
	}
	for _, encoding := range []string{"UTF8", "SQL_ASCII"} {
		r, c := newPackingRig(t, encoded(t, encoding)), commitOf(nil)
		r.enable("")
		var want, got []string
		describe := func(name string, f crdt.Register) string {
			return fmt.Sprintf("%s|%s|%t|%d|%s|%d|%d", name, f.Value, f.Null, int64(f.Stamp), f.Origin.String(), f.Seq, f.Ordinal)
		}
		for i, name := range names {
			field := crdt.Register{Value: values[i], Null: values[i] == "", Meta: versions[i%len(versions)]}
			c.Rows.Prefs[state.Member{Key: "k", Name: name}] = &state.RowChange[crdt.Register]{New: field}
			want = append(want, describe(name, field))
		}
		r.must(r.Commit(t.Context(), c))
		r.want(`(select tombstones from prefs_packed),
			(select string_agg(format('%s|%s|%s|%s|%s|%s|%s', field, value, removed::text, stamp, origin, seq, ordinal), ' ' order by field) from prefs)`, "2 "+strings.Join(want, " "))
		r.must(r.store.Snapshot(t.Context(), func(s *store.Snapshot) error {
			for row, err := range s.Rows() {
				r.must(err)
				got = append(got, describe(row.MemberName, row.Register))
			}
			return nil
		}))
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", encoding, got, want)
		}
	}
}

// The query is that of release 0.4.0, with whose regions the digest is compared during an upgrade.
func TestDigest_OfPrefsIsThatOfOlderReleases(t *testing.T) {
	t.Parallel()
	r := newPackingRig(t, database(t))
	for range 2 {
		r.commit(setField("k", "é|😀", `"ü"`), setField("k", "removed", "0"), setField("k", "removed", ""))
		var row string
		r.must(r.Conn().QueryRow(t.Context(), "select concat_ws('|', stamp, origin, seq, ordinal, octet_length(field), field, value) from prefs where value is not null").Scan(&row))
		if d, err := r.store.Digest(t.Context(), region.DigestQuery{}); d.Classes["prefs"].Digest != store.DigestOfRow("k", row) {
			t.Errorf("%+v, %v is not the digest of %s", d.Classes["prefs"], err, row)
		}
		r.enable("")
	}
	r.want(versionAndRowCounts, "14 1 0 1")
}

func TestPackedRow_ChangesItsTableOnlyBeyondAMargin(t *testing.T) {
	t.Parallel()
	r := newPackingRig(t, database(t))
	r.enable("")
	for _, c := range [][2]int{{1400, 1}, {1800, 1}, {1900, 0}, {1600, 0}, {1400, 1}} {
		r.commit(setField("k", "a", strings.Repeat("1", c[0])))
		r.want(versionAndRowCounts, fmt.Sprint(14, c[1], 1-c[1], 1))
	}
	r.commit(setField("k", "a separator \x1f", "1"))
	r.want(versionAndRowCounts, "14 0 2 1")
}

func TestPrefs_ScansCoverBothTables(t *testing.T) {
	t.Parallel()
	ctx, r := t.Context(), newPackingRig(t, database(t))
	r.commit(setField("b", "x", "0"), setField("b", "x", ""), setField("b", "y", "1"))
	r.enable("")
	r.commit(setField("a", "x", "0"), setField("a", "x", ""), setField("a", "y", "1"))
	r.commit(setField("c", "x", "0"), setField("c", "x", ""), setField("c", "y", "0"), setField("c", "y", ""))
	r.want(versionAndRowCounts, "14 2 2 3")
	r.Close()
	r = newPackingRig(t, r.dsn)
	want := func(what, want string, got ...any) {
		t.Helper()
		if fmt.Sprintln(got...) != want+" <nil>\n" {
			t.Errorf("%s: got %v, want %s", what, got, want)
		}
	}
	all, due, err := r.store.EstimateGarbage(ctx, store.GarbageQuery{Kind: store.RemovedFields, Cutoff: time.Unix(1_900_000_000, 0), Stable: crdt.Vector{us: 2}})
	want("garbage", "4 2", all, due, err)
	counts, err := r.store.RowCounts(ctx)
	want("row counts", "4", counts.Tombstones, err)
	var after state.Member
	for _, next := range []string{"a x false", "b x false", "c x false", "c y true"} {
		page, err := r.store.FieldTombstones(ctx, after, 1)
		if len(page) != 1 {
			t.Fatalf("after %v: %v, %v", after, page, err)
		}
		after = page[0].Field
		want("tombstone", next, after.Key, after.Name, page[0].MayBeRecordsLastRow, err)
	}
	inUse, err := r.PinPrefixesToRegion(ctx, []string{"a", "b", "d"})
	want("prefixes in use", "map[a:prefs b:prefs]", inUse, err)
	page, err := r.store.List(ctx, region.Range{Class: region.Prefs, Limit: 5, MaxSkippedRows: 5}, 1000)
	var listed []string
	for _, item := range page.Items {
		listed = append(listed, fmt.Sprintf("%s %t %d", item.Key, item.Exists, len(item.Members)))
	}
	want("list", "[a true 1 b true 1 c true 0]", listed, err)
	waitForBloomFilters(r.t, r.store)
	for _, key := range []string{"a", "b", "c"} {
		_, _, exists, err := r.store.Prefs(ctx, key)
		want("existence of "+key, "true", exists, err)
	}
	found, err := r.store.FindErasable(ctx, region.Prefs, (&region.Subject{Keys: []string{"a", "b"}}).KeyRanges(), "", 10)
	want("erasable records", "2", len(found), err)
}

func waitForBloomFilters(t testing.TB, s *store.Store) {
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if !s.KnowsAllKeys() {
			return "the scan of keys has not ended"
		}
		return ""
	})
}
