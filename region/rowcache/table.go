package rowcache

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/state"
)

const (
	// generationBytes bounds one generation of a table.
	generationBytes = 3 << 20
	// maxKeyBytes bounds one key, which would otherwise evict many others.
	maxKeyBytes = generationBytes / 16
	// keyBytes is what a key takes besides its text.
	keyBytes = 64
	// wholeKeys is how many sets or objects the writer reads as a whole at once.
	wholeKeys = 16
)

// Table caches the rows of one class. It has all rows of a key or none, and knows which keys
// have no rows. K names a row: a key, or a member of one.
//
// It has two generations: when the young one is full, it replaces the old one.
type Table[K comparable, R any] struct {
	cache  *Cache
	cells  func(*state.Rows) map[K]*state.Cell[R] // of the class
	member func(K) state.Member
	values Values[R]
	single bool // a key has one row

	young, old map[string]object[R]
	bytes      int // of young
	keys       keySet
	leases     leases
}

// Single adds a table of a class that has one row for each key.
func Single[R any](c *Cache, cells func(*state.Rows) map[string]*state.Cell[R], values Values[R]) *Table[string, R] {
	byKey := func(key string) state.Member { return state.Member{Key: key} }
	t := &Table[string, R]{cache: c, cells: cells, member: byKey, values: values, single: true}
	c.add(t)
	return t
}

// Members adds a table of a class that has a row for each member of a key.
func Members[R any](c *Cache, cells func(*state.Rows) map[state.Member]*state.Cell[R], values Values[R]) *Table[state.Member, R] {
	whole := func(m state.Member) state.Member { return m }
	t := &Table[state.Member, R]{cache: c, cells: cells, member: whole, values: values}
	c.add(t)
	return t
}

func (t *Table[K, R]) clear() {
	t.young, t.old, t.bytes = map[string]object[R]{}, nil, 0
	t.keys = keySet{}
	t.leases.clear()
}

// Missing are cells whose rows are not cached.
type Missing[R any] struct {
	Keys, Names []string // of each row
	Whole       []string // some of Keys, of which all rows should be read

	cells []*state.Cell[R]
}

// Fill sets the cells whose rows are cached, and returns the others. Only the writer calls it,
// between commits.
func (t *Table[K, R]) Fill(cells map[K]*state.Cell[R]) (missing Missing[R]) {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	if t.keys.none() {
		return missing
	}
	for name, cell := range cells {
		m := t.member(name)
		o, known := t.get(m.Key)
		if known && !o.large {
			row := o.get(m.Name)
			cell.Was, cell.Now = row, t.values.edit(row)
			continue
		}
		missing.cells = append(missing.cells, cell)
		missing.Keys, missing.Names = append(missing.Keys, m.Key), append(missing.Names, m.Name)
		if !known {
			missing.Whole = append(missing.Whole, m.Key)
		}
	}
	if !t.single {
		slices.Sort(missing.Whole)
		missing.Whole = slices.Compact(missing.Whole)
		missing.Whole = missing.Whole[:min(len(missing.Whole), wholeKeys)]
	}
	return missing
}

// Names returns the names of all rows of a key in order, and true if they are cached. Only the writer calls it.
func (t *Table[K, R]) Names(key string) (names []string, known bool) {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	o, known := t.get(key)
	for _, r := range o.rows {
		names = append(names, r.Name)
	}
	return names, known && !o.large
}

// FillMissing sets the missing cells from rows of the database, and caches the whole keys.
func (t *Table[K, R]) FillMissing(missing Missing[R], found Rows[R]) {
	for i, cell := range missing.cells {
		row := object[R]{rows: found[missing.Keys[i]]}.get(missing.Names[i])
		cell.Was, cell.Now = row, t.values.edit(row)
	}
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	for _, key := range missing.Whole {
		t.put(key, t.object(found[key]))
	}
}

func (t *Table[K, R]) update(rows *state.Rows, _ crdt.Vector) {
	for name, cell := range t.cells(rows) {
		n, _ := t.values.Measure(cell.Now)
		if n == 0 && t.keys.none() {
			continue
		}
		m := t.member(name)
		t.leases.revoke(m.Key)
		o, known := t.get(m.Key)
		if was, _ := t.values.Measure(cell.Was); n == 0 && was > 0 {
			t.keys.drop()
		} else if n > 0 && len(o.rows) == 0 {
			t.keys.add(m.Key)
		}
		if known || t.single {
			t.put(m.Key, t.with(o, m.Name, cell.Now))
		}
	}
}

// Read calls see with each row of key, in the order of their names, and returns true if they are
// cached. see must not change them.
func (t *Table[K, R]) Read(key string, see func(name string, row R)) bool {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	if !t.cache.shared {
		return false
	}
	o, known := t.get(key)
	if !known || o.large {
		return false
	}
	for _, r := range o.rows {
		see(r.Name, r.Value)
	}
	return true
}

// Load returns what query reads from the database, all rows of keys, and caches it. query must
// return no commit that is not in the cache yet.
func (t *Table[K, R]) Load(keys []string, query func() (Rows[R], error)) (Rows[R], error) {
	lease := t.lease(keys)
	found, err := query()
	t.release(lease, keys, found, err)
	return found, err
}

func (t *Table[K, R]) lease(keys []string) (id uint64) {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	if !t.cache.shared {
		return 0
	}
	return t.leases.take(keys)
}

func (t *Table[K, R]) release(id uint64, keys []string, found Rows[R], err error) {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	for _, key := range keys {
		if t.leases.end(id, key) && err == nil {
			t.put(key, t.object(found[key]))
		}
	}
}

// get returns what is known of key. What is used moves to the young generation.
func (t *Table[K, R]) get(key string) (o object[R], known bool) {
	if o, known = t.young[key]; !known {
		if o, known = t.old[key]; known {
			t.put(key, o)
		}
	}
	return o, known || t.keys.lacks(key)
}

func (t *Table[K, R]) put(key string, o object[R]) {
	was, there := t.young[key]
	if !there {
		key = strings.Clone(key)
		t.bytes += keyBytes + len(key)
	}
	t.young[key] = o
	t.bytes += o.bytes - was.bytes
	if t.bytes > generationBytes {
		t.young, t.old, t.bytes = make(map[string]object[R], len(t.young)), t.young, 0
	}
}
