package rowcache

import (
	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region/state"
)

// textGenerationBytes is the maximum size of one cache generation of texts. It exceeds generationBytes because
// documents are large and slow to reload.
const textGenerationBytes = 32 << 20

// Texts caches the mutable document of each text for the writer, and its last committed string for readers.
type Texts struct {
	cache      *Cache
	young, old map[string]cachedText
	bytes      int // the size of the young generation
	leases     leases
}

type cachedText struct {
	doc *text.Document
	// The following fields describe doc as of its last commit. Readers use them, because only the writer may access
	// doc.
	edits   uint64
	size    int
	value   string
	version crdt.Vector // the region's applied version vector when the text was last committed or loaded
}

// NewTexts adds the table for texts to c.
func NewTexts(c *Cache) *Texts {
	t := &Texts{cache: c}
	c.addTable(t)
	return t
}

// Document returns the cached document of the text key, or nil. It also returns nil if the document was modified after
// its last commit, because those changes belong to a failed transaction.
func (t *Texts) Document(key string) *text.Document {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	if c, known := t.get(key); known && c.doc.Edits() == c.edits {
		return c.doc
	}
	return nil
}

// Read returns the committed text of key and its version vector, and reports whether the text is cached.
func (t *Texts) Read(key string) (value string, at crdt.Vector, ok bool) {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	if !t.cache.readersEnabled {
		return "", nil, false
	}
	c, known := t.get(key)
	return c.value, c.version, known
}

// Missing returns the approximate size in bytes of the cached texts among keys, and the keys that are not cached. It
// returns no keys while readers are disabled, because loaded texts could not be cached then.
func (t *Texts) Missing(keys []string) (size int, missing []string) {
	t.cache.mu.Lock()
	defer t.cache.mu.Unlock()
	return t.missing(keys)
}

func (t *Texts) missing(keys []string) (size int, missing []string) {
	if !t.cache.readersEnabled {
		return 0, nil
	}
	for _, key := range keys {
		if c, known := t.get(key); known {
			size += c.size
		} else {
			missing = append(missing, key)
		}
	}
	return size, missing
}

// Load calls query for the keys that are not cached, and caches the returned documents. It returns the approximate size
// in bytes of all texts in keys. query must not observe a commit that has not yet been passed to Cache.Update.
func (t *Texts) Load(keys []string, query func(missing []string) (map[string]*text.Document, crdt.Vector, error)) (size int, err error) {
	t.cache.mu.Lock()
	size, missing := t.missing(keys)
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
	return size, err
}

func newCachedText(doc *text.Document, at crdt.Vector) cachedText {
	return cachedText{doc, doc.Edits(), doc.Size(), doc.String(), at}
}

func (t *Texts) update(rows *state.Rows, at crdt.Vector) {
	for key, doc := range rows.Text {
		t.leases.revoke(key)
		c, known := t.get(key)
		if known && c.doc == doc && c.edits == doc.Edits() {
			continue
		}
		t.put(key, newCachedText(doc, at))
	}
}

// get returns the cached text of key, and promotes it to the young generation.
func (t *Texts) get(key string) (c cachedText, known bool) {
	if c, known = t.young[key]; !known {
		if c, known = t.old[key]; known {
			t.put(key, c)
		}
	}
	return c, known
}

func (t *Texts) put(key string, c cachedText) {
	t.bytes += c.size - t.young[key].size
	t.young[key] = c
	if t.bytes > textGenerationBytes {
		t.young, t.old, t.bytes = map[string]cachedText{key: c}, t.young, c.size
	}
}

func (t *Texts) clear() {
	t.young, t.old, t.bytes = map[string]cachedText{}, nil, 0
	t.leases.clear()
}
