package rowcache

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/state"
)

const (
	// maxRecordBytes is the maximum size of the cached rows of one key. A larger record would evict many others.
	maxRecordBytes = 192 << 10
	// keyOverheadBytes is the memory in bytes that a cached key uses in addition to the key string.
	keyOverheadBytes = 160
	// MaxWholeRecordLoads is the maximum number of sets or prefs records that the writer loads completely in one query.
	MaxWholeRecordLoads = 16
)

// Table caches the rows of one class. It holds either all rows of a key or none, and also knows which keys have no
// rows. K identifies a row: it is a key or a state.Member.
type Table[K comparable, R any] struct {
	cache            *Cache
	selectRowChanges func(*state.Rows) map[K]*state.RowChange[R] // selects the rows of this table's data class from a transaction
	memberOfKey      func(K) state.Member
	valueOps         ValueOps[R]
	oneRowPerKey     bool // true if each key has only one row

	records      *recordMap[recordSlot[R]]
	existingKeys keyFilter
	leases       cacheFillLeases
}

type recordSlot[R any] struct {
	slot
	cachedRecord[R]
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
	t.records = newRecordMap[recordSlot[R]]()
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
		s := t.records.get(m.Key)
		o, known := t.contentOf(s, m.Key)
		t.countLookup(s, known)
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
		missing.KeysToLoadFully = missing.KeysToLoadFully[:min(len(missing.KeysToLoadFully), MaxWholeRecordLoads)]
	}
	return missing
}

// countLookup counts a lookup of the writer as a hit or a miss.
func (t *Table[K, R]) countLookup(s *recordSlot[R], known bool) {
	if isHit := s != nil && !s.tooLarge && (s.lastCommit != 0 || s.reused); isHit {
		t.cache.stats.Hits++
	} else if s != nil || !known {
		t.cache.stats.Misses++
	}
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
	s := t.records.get(key)
	o, known := t.contentOf(s, key)
	t.countLookup(s, known)
	return o.rows, known && !o.tooLarge, o.tooLarge
}

// Put caches all rows of key, and returns false if they are too many or too large. Only the writer may call it.
func (t *Table[K, R]) Put(key string, rows []Row[R]) bool {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	defer t.cache.shrink()
	return !t.put(t.records.get(key), key, t.newRecord(rows)).tooLarge
}

// FillMissing completes a transaction's read set with the rows that were read from the database after cache misses. It
// also caches the records that were loaded completely.
func (t *Table[K, R]) FillMissing(missing CacheMisses[R], found Rows[R]) {
	for i, cell := range missing.unfilledRows {
		row := found.Get(missing.Keys[i], missing.MemberNames[i])
		cell.Old, cell.New = row, copyWith(t.valueOps.CloneForWrite, row)
	}
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	for _, key := range missing.KeysToLoadFully {
		t.put(t.records.get(key), key, t.newRecord(found[key]))
	}
	t.cache.shrink()
}

func (t *Table[K, R]) update(rows *state.Rows, _ crdt.Vector) {
	if rows.IndexChange != nil { // Such a transaction changes no row, and its reads do not count as uses.
		return
	}
	for name, cell := range t.selectRowChanges(rows) {
		n, _ := t.valueOps.Measure(cell.New)
		if n == 0 && t.existingKeys.knownEmpty() {
			continue
		}
		m := t.memberOfKey(name)
		t.leases.revoke(m.Key)
		s := t.records.get(m.Key)
		o, known := t.contentOf(s, m.Key)
		if s == nil && known && n == 0 { // The Bloom filter answers for this key.
			continue
		}
		if was, _ := t.valueOps.Measure(cell.Old); n == 0 && was > 0 {
			t.existingKeys.recordDeletion()
		} else if n > 0 && len(o.rows) == 0 {
			t.existingKeys.add(m.Key)
		}
		if m.Name == "" && n > 0 && (len(o.rows) != 1 || o.rows[0].Name != "") {
			o, known = cachedRecord[R]{}, true
		}
		if (known || t.oneRowPerKey) && (s != nil || !rows.IsBulk) {
			t.put(s, m.Key, t.withRow(o, m.Name, cell.New)).noteCommit(t.cache.commits)
		}
	}
}

// get returns the cached rows of key. known is also true if the key certainly has no rows.
func (t *Table[K, R]) get(key string) (o cachedRecord[R], known bool) {
	return t.contentOf(t.records.get(key), key)
}

// contentOf is like get for a caller that has looked up the key's slot, which may be nil.
func (t *Table[K, R]) contentOf(s *recordSlot[R], key string) (o cachedRecord[R], known bool) {
	if s == nil {
		return o, t.existingKeys.knownAbsent(key)
	}
	return s.cachedRecord, true
}

// put stores o in the key's slot s, which it creates if s is nil. The caller must shrink the cache afterwards.
func (t *Table[K, R]) put(s *recordSlot[R], key string, o cachedRecord[R]) *recordSlot[R] {
	if s == nil {
		s = &recordSlot[R]{slot: slot{key: strings.Clone(key), table: t}}
		t.records.add(s.key, s)
	}
	s.cachedRecord = o
	t.cache.evictor.resize(&s.slot, keyOverheadBytes+len(key)+o.bytes+o.spareBytes())
	return s
}

func (t *Table[K, R]) evict(key string) { t.records.remove(key) }
