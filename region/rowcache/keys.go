package rowcache

import (
	"slices"
	"sync"

	"github.com/bits-and-blooms/bloom/v3"
)

const (
	// initialFilterCapacity is the number of keys for which the first Bloom filter of a keyFilter is sized.
	initialFilterCapacity = 1 << 14
	// falsePositiveRate is the false-positive rate of a full Bloom filter with a capacity of largeFilterCapacity or more.
	// The rates of all filters add up, so smaller filters have a rate in proportion to their capacity, which costs little.
	falsePositiveRate, largeFilterCapacity = 0.01, 1 << 20
)

// keyFilter is a superset of the keys that have rows in a table, so that lookups of other keys need no query. It is a
// scalable Bloom filter (Almeida et al., 2007) with about 10 bits per key, in which each filter has twice the capacity
// of the previous one.
type keyFilter struct {
	filters                []*bloom.BloomFilter
	freeCapacity           int // the number of keys that still fit into the last filter
	lastCapacity           int
	scan                   *KeyScan // nil until the scan of the table has begun
	scanComplete           bool     // true once the scan has added all keys of the table
	keysAdded, rowsDeleted int
}

func (s *keyFilter) add(key string) {
	if s.mayContain(key) {
		return
	}
	if s.freeCapacity == 0 {
		s.grow(max(initialFilterCapacity, 2*s.lastCapacity))
	}
	s.freeCapacity, s.keysAdded = s.freeCapacity-1, s.keysAdded+1
	s.filters[len(s.filters)-1].AddString(key)
}

func (s *keyFilter) grow(capacity int) {
	s.freeCapacity, s.lastCapacity = capacity, capacity
	rate := falsePositiveRate * min(1, float64(capacity)/largeFilterCapacity)
	s.filters = append(s.filters, bloom.NewWithEstimates(uint(capacity), rate))
}

// recordDeletion counts a deleted row. Keys cannot be removed from a Bloom filter, so the filter is rebuilt once most
// of its keys may have been deleted.
func (s *keyFilter) recordDeletion() {
	if s.rowsDeleted++; s.scanComplete && s.rowsDeleted > max(initialFilterCapacity, s.keysAdded/2) {
		*s = keyFilter{}
	}
}

// mayContain reports whether key may have been added. False positives are possible, false negatives are not.
func (s *keyFilter) mayContain(key string) bool {
	for _, f := range slices.Backward(s.filters) { // The last filters have most of the keys.
		if f.TestString(key) {
			return true
		}
	}
	return false
}

// knownEmpty reports whether the database table is known to have no rows, so that lookups need no query.
func (s *keyFilter) knownEmpty() bool { return s.scanComplete && s.keysAdded == 0 }

func (s *keyFilter) knownAbsent(key string) bool { return s.scanComplete && !s.mayContain(key) }

// KeyScan fills the Bloom filter of a table with the keys that are stored. Commits add theirs meanwhile.
type KeyScan struct {
	mu     *sync.Mutex
	filter *keyFilter
}

// BeginKeyScan returns a new scan if the filter needs one, and otherwise nil.
func (t *Table[K, R]) BeginKeyScan() *KeyScan {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	if t.existingKeys.scan != nil || !t.cache.readersEnabled {
		return nil
	}
	t.existingKeys.scan = &KeyScan{&t.cache.mu, &t.existingKeys}
	return t.existingKeys.scan
}

// IsCurrent reports whether the filter has not been reset since the scan began. If it has, the scan has no effect.
func (s *KeyScan) IsCurrent() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.filter.scan == s
}

// Reserve sizes the filter for an estimated number of keys, and for half as many again.
func (s *KeyScan) Reserve(keys int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.filter.scan == s && keys > initialFilterCapacity {
		s.filter.grow(keys + keys/2)
	}
}

// Add adds the next page of the table's keys. Every commit that its query has seen must have been passed to Cache.Update.
func (s *KeyScan) Add(keys []string, isLastPage bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.filter.scan != s {
		return
	}
	for _, key := range keys {
		s.filter.add(key)
	}
	s.filter.scanComplete = isLastPage
}
