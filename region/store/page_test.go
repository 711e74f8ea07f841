package store_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Of the records a to i, only a, h and i are visible. The others cost one row each to skip, or three if they are wide.
func TestList_SkipsABoundedNumberOfRows(t *testing.T) {
	t.Parallel()
	dsn := database(t)
	s, _ := openAt(t, dsn, 0)
	conn, err := pgx.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	now := time.Now()
	_, err = conn.Exec(t.Context(), `create temp view k as select key, key between 'b' and 'g' as gone from regexp_split_to_table('abcdefghi', '') key;
		insert into profile select key, '1', 1, 'eu', 1, 1 from k;
		insert into life select 'profile', key, 'expires', '`+string(region.ExpiryAt(now))+`', 1, 'eu', 1, 1 from k where gone;
		insert into handle (name, claimant, stamp, origin, seq, ordinal) select key, case when not gone then 'ada' end, 1, 'eu', 1, 1 from k;
		insert into counter (key, origin, p, n, ended) select key, origin, 1, 0, case when gone then 'eu=1' end from k, unnest('{ap,eu,us}'::text[]) origin;
		insert into text_run (key, place, origin, letter, value, seq, removed)
			select key, n, 'eu', n, 'x', 1, case when gone or n < 3 then 'eu=2' end from k, generate_series(1, 3) n;
		insert into tags select key, n, 'eu', n, case when gone or n < 3 then 1 else 2 end from k, generate_series(1, 3) n;
		insert into life select 'tags', key, 'cleared:eu', null, 1, 'eu', 1, 1 from k`)
	if err != nil {
		t.Fatal(err)
	}
	narrow := [2][]string{{"a>e", "hi>"}, {"ih>d", "a>"}} // the keys of each page and its Next, ascending and descending
	wide := [2][]string{{"a>c", ">e", ">g", "hi>"}, {"ih>f", ">d", ">b", "a>"}}
	for class, want := range map[region.Class][2][]string{region.Profile: narrow, region.Handle: narrow, region.Counter: wide, region.Text: wide, region.Tags: wide} {
		for direction, want := range want {
			var got []string
			r := region.Range{Class: class, Descending: direction == 1, Limit: 2, MaxSkippedRows: 4, Now: now}
			for more := true; more && len(got) < 10; {
				page, err := s.List(t.Context(), r, 1<<20)
				if err != nil {
					t.Fatal(err)
				}
				var keys strings.Builder
				for _, item := range page.Items {
					keys.WriteString(item.Key)
				}
				got, r.After, more = append(got, fmt.Sprint(&keys, ">", page.Next)), page.Next, page.More
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s, descending %t: the pages are %q, want %q", class, r.Descending, got, want)
			}
		}
	}
}

// Removed fields and the rows of a deleted record do not count, so garbage collection cannot change a tag.
func TestETag_IsTheSameInAllReads(t *testing.T) {
	t.Parallel()
	dsn := database(t)
	s, session := openAt(t, dsn, 0)
	mustCommit(t, session, region.Write{Op: region.DeleteRecord, RecordClass: region.Tags, Key: "other"}) // Readers now look for tombstones.
	exec(t, dsn, `insert into profile values ('k', '1', 7, 'eu.2', 8, 9);
		insert into prefs values ('k', 'a b', '1', 7, 'eu.2', 8, 9), ('k', 'Z', '2', 4, 'us', 5, 6),
			('k', 'Removed', null, 1, 'us', 1, 1), ('k', 'Deleted', '3', 1, 'ap', 1, 1), ('empty', 'removed', null, 1, 'us', 1, 1);
		insert into life values ('prefs', 'k', 'cleared:ap', null, 1, 'ap', 1, 1)`)
	inEU := crdt.Register{Meta: crdt.Meta{Stamp: 7, Origin: crdt.Origin{Region: "eu", Epoch: 2}, Ordinal: 9}}
	inUS := crdt.Register{Meta: crdt.Meta{Stamp: 4, Origin: crdt.Origin{Region: "us", Epoch: 1}, Ordinal: 6}}
	var none region.ETag
	for ref, want := range map[region.Ref]region.ETag{
		{Class: region.Profile, Key: "k"}:    none.With("", inEU),
		{Class: region.Prefs, Key: "k"}:      none.With("a b", inEU).With("Z", inUS),
		{Class: region.Prefs, Key: "empty"}:  none.With("removed", crdt.Register{Meta: inUS.Meta, Null: true}),
		{Class: region.Prefs, Key: "absent"}: none,
	} {
		_, got, ok, err := s.Profile(t.Context(), ref.Key)
		if ref.Class == region.Prefs {
			_, got, ok, err = s.Prefs(t.Context(), ref.Key)
		}
		if err != nil || got != want || ok != (want != none) {
			t.Errorf("%v: got %s, %t, %v; want %s", ref, got, ok, err, want)
		}
		if page, err := s.Read(t.Context(), []region.Ref{ref}, nil, 100); err != nil || page.Items[0].ETag != want {
			t.Errorf("%v: Read returns %+v, %v; want %s", ref, page, err, want)
		}
		page, err := s.List(t.Context(), region.Range{Class: ref.Class, Prefix: ref.Key, Limit: 1, MaxSkippedRows: 1}, 100)
		if err != nil || ok && page.Items[0].ETag != want {
			t.Errorf("%v: List returns %+v, %v; want %s", ref, page, err, want)
		}
	}
}
