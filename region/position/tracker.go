package position

import (
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// Tracker records the positions of all regions, and returns views of them. It is safe for concurrent use.
type Tracker struct {
	now func() time.Time

	mu sync.Mutex
	facts
	floors     crdt.Vector // first entry kept here of each log
	recent     recentEntries
	standing   Standing // of this region
	question   Question // the last one to the peers
	urgent     bool     // the peers have not been told of one of these
	distrusted bool     // the database's record of registered peers is outdated

	copied atomic.Pointer[facts]     // what views share; nil after a change
	ready  atomic.Pointer[Readiness] // the last one; nil after a change
}

// New returns a tracker for the region self. No other process may ever have the same
// instance. now is the region's clock, including a skew that was set for an experiment.
func New(self, instance string, now func() time.Time) *Tracker {
	t := &Tracker{now: now, question: Question{N: uint64(rand.Uint32())<<32 | 1}} // the number tells processes apart
	t.facts = facts{
		self: self, instance: instance, removed: map[string]crdt.Vector{}, parting: map[string]uint64{}, flows: map[crdt.Origin]flow{},
		changed: make(chan struct{}), stirred: make(chan struct{}),
	}
	t.markStale("starting")
	return t
}

// Look returns a view of this moment. It takes no lock unless something has changed since the last call.
func (t *Tracker) Look() View {
	at, clock := time.Now(), t.now() // before the facts, so that no peer seems to have been silent for longer than it was
	return View{t.published(), at, clock}
}

// published returns an immutable copy of the facts.
func (t *Tracker) published() *facts {
	if f := t.copied.Load(); f != nil {
		return f
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.copied.Load() == nil {
		t.copied.Store(t.clone())
	}
	return t.copied.Load()
}

// lock locks t for a change of its facts. Look waits until t is unlocked.
func (t *Tracker) lock() {
	t.mu.Lock()
	t.copied.Store(nil)
}

// view returns a view that shares the facts with t. It is valid while t is locked.
func (t *Tracker) view() View { return View{&t.facts, time.Now(), t.now()} }

func (t *Tracker) broadcast() {
	t.ready.Store(nil)
	close(t.changed)
	t.changed = make(chan struct{})
}

// stir wakes everybody who waits for a change, including those who ignore changes of positions.
func (t *Tracker) stir() {
	close(t.stirred)
	t.stirred = make(chan struct{})
	t.broadcast()
}

// Local is the last committed state; nil before the writer has opened the database.
func (t *Tracker) Local() *Local { return t.published().local }

// Vector is what the region has applied, for the X-Version-Vector of an answer. Callers
// must take it before they read the row, and must not change it.
func (t *Tracker) Vector() crdt.Vector {
	if l := t.Local(); l != nil {
		return l.Applied
	}
	return crdt.Vector{}
}

// Replacements is how often the database was replaced by one that lacks something. A row that is read while this
// changes may be older than a vector from before.
func (t *Tracker) Replacements() uint64 { return t.published().replaced }
