package rowcache

import "github.com/bits-and-blooms/bloom/v3"

const (
	// firstKeys is how many keys the first filter of a set is made for.
	firstKeys = 1 << 14
	// falsePositives is the rate of one filter.
	falsePositives = 0.01
)

// keySet has the keys that a table has rows of, or had, so that nobody asks the database for
// others. It is a scalable Bloom filter (Almeida et al., 2007), 10 bits for each key: each
// filter has room for twice as many keys as the one before.
type keySet struct {
	filters        []*bloom.BloomFilter
	room           int    // for keys in the last filter
	read           string // the table's keys up to here are in it
	complete       bool   // and so are all others
	added, deleted int    // keys, and rows
}

func (s *keySet) add(key string) {
	if s.has(key) {
		return
	}
	if s.room == 0 {
		s.room = firstKeys << len(s.filters)
		s.filters = append(s.filters, bloom.NewWithEstimates(uint(s.room), falsePositives))
	}
	s.room, s.added = s.room-1, s.added+1
	s.filters[len(s.filters)-1].AddString(key)
}

// drop notes that a row was deleted. A filter cannot forget a key, so the set begins anew when most of its keys may be gone.
func (s *keySet) drop() {
	if s.deleted++; s.complete && s.deleted > max(firstKeys, s.added/2) {
		*s = keySet{}
	}
}

// has may be wrong about a key that was never added, but not about one that was.
func (s *keySet) has(key string) bool {
	for _, f := range s.filters {
		if f.TestString(key) {
			return true
		}
	}
	return false
}

// none reports whether the table is known to be empty, as that of lives mostly is.
func (s *keySet) none() bool { return s.complete && s.added == 0 }

func (s *keySet) lacks(key string) bool { return s.complete && !s.has(key) }

// NextKeys returns the key after which the table's keys are not known yet, and false if all are.
func (t *Table[K, R]) NextKeys() (after string, more bool) { return t.keys.read, !t.keys.complete }

// AddKeys adds the keys that come next in the table, of which last are the last.
func (t *Table[K, R]) AddKeys(keys []string, last bool) {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	for _, key := range keys {
		t.keys.add(key)
	}
	if t.keys.complete = last; !last {
		t.keys.read = keys[len(keys)-1]
	}
}
