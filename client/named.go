package client

import (
	"container/list"
	"sync"
)

// maxNamedWrites limits how many finished writes named with Once a client remembers.
const maxNamedWrites = 10_000

// namedWrites remembers where the most recent writes named with Once were sent. Only the region that performed a write
// knows its idempotency key, so a retry must go to the same region.
type namedWrites struct {
	mu     sync.Mutex
	writes map[string]*namedWrite
	idle   list.List // the names of the writes with no call in progress, least recently used first
}

// namedWrite is the state of a write that the application has named with Once.
type namedWrite struct {
	lock   chan struct{} // held by the call that sends the write; concurrent calls could commit it in two regions
	sentTo destination   // where the write was or may have been committed; zero if it had no effect

	pending bool // an attempt got no response, and may still arrive

	// namedWrites.mu guards the following fields.
	calls       int           // the number of calls that hold or wait for the lock
	idleElement *list.Element // the write's element in namedWrites.idle; nil while calls > 0
}

// destination is a region and the endpoint through which the client reaches it.
type destination struct {
	endpoint *endpoint
	region   string // "" if no response has identified the region
}

// acquire returns the write with the given name, creating it if necessary. The caller must call release.
func (n *namedWrites) acquire(name string) *namedWrite {
	n.mu.Lock()
	defer n.mu.Unlock()
	w := n.writes[name]
	if w == nil {
		w = &namedWrite{lock: make(chan struct{}, 1)}
		if n.writes == nil {
			n.writes = map[string]*namedWrite{}
		}
		n.writes[name] = w
	}
	if w.calls++; w.idleElement != nil {
		n.idle.Remove(w.idleElement)
		w.idleElement = nil
	}
	return w
}

// release ends a call that acquire began. After the last call, the write is remembered only if it may have taken
// effect.
func (n *namedWrites) release(name string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	w := n.writes[name]
	if w.calls--; w.calls > 0 {
		return
	}
	if w.sentTo.endpoint == nil {
		delete(n.writes, name)
		return
	}
	w.idleElement = n.idle.PushBack(name)
	if n.idle.Len() > maxNamedWrites {
		delete(n.writes, n.idle.Remove(n.idle.Front()).(string))
	}
}
