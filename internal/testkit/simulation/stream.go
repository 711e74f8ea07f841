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

// jetstream simulates the stored NATS stream of a region.
type jetstream struct {
	mu      sync.Mutex
	changed chan struct{}
	held    held
	stalled time.Time // the time until which the stream refuses writes
}

// streamState is the content of a stream. It is replaced rather than modified, so that a backup can share it.
type held struct {
	origin  crdt.Origin
	exists  bool
	refill  bool   // whether the stream is being refilled and is hidden from peers
	first   uint64 // the oldest sequence
	begun   uint64 // the sequence number with which the stream was created
	records []region.Record
	residue []byte // every entry with personal data that the stream has held, as real files may retain
	made    int    // changes with each Recreate
}

// streamCapacity is the number of entries that a stream keeps before it drops the oldest.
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

// change applies do to a copy of the stream's state, and installs the copy unless do fails.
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

// stall makes the stream refuse writes for the given duration. The region's reports are not affected.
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

// streamLog is a process's handle on its own stream. It implements node.Log.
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
		return errors.New("the stream does not respond")
	}
	return l.machine.stream.change(do)
}

// Records implements node.Log.
func (l log) Records(_ context.Context, from uint64) iter.Seq2[region.Record, error] {
	h, _ := l.machine.stream.look()
	return sequence(h.from(from))
}

// reconnectInterval is the time between two attempts to connect to a peer's stream.
const reconnectEvery = 200 * time.Millisecond
