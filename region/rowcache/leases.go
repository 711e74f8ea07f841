package rowcache

// cacheFillLeases tracks which reader may cache the result of its query for a key. A commit to the key revokes the lease,
// because the query's result may predate the commit.
type cacheFillLeases struct {
	byKey  map[string]uint64
	lastID uint64
}

func (l *cacheFillLeases) clear() { l.byKey = map[string]uint64{} }

func (l *cacheFillLeases) revoke(key string) { delete(l.byKey, key) }

// acquire returns a new lease on keys, which replaces any earlier lease on them.
func (l *cacheFillLeases) acquire(keys []string) (id uint64) {
	l.lastID++
	for _, key := range keys {
		l.byKey[key] = l.lastID
	}
	return l.lastID
}

// release ends the lease id on key, and reports whether the lease was still valid.
func (l *cacheFillLeases) release(id uint64, key string) bool {
	if at, known := l.byKey[key]; !known || at != id {
		return false
	}
	delete(l.byKey, key)
	return true
}
