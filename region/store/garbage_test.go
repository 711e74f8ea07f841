package store_test

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

func TestEstimateGarbage(t *testing.T) {
	dsn := database(t)
	s, _ := openAt(t, dsn, 1<<16)
	now := time.Now()
	add := func(prefix, part string, expires time.Duration, origin string, n int) {
		exec(t, dsn, "insert into life select 'tags', $1::text || i, $2, $3, 1, $4, i, i from generate_series(1, $5::int) i", prefix, part, string(region.ExpiryAt(now.Add(expires))), origin, n)
	}
	want := func(kind store.GarbageKind, wantAll, wantCollectable, tolerance int) {
		t.Helper()
		all, collectable, err := s.EstimateGarbage(t.Context(), store.GarbageQuery{
			Kind: kind, Pins: region.Pins{"pinned": "us"}, Now: now, Cutoff: now.Add(-time.Minute), Stable: crdt.Vector{{Region: "us", Epoch: 1}: 40},
		})
		if err != nil || max(all-wantAll, wantAll-all, collectable-wantCollectable, wantCollectable-collectable) > tolerance {
			t.Errorf("kind %d: %d items of which %d can be collected (%v), want %d and %d", kind, all, collectable, err, wantAll, wantCollectable)
		}
	}
	add("old", "expires", -time.Hour, "us", 100)
	add("recent", "expires", -time.Second, "us.2", 10)
	add("live", "expires", time.Hour, "us", 7)
	add("pinned", "expires", -time.Hour, "us", 3)
	add("remote", "expires", -time.Hour, "eu", 5)
	add("deleted", "deleted:us", 0, "us", 60)
	add("deleted", "cleared:us", 0, "us", 50)
	exec(t, dsn, "insert into prefs (key, field, stamp, origin, seq, ordinal) select 'k', i, 1, 'us', i, i from generate_series(1, 45) i")
	want(store.ExpiredHere, 110, 40, 0)
	want(store.ExpiredPinned, 3, 3, 0)
	want(store.ExpiredElsewhere, 5, 0, 0)
	want(store.RecordTombstones, 60, 40, 0)
	want(store.HiddenRecords, 50, 50, 0)
	want(store.RemovedFields, 45, 40, 0)
	add("many", "expires", -time.Hour, "eu", 110_000)
	want(store.ExpiredElsewhere, 110_000, 0, 11_000)
	if all, _, err := s.EstimateGarbage(t.Context(), store.GarbageQuery{Kind: store.ExpiredElsewhere, Now: now}); err != nil || all < 99_000 {
		t.Errorf("without pins and a stable vector: %d items, %v", all, err)
	}
}
