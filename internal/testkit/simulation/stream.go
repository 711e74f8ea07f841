package simulation

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// jetstream is a region's stream, on its disk.
type jetstream struct {
	mu      sync.Mutex
	changed chan struct{}
	held    held
	stalled time.Time // until when it takes nothing
}

// held is what a stream has. It is replaced and never changed, so that a copy of the machine may keep it.
type held struct {
	origin  crdt.Origin
	exists  bool
	refill  bool   // peers do not see it yet
	first   uint64 // the oldest sequence
	begun   uint64 // the one that it was created with
	records []region.Record
	residue []byte // the entries about people that it has ever had, as its files may
	made    int    // changes with each Recreate
}

// capacity is how many entries a stream keeps. It drops the oldest.
const capacity = 8

func (h *held) next() uint64 { return h.first + uint64(len(h.records)) }

func (h *held) from(seq uint64) []region.Record {
	return h.records[min(max(seq, h.first)-h.first, uint64(len(h.records))):]
}

func (j *jetstream) look() (held, <-chan struct{}) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.held, j.changed
}

// change replaces what the stream holds.
func (j *jetstream) change(do func(*held) error) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	next := j.held
	if err := do(&next); err != nil {
		return err
	}
	j.held = next
	close(j.changed)
	j.changed = make(chan struct{})
	return nil
}

// stall keeps the stream from taking anything for a time. The region's reports go on.
func (j *jetstream) stall(lasts time.Duration) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.stalled = time.Now().Add(lasts)
}

func (j *jetstream) until() time.Time {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.stalled
}

// log implements node.Log: the stream as its region's process uses it.
type log struct {
	*process
	origin crdt.Origin
}

// Tail implements node.Log.
func (l log) Tail(context.Context) (stream.Tail, error) {
	time.Sleep(readTime)
	h, _ := l.machine.stream.look()
	if !h.exists {
		return stream.Tail{Damage: "there is no stream"}, l.alive()
	}
	t := stream.Tail{Origin: h.origin, First: h.first, Begun: h.begun, Next: h.next(), Refill: h.refill, Full: len(h.records) > capacity/2}
	if len(h.records) > 0 {
		t.Last = h.records[len(h.records)-1]
	}
	if h.origin != l.origin {
		t.Damage = fmt.Sprintf("it holds epoch %d, not %d", h.origin.Epoch, l.origin.Epoch)
	}
	return t, l.alive()
}

// Read implements node.Log.
func (l log) Read(_ context.Context, seq uint64) (region.Record, error) {
	h, _ := l.machine.stream.look()
	if found := h.from(seq); len(found) > 0 && found[0].Seq == seq {
		return found[0], nil
	}
	return region.Record{}, l.alive()
}

// Publish implements node.Log.
func (l log) Publish(_ context.Context, records []region.Record) error {
	time.Sleep(readTime)
	return l.change(func(h *held) error {
		for _, r := range records {
			if !h.exists || r.Seq != h.next() {
				return fmt.Errorf("publish entry %d: the stream waits for %d", r.Seq, h.next())
			}
			h.records = append(slices.Clip(h.records), r)
			if bytes.Contains(r.Payload, []byte("secret")) {
				h.residue = slices.Concat(h.residue, r.Payload)
			}
		}
		if more := len(h.records) - capacity; more > 0 {
			h.records, h.first = h.records[more:], h.first+uint64(more)
		}
		return nil
	})
}

// Trim implements node.Log.
func (l log) Trim(_ context.Context, first uint64) error {
	return l.change(func(h *held) error {
		h.records, h.first = h.from(first), min(max(first, h.first), h.next())
		return nil
	})
}

// Recreate implements node.Log.
func (l log) Recreate(_ context.Context, first uint64) error {
	return l.change(func(h *held) error {
		*h = held{origin: l.origin, exists: true, refill: true, first: first, begun: first, made: h.made + 1}
		return nil
	})
}

// Offer implements node.Log.
func (l log) Offer(context.Context) error {
	return l.change(func(h *held) error { h.refill = false; return nil })
}

func (l log) change(do func(*held) error) error {
	if err := l.alive(); err != nil {
		return err
	}
	if time.Now().Before(l.machine.stream.until()) {
		return errors.New("the stream does not answer")
	}
	return l.machine.stream.change(do)
}

// Records implements node.Log.
func (l log) Records(_ context.Context, from uint64) iter.Seq2[region.Record, error] {
	h, _ := l.machine.stream.look()
	return sequence(h.from(from))
}

// reconnectEvery is the time between two attempts.
const reconnectEvery = 200 * time.Millisecond

// Name, Up, Connected and Close implement node.Peer.
