package client

import (
	"container/list"
	"sync"
)

// maxIdempotentWrites limits the number of idempotency keys (see Once) for which a client remembers the region.
const maxIdempotentWrites = 10_000

// idempotentWriteCache maps recent idempotency keys from the option Once to the region that received the write. Regions
// do not share these keys, so a retry must go to the same region.
type idempotentWriteCache struct {
	mu      sync.Mutex
	writes  map[string]*idempotentWrite
	idleLRU list.List // the idempotency keys with no call in progress, least recently used first
}

// idempotentWrite is the state shared by all calls that use the same application-chosen idempotency key (see Once).
type idempotentWrite struct {
	lock   chan struct{} // serializes calls with the same idempotency key, which could otherwise commit in two regions
	sentTo destination   // where the write was or may have been committed; zero if it had no effect

	attemptMayStillArrive bool // an attempt got no response, and may still arrive

	// The cache's mutex guards the following fields.
	activeCalls int           // the number of calls that hold or wait for the lock
	lruElement  *list.Element // the write's element in the cache's LRU list; nil while a call is active
}

// destination is a region and the endpoint through which the client reaches it.
type destination struct {
	endpoint *endpoint
	region   string // "" if no response has identified the region
}

// acquire returns the state for the idempotency key name, creating it if necessary. The caller must call release.
func (n *idempotentWriteCache) acquire(name string) *idempotentWrite {
	n.mu.Lock()
	defer n.mu.Unlock()
	w := n.writes[name]
	if w == nil {
		w = &idempotentWrite{lock: make(chan struct{}, 1)}
		if n.writes == nil {
			n.writes = map[string]*idempotentWrite{}
		}
		n.writes[name] = w
	}
	if w.activeCalls++; w.lruElement != nil {
		n.idleLRU.Remove(w.lruElement)
		w.lruElement = nil
	}
	return w
}

// release undoes one acquire. When no call uses the idempotency key any more, its state stays cached only if the write
// may have taken effect.
func (n *idempotentWriteCache) release(name string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	w := n.writes[name]
	if w.activeCalls--; w.activeCalls > 0 {
		return
	}
	if w.sentTo.endpoint == nil {
		delete(n.writes, name)
		return
	}
	w.lruElement = n.idleLRU.PushBack(name)
	if n.idleLRU.Len() > maxIdempotentWrites {
		delete(n.writes, n.idleLRU.Remove(n.idleLRU.Front()).(string))
	}
}
