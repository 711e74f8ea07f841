package store_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

// describeSet returns the tags, Next and the size.
func describeSet(item region.Item) string {
	return fmt.Sprintf("%v>%s of %d", item.MemberNames(), item.Next, item.Size)
}

func wantTagPage(t *testing.T, s *store.Store, key string, q region.TagQuery, want string) {
	t.Helper()
	if item, err := s.TagPage(t.Context(), key, q); err != nil || describeSet(item) != want || item.Exists != (item.Size > 0) {
		t.Errorf("%s %+v: got %s, exists %t, %v; want %s", key, q, describeSet(item), item.Exists, err, want)
	}
}

func TestTagPage_SelectsLiveTagsInByteOrder(t *testing.T) {
	t.Parallel()
	dsn := database(t)
	s, _ := openAt(t, dsn, 0)
	const expires = "2999-01-01T00:00:00.000Z"
	exec(t, dsn, `insert into tags select 'k', tag, origin, 1, 2 from unnest('{Z,a,é}'::text[]) tag, unnest('{eu,us.2}'::text[]) origin;
		insert into tags values ('k', 'b', 'eu', 1, 1), ('k', 'c', 'eu', 1, 1), ('k', 'c', 'ap', 1, 1);
		insert into tags select 'm' || i, n, 'eu', 1, 1 from generate_series(10, 49) i, generate_series(1, i) n;
		insert into life values ('tags', 'k', 'cleared:eu', null, 1, 'eu', 1, 1), ('tags', 'k', 'expires', '`+expires+`', 1, 'eu', 2, 1)`)
	for want, q := range map[string]region.TagQuery{
		"[]> of 4":        {},
		"[Z a]>a of 4":    {Limit: 2},
		"[c é]> of 4":     {Limit: 2, After: "a"},
		"[Z a c é]> of 4": {Limit: 4},
		"[é c]>c of 4":    {Limit: 2, Descending: true},
		"[a Z]> of 4":     {Limit: 9, Descending: true, After: "c"},
		"[Z c]> of 4":     {Limit: 1, Has: []string{"c", "b", "x", "Z", "c"}},
	} {
		wantTagPage(t, s, "k", q, want)
	}
	wantTagPage(t, s, "absent", region.TagQuery{Limit: 1}, "[]> of 0")

	all := region.Range{Class: region.Tags, Limit: 100, TagLimit: new(1), MaxSkippedRows: 1, Now: time.Now()}
	page, err := s.List(t.Context(), all, 1000)
	if err != nil || len(page.Items) != 41 || page.More || page.Items[0].Expires != expires || describeSet(page.Items[40]) != "[1]>1 of 49" {
		t.Errorf("the list is %+v, %v", page, err)
	}
	if page, err := s.List(t.Context(), all, 2); err != nil || len(page.Items) != 3 || page.Next != "m11" {
		t.Errorf("the list of 2 bytes is %+v, %v", page, err)
	}
	page, err = s.Read(t.Context(), []region.Ref{{Class: region.Tags, Key: "k"}}, map[int]region.TagQuery{0: {Limit: 3}}, 2)
	if err != nil || !page.More || len(page.Items) > 0 {
		t.Errorf("the read of 2 bytes is %+v, %v", page, err)
	}
}

func TestTagPage_ReadsABoundedNumberOfRows(t *testing.T) {
	t.Parallel()
	dsn := database(t)
	s, session := openAt(t, dsn, 0)
	wantTagPage(t, s, "k", region.TagQuery{Limit: 1}, "[]> of 0") // The first plans are made for an empty table.
	exec(t, dsn, "insert into tags select 'k', to_char(i, 'fm00000'), 'eu', i, 1 from generate_series(1, 12000) i")
	wantRead := func(q region.TagQuery, most int) {
		t.Helper()
		if n, err := s.IndexEntriesRead(t.Context(), "k", q); err != nil || n == 0 || n > most {
			t.Errorf("%+v read %d index entries, %v; want 1 to %d", q, n, err, most)
		}
	}
	wantRead(region.TagQuery{}, 12000)
	mustCommit(t, session, region.Write{Op: region.AddTag, Key: "k", Member: "new"})
	for range 2 {
		for _, after := range []string{"", "06000"} {
			wantRead(region.TagQuery{Limit: 5, After: after}, 10)
			wantRead(region.TagQuery{Limit: 5, After: after, Descending: true}, 10)
		}
		wantRead(region.TagQuery{Has: []string{"00001", "11999", "x"}}, 10)
		exec(t, dsn, "analyze tags")
	}
	wantTagPage(t, s, "k", region.TagQuery{}, "[]> of 12001")

	exec(t, dsn, "insert into life values ('tags', 'k', 'cleared:eu', null, 1, 'eu', 1, 1)")
	session.Close()
	reopenSession(t, s)
	wantTagPage(t, s, "k", region.TagQuery{Limit: 5}, "[]>10006 of 1")
	wantTagPage(t, s, "k", region.TagQuery{Limit: 5, After: "10006"}, "[new]> of 1")
	wantTagPage(t, s, "k", region.TagQuery{Limit: 5, Descending: true}, "[new]> of 1")
	wantRead(region.TagQuery{Limit: 5}, 10_010)
}

func TestTagPage_ALargeSetIsCountedOnceAndDelaysNoOtherRead(t *testing.T) {
	t.Parallel()
	dsn := database(t)
	s, _ := openAt(t, dsn, 0)
	exec(t, dsn, `insert into tags select key, i, 'eu', i, 1
		from (values ('small', 999), ('large', 1000), ('popular', 3000)) sets(key, n), generate_series(1, n) i`)
	release := s.BlockLongCounts()
	var readers sync.WaitGroup
	var entriesRead atomic.Int64
	for range 6 {
		readers.Go(func() {
			n, err := s.IndexEntriesRead(t.Context(), "popular", region.TagQuery{})
			if entriesRead.Add(int64(n)); err != nil {
				t.Error(err)
			}
		})
	}
	shortCtx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	if _, err := s.TagPage(shortCtx, "large", region.TagQuery{}); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a long count did not wait for its turn: %v", err)
	}
	wantTagPage(t, s, "small", region.TagQuery{Limit: 1}, "[1]>1 of 999")
	release()
	readers.Wait()
	if n := entriesRead.Load(); n != 3000 {
		t.Errorf("the counts read %d index entries, want 3000", n)
	}
	wantTagPage(t, s, "large", region.TagQuery{Has: []string{"7"}}, "[7]> of 1000")
	defer s.BlockLongCounts()()
	wantTagPage(t, s, "popular", region.TagQuery{Limit: 1}, "[1]>1 of 3000")
}

func reopenSession(t *testing.T, s *store.Store) {
	t.Helper()
	session, err := s.AcquireWriterSession(t.Context(), time.Minute)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(session.Close)
	if err := session.ConfirmDurable(t.Context()); err != nil {
		t.Fatal(err)
	}
	session.EnableReads()
}
