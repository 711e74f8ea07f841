package client

import (
	"container/list"
	"sync"
)

// maxNamed bounds the named writes that a client remembers after their calls have ended.
const maxNamed = 10_000

// named is the last writes that the application has named: only the region that made one knows its name.
type named struct {
	mu     sync.Mutex
	writes map[string]*write
	ended  list.List // the names of those without a call, the one used last at the end
}

// write is a named write.
type write struct {
	turn chan struct{} // holds a value while a call makes the write: two at once might do so in two regions
	at   place         // where it was made, or may have been; zero if it was not

	pending bool // an attempt got no response, and may still arrive

	// named.mu guards the rest.
	calls int           // that make it, or wait for their turn
	ended *list.Element // nil while there are any
}

// place is a region, as the client reaches it.
type place struct {
	endpoint *endpoint
	region   string // "" if no answer has told it
}

// begin returns the write with a name, which may be new. The caller must end it.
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

// end is called when a call of a write has ended. The write is remembered if it may have been made.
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
