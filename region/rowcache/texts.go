package rowcache

import (
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region/state"
)

// TextCache caches the mutable document of each text for the writer, and its last committed string for readers.
type TextCache struct {
	cache  *Cache
	texts  *recordMap[textSlot]
	leases cacheFillLeases
}

type textSlot struct {
	slot
	cached cachedText
}

type cachedText struct {
	doc *text.Document
	// The following fields describe doc as of its last commit. Readers use them, because only the writer may access
	// doc.
	committedEditCount uint64
	size               int
	value              string
	version            crdt.Vector // the region's applied version vector when the text was last committed or loaded
}

// NewTextCache adds the table for texts to c.
func NewTextCache(c *Cache) *TextCache {
	t := &TextCache{cache: c}
	c.addTable(t)
	return t
}

// Document returns the cached document of the text key, or nil. It also returns nil if the document was modified after
// its last commit, because those changes belong to a failed transaction.
func (t *TextCache) Document(key string) *text.Document {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	if c, known := t.get(key); known && c.doc.Edits() == c.committedEditCount {
		return c.doc
	}
	return nil
}

// Read returns the committed text of key and its version vector, and reports whether the text is cached.
func (t *TextCache) Read(key string) (value string, at crdt.Vector, ok bool) {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	if !t.cache.readersEnabled {
		return "", nil, false
	}
	c, known := t.get(key)
	if known {
		t.texts.get(key).reused = true
	}
	return c.value, c.version, known
}

// UncachedKeys returns the keys whose texts must be loaded, and the approximate size of the texts that are already
// cached. While the cache is disabled for readers, it returns no keys.
func (t *TextCache) UncachedKeys(keys []string) (cachedBytes int, missing []string) {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	return t.uncachedKeysLocked(keys)
}

func (t *TextCache) uncachedKeysLocked(keys []string) (cachedBytes int, missing []string) {
	if !t.cache.readersEnabled {
		return 0, nil
	}
	for _, key := range keys {
		if c, known := t.get(key); known {
			cachedBytes += c.size
		} else {
			missing = append(missing, key)
		}
	}
	return cachedBytes, missing
}

// Load calls query for the keys that are not cached, and caches the returned documents. It returns the approximate size
// in bytes of all texts in keys. query must not observe a commit that has not yet been passed to Cache.Update.
func (t *TextCache) Load(keys []string, query func(missing []string) (map[string]*text.Document, crdt.Vector, error)) (size int, err error) {
	t.cache.mu.Lock()
	size, missing := t.uncachedKeysLocked(keys)
	lease := t.leases.acquire(missing)
	t.cache.mu.Unlock()
	if len(missing) == 0 {
		return size, nil
	}
	docs, at, err := query(missing)
	found := map[string]cachedText{}
	for key, doc := range docs {
		found[key] = newCachedText(doc, at)
		size += found[key].size
	}
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	for _, key := range missing {
		if c, ok := found[key]; t.leases.release(lease, key) && ok {
			t.put(key, c)
		}
	}
	t.cache.shrink()
	return size, err
}

func newCachedText(doc *text.Document, at crdt.Vector) cachedText {
	return cachedText{doc, doc.Edits(), doc.Size(), doc.String(), at}
}

func (t *TextCache) update(rows *state.Rows, at crdt.Vector) {
	for key, doc := range rows.Text {
		t.leases.revoke(key)
		c, known := t.get(key)
		if known && c.doc == doc && c.committedEditCount == doc.Edits() {
			continue
		}
		t.put(key, newCachedText(doc, at))
		t.texts.get(key).noteCommit(t.cache.commits)
	}
}

// get returns the cached text of key. A long text always counts as reused, because it is slow to load again.
func (t *TextCache) get(key string) (c cachedText, known bool) {
	s := t.texts.get(key)
	if s == nil {
		return c, false
	}
	s.reused = s.reused || s.lastCommit != 0 || s.size > maxRecordBytes
	return s.cached, true
}

func (t *TextCache) put(key string, c cachedText) {
	s := t.texts.get(key)
	if s == nil {
		s = &textSlot{slot: slot{key: strings.Clone(key), table: t}}
		t.texts.add(s.key, s)
	}
	s.cached, s.reused = c, s.reused || c.size > maxRecordBytes
	t.cache.evictor.resize(&s.slot, keyOverheadBytes+len(key)+c.size)
}

func (t *TextCache) evict(key string) { t.texts.remove(key) }

func (t *TextCache) clear() {
	t.texts = newRecordMap[textSlot]()
	t.leases.clear()
}
