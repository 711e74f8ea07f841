package rowcache

// Read calls visit for each row of key in name order, and reports whether the key is cached. visit must not modify the
// rows.
func (t *Table[K, R]) Read(key string, visit func(name string, row R)) bool {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	return t.cache.readersEnabled && t.ReadInView(key, visit)
}

// ReadInView is like Read, for use within Cache.View.
func (t *Table[K, R]) ReadInView(key string, visit func(name string, row R)) bool {
	s := t.records.get(key)
	o, known := t.contentOf(s, key)
	if !known || o.tooLarge {
		t.cache.stats.Misses++
		return false
	}
	if s != nil {
		s.reused = true
		t.cache.stats.Hits++
	}
	for _, r := range o.rows {
		visit(r.Name, r.Value)
	}
	return true
}

// Has reports whether loading key would add nothing: it is cached, or known to be absent or too large.
func (t *Table[K, R]) Has(key string) bool {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	_, known := t.get(key)
	return known
}

// Lease must be called before a query for all rows of keys, and end after it. end caches the keys that no commit has
// changed meanwhile. It must not be called before every commit that the query has seen was passed to Cache.Update.
func (t *Table[K, R]) Lease(keys []string) (end func(found Rows[R], err error)) {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	var id uint64
	if t.cache.readersEnabled {
		id = t.leases.acquire(keys)
	}
	return func(found Rows[R], err error) {
		t.cache.mu.Lock()
		defer t.cache.mu.Unlock()
		for _, key := range keys {
			if o, known := t.get(key); t.leases.release(id, key) && err == nil && (!known || o.tooLarge) {
				t.put(t.records.get(key), key, t.newRecord(found[key]))
			}
		}
		t.cache.shrink()
	}
}
