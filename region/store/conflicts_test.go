package store_test

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

// Each epoch counts its own conflicts, also one that an older build began.
func TestConflicts_AreNumberedByEpoch(t *testing.T) {
	dsn := database(t)
	s, session := openAt(t, dsn, 0)
	lose(t, dsn, 2)
	begin := func(epoch uint32) {
		t.Helper()
		if err := session.BeginEpoch(t.Context(), epoch, region.NoSuspicion); err != nil {
			t.Fatal(err)
		}
		lose(t, dsn, 2)
	}
	begin(2)
	begin(70_000)
	wantConflicts(t, s, "us.70000-2 us.70000-1 us.2-2 us.2-1 us-2 us-1")
	session.Close()
	exec(t, dsn, "update log_head set epoch = 70001")
	_, session = openAt(t, dsn, 0)
	lose(t, dsn, 1)
	session.Close()
	s, _ = openAt(t, dsn, 0)
	lose(t, dsn, 1)
	wantConflicts(t, s, "us.70001-2 us.70001-1 us.70000-2 us.70000-1 us.2-2 us.2-1 us-2 us-1")
}

// Conflicts go oldest first, so many at a time, until the newest are left, of whatever epoch.
func TestPrune_KeepsTheNewest(t *testing.T) {
	dsn := database(t)
	s, session := openAt(t, dsn, 0)
	lose(t, dsn, 1800)
	if err := session.BeginEpoch(t.Context(), 9, region.NoSuspicion); err != nil {
		t.Fatal(err)
	}
	lose(t, dsn, 700)
	for _, want := range []int64{1000, 500, 0} {
		if n, err := s.PurgeConflicts(t.Context(), 1000, 1000); err != nil || n != want {
			t.Errorf("pruned %d, %v; want %d", n, err, want)
		}
	}
	kept, _, err := s.Conflicts(t.Context(), region.ConflictFilter{}, math.MaxInt64, 5000)
	if err != nil || len(kept) != 1000 || kept[0].ID.String() != "us.9-700" || kept[999].ID.String() != "us-1501" {
		t.Errorf("kept %d conflicts, %v", len(kept), err)
	}
	if c, err := s.RowCounts(t.Context()); err != nil || c != (store.RowCounts{Conflicts: 1000}) {
		t.Errorf("counts %+v, %v", c, err)
	}
}

// lose writes down n lost writes.
func lose(t *testing.T, dsn string, n int) {
	t.Helper()
	exec(t, dsn, `insert into conflicts (class, key, reason, lost_stamp, lost_origin, lost_seq, lost_ordinal, won_stamp, won_origin, won_seq, won_ordinal)
		select 'profile', n::text, 'concurrent', 1, 'us', n, n, 2, 'eu', n, n from generate_series(1, $1::int) n`, n)
}

func wantConflicts(t *testing.T, s *store.Store, want string) {
	t.Helper()
	conflicts, _, err := s.Conflicts(t.Context(), region.ConflictFilter{}, math.MaxInt64, 100)
	var got []string
	for _, c := range conflicts {
		got = append(got, fmt.Sprint(c.ID))
	}
	if err != nil || strings.Join(got, " ") != want {
		t.Errorf("got %v, %v; want %s", got, err, want)
	}
}

func TestConflicts_AreFilteredInABoundedScan(t *testing.T) {
	t.Parallel()
	dsn := database(t)
	s, _ := openAt(t, dsn, 0)
	exec(t, dsn, "drop index conflicts_at; alter table conflicts set unlogged") // This speeds up the insert.
	lose(t, dsn, 100_002)
	for _, c := range []struct {
		filter region.ConflictFilter
		before int64
		want   string // the keys, and next
	}{
		{region.ConflictFilter{Key: "3"}, math.MaxInt64, "[3] 3"},
		{region.ConflictFilter{Key: "2"}, math.MaxInt64, "[] 3"},
		{region.ConflictFilter{Key: "2"}, 3, "[2] 0"},
		{region.ConflictFilter{Class: region.Profile, Prefix: "9"}, math.MaxInt64, "[99999 99998] 0"},
		{region.ConflictFilter{Class: region.Prefs}, 100, "[] 0"},
		{region.ConflictFilter{Prefix: "%"}, 100, "[] 0"},
	} {
		found, next, err := s.Conflicts(t.Context(), c.filter, c.before, 2)
		var keys []string
		for _, conflict := range found {
			keys = append(keys, conflict.Key)
		}
		if got := fmt.Sprint(keys, next); err != nil || got != c.want {
			t.Errorf("%+v before %d: got %s, %v; want %s", c.filter, c.before, got, err, c.want)
		}
	}
}
