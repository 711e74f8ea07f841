package gc

import (
	"cmp"
	"maps"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

// cursor is the position of a job in the index of expiries, which is ordered by time. It moves forward with the time that is due, so
// a job reads the expiries of other jobs only once, however many there are. Expiries that it has passed and that are still to be
// deleted, as when a client sets one in the past, are read again in the next round.
type cursor struct {
	mu      sync.Mutex
	pins    string        // the digest of the pins that have assigned the expiries to jobs
	reached region.Expiry // the expiries up to this one are read, or in spans
	spans   []span        // what this round has yet to read
	missed  span          // covers the expiries to read again; zero if there are none
	seen    crdt.Vector   // what was stable when missed was last read; nil if it is to be read in any case
	stale   bool          // the next step begins at the first expiry
}

// span is the expiries after one, up to a time.
type span struct {
	after store.Part
	until region.Expiry
}

// from returns the position in the index just before the expiries at a time.
func from(at region.Expiry) store.Part { return store.Part{Register: crdt.Register{Value: string(at)}} }

// reset has the job read all expiries again.
func (c *cursor) reset() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stale = true
}

// next returns the span to read. If there is none it begins a round, which ends at until.
func (c *cursor) next(pins string, until time.Time, seen crdt.Vector) span {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stale || c.pins != pins {
		c.stale, c.pins, c.reached, c.spans, c.missed = false, pins, "", nil, span{}
	}
	end := region.ExpiryAt(until)
	c.reached = min(c.reached, end) // the clock may have been set back
	if len(c.spans) > 0 {
		return c.spans[0]
	}
	if c.missed.until != "" && (c.seen == nil || !maps.Equal(seen, c.seen)) {
		c.spans, c.missed, c.seen = []span{c.missed}, span{}, seen
	}
	ahead := span{until: end}
	if reached, ok := c.reached.Time(); ok {
		ahead.after = from(region.ExpiryAt(reached.Add(time.Millisecond)))
	}
	c.spans, c.reached = append(c.spans, ahead), end
	return c.spans[0]
}

// advance moves past what was read of the span that next has returned, and reports whether the round goes on.
func (c *cursor) advance(read []store.Part, finished bool) (more bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if finished {
		c.spans = c.spans[1:]
	} else {
		c.spans[0].after = read[len(read)-1]
	}
	return len(c.spans) > 0
}

// passed reports whether the cursor may have passed the time of an expiry.
func (c *cursor) passed(expiry store.Part) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return region.Expiry(expiry.Value) <= c.reached
}

// revisit has an expiry read again once more has become stable.
func (c *cursor) revisit(expiry store.Part) {
	c.mu.Lock()
	defer c.mu.Unlock()
	at := region.Expiry(expiry.Value)
	c.missed = span{from(min(at, cmp.Or(region.Expiry(c.missed.after.Value), at))), max(at, c.missed.until)}
}

// retry has an expiry read again in the next round.
func (c *cursor) retry(expiry store.Part) {
	c.revisit(expiry)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen = nil
}
