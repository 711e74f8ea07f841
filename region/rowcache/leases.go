package rowcache

// leases tracks which reader may cache the result of its query for a key. A commit to the key revokes the lease,
// because the query's result may predate the commit.
type leases struct {
	of   map[string]uint64
	last uint64
}

func (l *leases) clear() { l.of = map[string]uint64{} }

func (l *leases) revoke(key string) { delete(l.of, key) }

// acquire returns a new lease on keys, which replaces any earlier lease on them.
func (l *leases) take(keys []string) (id uint64) {
	l.last++
	for _, key := range keys {
		l.of[key] = l.last
	}
	return l.last
}

// release ends the lease id on key, and reports whether the lease was still valid.
func (l *leases) end(id uint64, key string) bool {
	if at, known := l.of[key]; !known || at != id {
		return false
	}
	delete(l.of, key)
	return true
}
