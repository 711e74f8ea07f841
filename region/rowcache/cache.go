// Package rowcache caches the rows that a region's writer and readers have used most recently.
//
// Only the writer changes the tables, and only while it holds the region's database lock (I12). A cached row is
// therefore valid until the writer overwrites it or the writer's session ends. Handles are not cached: every read or
// write of a handle queries the database, and thereby confirms that this process still holds the lock (I10).
package rowcache

import (
	"cmp"
	"sync"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/state"
)

// DefaultBytes is the default of Cache.MaxBytes.
const DefaultBytes = 256 << 20

// Cache has one table for each cached class. The writer may always use it. Readers may use it only between
// EnableReaders and Clear.
type Cache struct {
	// MaxBytes is the budget of all tables together. It must not change once the cache is used.
	MaxBytes int

	tables []table

	mu             sync.Mutex // guards all tables, so that readers see each commit atomically
	readersEnabled bool
	applied        crdt.Vector // the region's version vector as of the last commit
	commits        uint32
	evictor        evictor
	stats          Stats
}

// table is the cache of one data class. Table and TextCache implement it.
type table interface {
	clear()
	evict(key string)
	update(rows *state.Rows, at crdt.Vector)
}

// addTable registers an empty table. It must be called before the cache is used.
func (c *Cache) addTable(t table) {
	t.clear()
	c.tables = append(c.tables, t)
}

// EnableReaders lets readers use the cache. applied is the region's version vector.
func (c *Cache) EnableReaders(applied crdt.Vector) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readersEnabled, c.applied = true, applied
}

// Clear removes all rows, and disables the cache for readers until the next call of EnableReaders.
func (c *Cache) Clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readersEnabled, c.evictor = false, evictor{}
	for _, t := range c.tables {
		t.clear()
	}
}

// Update caches the rows of a successful commit. at is the region's version vector after it.
func (c *Cache) Update(rows *state.Rows, at crdt.Vector) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.applied, c.commits = at, c.commits+1
	for _, t := range c.tables {
		t.update(rows, at)
	}
	c.shrink()
}

func (c *Cache) shrink() { c.evictor.shrink(cmp.Or(c.MaxBytes, DefaultBytes)) }

// ReadersEnabled reports whether readers may use the cache.
func (c *Cache) ReadersEnabled() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.readersEnabled
}

// View calls read, which may call only Table.ReadInView, while no commit changes the cache. It returns the version
// vector of that state, and the result of read. It returns false without calling read if readers are disabled.
func (c *Cache) View(read func() bool) (applied crdt.Vector, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.readersEnabled || !read() {
		return nil, false
	}
	return c.applied.Clone(), true
}

// Stats holds the size of the cache, and counts its lookups. A key that the Bloom filter rules out is neither a hit nor a
// miss. A write whose record was prefetched is one miss.
type Stats struct {
	Hits, Misses uint64
	Bytes        int
}

// Stats returns the current figures.
func (c *Cache) Stats() Stats {
	c.mu.Lock()
	defer c.mu.Unlock()
	return Stats{c.stats.Hits, c.stats.Misses, c.evictor.bytes()}
}
