package store_test

import (
	"fmt"
	"iter"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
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
		"tag":     tagWrites(region.AddTag, 1),
		"tags":    tagWrites(region.AddTag, 5),
		"shrunk":  append(tagWrites(region.AddTag, 9), tagWrites(region.RemoveTag, 8)...),
		"emptied": append(tagWrites(region.AddTag, 3), tagWrites(region.RemoveTag, 3)...),
		"expiry":  {{Op: region.PutProfile, Value: "1", Expires: region.ExpiryAt(time.Now().Add(time.Hour))}},
		"deleted": {{Op: region.PutProfile, Value: "1"}, {Op: region.DeleteRecord, RecordClass: region.Profile}},
	} {
		t.Run(name, func(t *testing.T) {
			s, session := openAt(t, database(t), 1<<16)
			waitForBloomFilters(t, s) // Until then, a commit caches only a few of its new sets and prefs.
			writeToAllKeys(t, session, writes...)
			checkCacheEstimate(t, s, session)
		})
	}
}

func TestCache_EstimatesItsMemoryAfterTombstonesAreCollected(t *testing.T) {
	tier.Full(t)
	tier.WithoutRaceDetector(t)
	dsn := database(t)
	s, session := openAt(t, dsn, 1<<16)
	waitForBloomFilters(t, s)
	writeToAllKeys(t, session, region.Write{Op: region.PutProfile, Value: "1"}, region.Write{Op: region.DeleteRecord, RecordClass: region.Profile})
	head := session.Head()
	horizon := state.GCHorizon{Stable: crdt.Vector{head.Origin: head.Seq}, MinClock: crdt.StampAt(time.Now().Add(time.Hour))}
	for keys := range keyBatches() {
		rows := state.NewRows()
		for _, key := range keys {
			rows.AddTombstoneGCReads(region.Ref{Class: region.Profile, Key: key})
		}
		if err := session.LoadReadSet(t.Context(), rows); err != nil {
			t.Fatal(err)
		}
		tx := state.NewTx("us", rows)
		for _, key := range keys {
			tx.CollectTombstones(region.Ref{Class: region.Profile, Key: key}, horizon)
		}
		if err := session.Commit(t.Context(), &store.Commit{Rows: rows, LedgerDelta: &tx.Ledger}); err != nil {
			t.Fatal(err)
		}
	}
	wantText(t, dsn, "select count(*)::text from life", "0") // No tombstone remains.
	checkCacheEstimate(t, s, session)
}

// keyBatches returns 5,000 keys in batches of 500.
func keyBatches() iter.Seq[[]string] {
	keys := make([]string, 5000)
	for i := range keys {
		keys[i] = fmt.Sprint("user:", i)
	}
	return slices.Chunk(keys, 500)
}

// writeToAllKeys applies each of the writes to every key of keyBatches.
func writeToAllKeys(t *testing.T, session *store.Session, writes ...region.Write) {
	for _, w := range writes {
		for keys := range keyBatches() {
			var batch []region.Write
			for _, w.Key = range keys {
				batch = append(batch, w)
			}
			mustCommit(t, session, batch...)
		}
	}
}

// tagWrites returns a write with the given operation for each of n tags.
func tagWrites(op region.Op, n int) (writes []region.Write) {
	for i := range n {
		writes = append(writes, region.Write{Op: op, Member: fmt.Sprint("user:", i)})
	}
	return writes
}

// checkCacheEstimate clears the cache, and compares its estimate with the memory that this frees.
func checkCacheEstimate(t *testing.T, s *store.Store, session *store.Session) {
	t.Helper()
	mustCommit(t, session, region.Write{Op: region.PutProfile, Key: "last", Value: "1"}) // The session keeps its last rows.
	before := liveHeap()
	estimated := float64(s.ClearCache())
	measured := before - liveHeap()
	if estimated < 1e6 {
		t.Fatalf("the cache has estimated %.0f bytes, too few for 5,000 records", estimated)
	}
	// The tombstones of one entry share a version vector, which the estimate counts for each of them.
	if measured > 1.2*estimated || measured < 0.6*estimated {
		t.Errorf("the cache has estimated %.0f bytes, and took %.0f", estimated, measured)
	}
	runtime.KeepAlive(session)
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
