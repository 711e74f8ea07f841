package rowcache

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/state"
)

const (
	// maxCacheGenerationBytes is the maximum size of each of the two maps, young and old, with which a Table
	// approximates LRU eviction.
	maxCacheGenerationBytes = 3 << 20
	// maxRecordBytes is the maximum size of the cached rows of one key. A larger record would evict many others.
	maxRecordBytes = maxCacheGenerationBytes / 16
	// keyOverheadBytes is the memory in bytes that a cached key uses in addition to the key string.
	keyOverheadBytes = 64
	// maxWholeRecordLoads is the maximum number of sets or prefs records that the writer loads completely in one query.
	maxWholeRecordLoads = 16
)

// Table caches the rows of one class. It holds either all rows of a key or none, and also knows which keys have no
// rows. K identifies a row: it is a key or a state.Member.
//
// Eviction approximates LRU with two generations: when the young generation is full, it replaces the old one.
type Table[K comparable, R any] struct {
	cache            *Cache
	selectRowChanges func(*state.Rows) map[K]*state.RowChange[R] // selects the rows of this table's data class from a transaction
	memberOfKey      func(K) state.Member
	valueOps         ValueOps[R]
	oneRowPerKey     bool // true if each key has only one row

	youngGeneration, oldGeneration map[string]cachedRecord[R]
	youngGenerationBytes           int
	existingKeys                   keyFilter
	leases                         cacheFillLeases
}

// NewKeyTable adds a table to c for a class that has one row per key.
func NewKeyTable[R any](c *Cache, selectRowChanges func(*state.Rows) map[string]*state.RowChange[R], values ValueOps[R]) *Table[string, R] {
	byKey := func(key string) state.Member { return state.Member{Key: key} }
	t := &Table[string, R]{cache: c, selectRowChanges: selectRowChanges, memberOfKey: byKey, valueOps: values, oneRowPerKey: true}
	c.addTable(t)
	return t
}

// NewMemberTable adds a table to c for a class that has one row per tag or field.
func NewMemberTable[R any](c *Cache, selectRowChanges func(*state.Rows) map[state.Member]*state.RowChange[R], values ValueOps[R]) *Table[state.Member, R] {
	whole := func(m state.Member) state.Member { return m }
	t := &Table[state.Member, R]{cache: c, selectRowChanges: selectRowChanges, memberOfKey: whole, valueOps: values}
	c.addTable(t)
	return t
}

func (t *Table[K, R]) clear() {
	t.youngGeneration, t.oldGeneration, t.youngGenerationBytes = map[string]cachedRecord[R]{}, nil, 0
	t.existingKeys = keyFilter{}
	t.leases.clear()
}

// CacheMisses lists the rows that FillFromCache did not find, which the caller must read from the database.
type CacheMisses[R any] struct {
	Keys, MemberNames []string // the record key, and the tag or field name, of each missing row
	KeysToLoadFully   []string // the subset of Keys whose rows should all be loaded and cached

	unfilledRows []*state.RowChange[R]
}

// FillFromCache fills a transaction's read set with the cached rows, and returns the cache misses. Only the region's
// writer goroutine may call it, between commits.
func (t *Table[K, R]) FillFromCache(readSet map[K]*state.RowChange[R]) (missing CacheMisses[R]) {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	if t.existingKeys.knownEmpty() {
		return missing
	}
	for name, cell := range readSet {
		m := t.memberOfKey(name)
		o, known := t.get(m.Key)
		if known && !o.tooLarge {
			row := o.get(m.Name)
			cell.Old, cell.New = row, copyWith(t.valueOps.CloneForWrite, row)
			continue
		}
		missing.unfilledRows = append(missing.unfilledRows, cell)
		missing.Keys, missing.MemberNames = append(missing.Keys, m.Key), append(missing.MemberNames, m.Name)
		if !known {
			missing.KeysToLoadFully = append(missing.KeysToLoadFully, m.Key)
		}
	}
	if !t.oneRowPerKey {
		slices.Sort(missing.KeysToLoadFully)
		missing.KeysToLoadFully = slices.Compact(missing.KeysToLoadFully)
		missing.KeysToLoadFully = missing.KeysToLoadFully[:min(len(missing.KeysToLoadFully), maxWholeRecordLoads)]
	}
	return missing
}

// MemberNames returns the sorted names of all rows of key, and reports whether they are cached. Only the writer may call it.
func (t *Table[K, R]) MemberNames(key string) (names []string, known bool) {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	o, known := t.get(key)
	for _, r := range o.rows {
		names = append(names, r.Name)
	}
	return names, known && !o.tooLarge
}

// SharedRows returns the cache's own copy of the rows of key, which is valid until the next commit and must not be
// modified. Only the writer may call it.
func (t *Table[K, R]) SharedRows(key string) (rows []Row[R], cached, tooLarge bool) {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	o, known := t.get(key)
	return o.rows, known && !o.tooLarge, o.tooLarge
}

// FillMissing completes a transaction's read set with the rows that were read from the database after cache misses. It
// also caches the records that were loaded completely.
func (t *Table[K, R]) FillMissing(missing CacheMisses[R], found Rows[R]) {
	for i, cell := range missing.unfilledRows {
		row := cachedRecord[R]{rows: found[missing.Keys[i]]}.get(missing.MemberNames[i])
		cell.Old, cell.New = row, copyWith(t.valueOps.CloneForWrite, row)
	}
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	for _, key := range missing.KeysToLoadFully {
		t.put(key, t.newRecord(found[key]))
	}
}

func (t *Table[K, R]) update(rows *state.Rows, _ crdt.Vector) {
	for name, cell := range t.selectRowChanges(rows) {
		n, _ := t.valueOps.Measure(cell.New)
		if n == 0 && t.existingKeys.knownEmpty() {
			continue
		}
		m := t.memberOfKey(name)
		t.leases.revoke(m.Key)
		o, known := t.get(m.Key)
		if was, _ := t.valueOps.Measure(cell.Old); n == 0 && was > 0 {
			t.existingKeys.recordDeletion()
		} else if n > 0 && len(o.rows) == 0 {
			t.existingKeys.add(m.Key)
		}
		if known || t.oneRowPerKey {
			t.put(m.Key, t.withRow(o, m.Name, cell.New))
		}
	}
}

// Read calls visit for each row of key in name order, and reports whether the key is cached. visit must not modify the
// rows.
func (t *Table[K, R]) Read(key string, visit func(name string, row R)) bool {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	if !t.cache.readersEnabled {
		return false
	}
	o, known := t.get(key)
	if !known || o.tooLarge {
		return false
	}
	for _, r := range o.rows {
		visit(r.Name, r.Value)
	}
	return true
}

// Load calls query, which must read all rows of keys from the database, and caches and returns the result. query must
// not observe a commit that has not yet been passed to Cache.Update.
func (t *Table[K, R]) Load(keys []string, query func() (Rows[R], error)) (Rows[R], error) {
	lease := t.acquireLease(keys)
	found, err := query()
	t.cacheAndReleaseLease(lease, keys, found, err)
	return found, err
}

func (t *Table[K, R]) acquireLease(keys []string) (id uint64) {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	if !t.cache.readersEnabled {
		return 0
	}
	return t.leases.acquire(keys)
}

func (t *Table[K, R]) cacheAndReleaseLease(id uint64, keys []string, found Rows[R], err error) {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	for _, key := range keys {
		if t.leases.release(id, key) && err == nil {
			t.put(key, t.newRecord(found[key]))
		}
	}
}

// get returns the cached rows of key, and promotes them to the young generation. known is also true if the key
// certainly has no rows.
func (t *Table[K, R]) get(key string) (o cachedRecord[R], known bool) {
	if o, known = t.youngGeneration[key]; !known {
		if o, known = t.oldGeneration[key]; known {
			t.put(key, o)
		}
	}
	return o, known || t.existingKeys.knownAbsent(key)
}

func (t *Table[K, R]) put(key string, o cachedRecord[R]) {
	was, there := t.youngGeneration[key]
	if o.key = was.key; !there {
		o.key = strings.Clone(key)
		t.youngGenerationBytes += keyOverheadBytes + len(key)
	}
	t.youngGeneration[o.key] = o
	t.youngGenerationBytes += o.bytes - was.bytes
	if t.youngGenerationBytes > maxCacheGenerationBytes {
		t.youngGeneration, t.oldGeneration, t.youngGenerationBytes = make(map[string]cachedRecord[R], len(t.youngGeneration)), t.youngGeneration, 0
	}
}
