package rowcache

import "github.com/bits-and-blooms/bloom/v3"

const (
	// initialFilterCapacity is the number of keys for which the first Bloom filter of a keyFilter is sized.
	initialFilterCapacity = 1 << 14
	// falsePositiveRate is the target false-positive rate of each Bloom filter.
	falsePositiveRate = 0.01
)

// keyFilter is a superset of the keys that have rows in a table, so that lookups of other keys need no query. It is a
// scalable Bloom filter (Almeida et al., 2007) with 10 bits per key, in which each filter has twice the capacity of the
// previous one.
type keyFilter struct {
	filters                []*bloom.BloomFilter
	freeCapacity           int    // the number of keys that still fit into the last filter
	scannedUpTo            string // the last key that the initial scan of the table has added
	scanComplete           bool   // true once the scan has added all keys of the table
	keysAdded, rowsDeleted int
}

func (s *keyFilter) add(key string) {
	if s.mayContain(key) {
		return
	}
	if s.freeCapacity == 0 {
		s.freeCapacity = initialFilterCapacity << len(s.filters)
		s.filters = append(s.filters, bloom.NewWithEstimates(uint(s.freeCapacity), falsePositiveRate))
	}
	s.freeCapacity, s.keysAdded = s.freeCapacity-1, s.keysAdded+1
	s.filters[len(s.filters)-1].AddString(key)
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
	for _, f := range s.filters {
		if f.TestString(key) {
			return true
		}
	}
	return false
}

// knownEmpty reports whether the database table is known to have no rows, so that lookups need no query.
func (s *keyFilter) knownEmpty() bool { return s.scanComplete && s.keysAdded == 0 }

func (s *keyFilter) knownAbsent(key string) bool { return s.scanComplete && !s.mayContain(key) }

// KeyScanPosition returns the key after which the scan that fills the Bloom filter must continue. more is false if the
// scan is complete.
func (t *Table[K, R]) KeyScanPosition() (after string, more bool) {
	return t.existingKeys.scannedUpTo, !t.existingKeys.scanComplete
}

// AddKeysToFilter adds the next page of the table's keys to the Bloom filter.
func (t *Table[K, R]) AddKeysToFilter(keys []string, isLastPage bool) {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	for _, key := range keys {
		t.existingKeys.add(key)
	}
	if t.existingKeys.scanComplete = isLastPage; !isLastPage {
		t.existingKeys.scannedUpTo = keys[len(keys)-1]
	}
}
