// Package rowcache caches the rows that a region's writer and readers have used most recently.
//
// Only the writer changes the tables, and only while it holds the region's database lock (I12). A cached row is
// therefore valid until the writer overwrites it or the writer's session ends. Handles are not cached: every read or
// write of a handle queries the database, and thereby confirms that this process still holds the lock (I10).
package rowcache

import (
	"sync"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/state"
)

// Cache has one table for each cached class. The writer may always use it. Readers may use it only between
// EnableReaders and Clear.
type Cache struct {
	tables []table

	mu             sync.Mutex // guards all tables, so that readers see each commit atomically
	readersEnabled bool
}

// table is the cache of one data class. Table and TextCache implement it.
type table interface {
	clear()
	update(rows *state.Rows, at crdt.Vector)
}

// addTable registers an empty table. It must be called before the cache is used.
func (c *Cache) addTable(t table) {
	t.clear()
	c.tables = append(c.tables, t)
}

// EnableReaders lets readers use the cache.
func (c *Cache) EnableReaders() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readersEnabled = true
}

// Clear removes all rows, and disables the cache for readers until the next call of EnableReaders.
func (c *Cache) Clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readersEnabled = false
	for _, t := range c.tables {
		t.clear()
	}
}

// Update caches the rows of a successful commit. If the rows include texts, the vector must be the region's applied
// version vector after the commit.
func (c *Cache) Update(rows *state.Rows, at crdt.Vector) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range c.tables {
		t.update(rows, at)
	}
}
