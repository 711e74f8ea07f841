package store_test

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// The flag -cache-size bounds a region's memory only if the cache knows what its records take. The test is not parallel,
// because it measures the heap.
func TestCache_EstimatesItsMemory(t *testing.T) {
	tier.Full(t)
	tier.WithoutRaceDetector(t) // With the detector, the allocator gives each short string 16 bytes of its own.
	fields := []region.Field{{Name: "city", Value: `"Berlin"`}, {Name: "theme", Value: `"dark"`}}
	for name, writes := range map[string][]region.Write{
		"profile": {{Op: region.PutProfile, Value: `{"city":"Berlin"}`}},
		"prefs":   {{Op: region.PatchPrefs, Fields: fields}},
		"counter": {{Op: region.IncrCounter, Amount: 1}},
		"stock":   {{Op: region.AddStock, Amount: 1}},
		"tag":     {{Op: region.AddTag, Member: "user:1"}},
		"tags":    {{Op: region.AddTag, Member: "user:1"}, {Op: region.AddTag, Member: "user:2"}, {Op: region.AddTag, Member: "user:3"}},
		"expiry":  {{Op: region.PutProfile, Value: "1", Expires: region.ExpiryAt(time.Now().Add(time.Hour))}},
		"deleted": {{Op: region.PutProfile, Value: "1"}, {Op: region.DeleteRecord, RecordClass: region.Profile}},
	} {
		t.Run(name, func(t *testing.T) {
			s, session := openAt(t, database(t), 1<<16)
			waitForBloomFilters(t, s) // Until then, a commit caches only a few of its new sets and prefs.
			for _, w := range writes {
				for batch := range 10 {
					var some []region.Write
					for i := range 500 {
						w.Key = fmt.Sprint("user:", batch, i)
						some = append(some, w)
					}
					mustCommit(t, session, some...)
				}
			}
			mustCommit(t, session, region.Write{Op: region.PutProfile, Key: "last", Value: "1"}) // The session keeps its last rows.
			before := liveHeap()
			estimated := float64(s.ClearCache())
			measured := before - liveHeap()
			if estimated < 1e6 {
				t.Fatalf("the cache has estimated %.0f bytes, too few for 5,000 records", estimated)
			}
			if measured > 1.2*estimated || measured < 0.7*estimated {
				t.Errorf("the cache has estimated %.0f bytes, and took %.0f", estimated, measured)
			}
			runtime.KeepAlive(session)
		})
	}
}

// A Go map keeps its memory when keys are deleted, so each class could hold on to that of its largest size.
func TestCache_ReleasesTheMemoryOfEvictedClasses(t *testing.T) {
	tier.Full(t)
	tier.WithoutRaceDetector(t)
	s, session := openWith(t, store.Config{DSN: database(t), EntriesPerPartition: 1 << 16, CacheBytes: 2 << 20})
	waitForBloomFilters(t, s)
	for class, w := range []region.Write{
		{Op: region.IncrCounter, Amount: 1},
		{Op: region.AddStock, Amount: 1},
		{Op: region.AddTag, Member: "user:1"},
		{Op: region.PutProfile, Value: "1", Expires: region.ExpiryAt(time.Now().Add(time.Hour))},
		{Op: region.PatchPrefs, Fields: []region.Field{{Name: "city", Value: `"Berlin"`}}},
	} {
		for batch := range 30 {
			var some []region.Write
			for i := range 500 {
				w.Key = fmt.Sprint("user:", class, batch, i)
				some = append(some, w)
			}
			mustCommit(t, session, some...)
		}
	}
	before := liveHeap()
	estimated := float64(s.ClearCache())
	measured := before - liveHeap()
	if estimated < 2e6 || measured > 1.3*estimated {
		t.Errorf("a full cache of 2 MiB has estimated %.0f bytes, and took %.0f", estimated, measured)
	}
	runtime.KeepAlive(session)
}

func liveHeap() float64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // The second collection empties each sync.Pool.
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc)
}
