package rowcache

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/crdt"
)

func isCached(c *classes, key string) bool {
	return c.Profile.Read(key, func(string, crdt.Register) {})
}

func TestCache_AllTablesShareOneBudget(t *testing.T) {
	c := newShared()
	c.MaxBytes = 256 << 10
	for i := range 1000 {
		value, key := strings.Repeat("v", i%8<<10), fmt.Sprint(i)
		c.Update(profiles(value, key, fmt.Sprint(i/2)), nil)
		c.Prefs.Lease([]string{key})(Rows[crdt.Register]{key: {{Name: "f", Value: written(value)}}}, nil)
		newText(c, key, 10)
		total := 0
		for _, shard := range slices.Concat(c.Profile.records.shards[:], c.Prefs.records.shards[:]) {
			for key, s := range shard.slots {
				total += keyOverheadBytes + len(key) + c.Profile.newRecord(s.rows).bytes
			}
		}
		for _, shard := range c.Text.texts.shards {
			for key, s := range shard.slots {
				total += keyOverheadBytes + len(key) + s.cached.doc.Size()
			}
		}
		if total != c.Stats().Bytes || total > c.MaxBytes || i > 100 && total < c.MaxBytes*9/10 {
			t.Fatalf("after %d rounds the tables hold %d bytes, and %d by the cache's count, of %d", i, total, c.Stats().Bytes, c.MaxBytes)
		}
	}
}

// Each imported record is prefetched, read by the writer and committed. The import is twenty times as large as the cache.
func TestCache_AnImportKeepsTheWorkingSet(t *testing.T) {
	c, value := newShared(), strings.Repeat("v", 1000)
	c.MaxBytes = 1 << 20
	for i := range 300 {
		c.Update(profiles(value, fmt.Sprint("read", i), fmt.Sprint("written", i)), nil)
		c.Update(profiles(value, fmt.Sprint("written", i)), nil)
		isCached(c, fmt.Sprint("read", i))
	}
	for i := range 20_000 {
		key := fmt.Sprint("imported", i)
		c.Profile.Lease([]string{key})(nil, nil)
		c.Profile.FillFromCache(profiles("", key).Profile)
		c.Update(profiles(value, key), nil)
	}
	for i := range 300 {
		if !isCached(c, fmt.Sprint("read", i)) || !isCached(c, fmt.Sprint("written", i)) {
			t.Fatalf("record %d of the working set was evicted", i)
		}
	}
	if isCached(c, "imported0") {
		t.Error("nothing was evicted")
	}
}

func TestCache_ANewWorkingSetReplacesTheOld(t *testing.T) {
	c, value := newShared(), strings.Repeat("v", 1000)
	c.MaxBytes = 1 << 20
	random := rand.New(rand.NewPCG(1, 1))
	for _, set := range []string{"old", "new"} {
		lateMisses := 0
		for i := range 30_000 {
			if key := fmt.Sprint(set, random.IntN(700)); !isCached(c, key) {
				c.Update(profiles(value, key), nil)
				lateMisses += i / 29_000
			}
		}
		if lateMisses > 10 {
			t.Errorf("%d of the last 1,000 reads of the %s working set missed", lateMisses, set)
		}
	}
}

func TestCache_BulkWorkUpdatesRecordsButAddsNone(t *testing.T) {
	c := newShared()
	c.Profile.BeginKeyScan().Add(nil, true)
	c.Update(profiles("old", "cached"), nil)
	rows := profiles("new", "cached", "created")
	rows.IsBulk = true
	c.Update(rows, nil)
	value := ""
	if c.Profile.Read("cached", func(_ string, r crdt.Register) { value = r.Value }); value != "new" {
		t.Errorf("the cached record has the value %q", value)
	}
	if c.Profile.Has("created") {
		t.Error("the new record is cached, or counts as absent")
	}
}
