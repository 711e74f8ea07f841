package client

import (
	"container/list"
	"sync"
)

// maxNamedWrites limits how many finished writes named with Once a client remembers.
const maxNamed = 10_000

// namedWrites remembers where the most recent writes named with Once were sent. Only the region that performed a write
// knows its idempotency key, so a retry must go to the same region.
type named struct {
	mu     sync.Mutex
	writes map[string]*write
	ended  list.List // the names of the writes with no call in progress, least recently used first
}

// namedWrite is the state of a write that the application has named with Once.
type write struct {
	turn chan struct{} // held by the call that sends the write; concurrent calls could commit it in two regions
	at   place         // where the write was or may have been committed; zero if it had no effect

	pending bool // an attempt got no response, and may still arrive

	// namedWrites.mu guards the following fields.
	calls int           // the number of calls that hold or wait for the lock
	ended *list.Element // the write's element in namedWrites.idle; nil while calls > 0
}

// destination is a region and the endpoint through which the client reaches it.
type place struct {
	endpoint *endpoint
	region   string // "" if no response has identified the region
}

// acquire returns the write with the given name, creating it if necessary. The caller must call release.
func (n *named) begin(name string) *write {
	n.mu.Lock()
	defer n.mu.Unlock()
	w := n.writes[name]
	if w == nil {
		w = &write{turn: make(chan struct{}, 1)}
		if n.writes == nil {
			n.writes = map[string]*write{}
		}
		n.writes[name] = w
	}
	if w.calls++; w.ended != nil {
		n.ended.Remove(w.ended)
		w.ended = nil
	}
	return w
}

// release ends a call that acquire began. After the last call, the write is remembered only if it may have taken
// effect.
func (n *named) end(name string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	w := n.writes[name]
	if w.calls--; w.calls > 0 {
		return
	}
	if w.at.endpoint == nil {
		delete(n.writes, name)
		return
	}
	w.ended = n.ended.PushBack(name)
	if n.ended.Len() > maxNamed {
		delete(n.writes, n.ended.Remove(n.ended.Front()).(string))
	}
}
