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
	state   streamState
	stalled time.Time // the time until which the stream refuses writes
}

// streamState is the content of a stream. It is replaced rather than modified, so that a backup can share it.
type streamState struct {
	origin      crdt.Origin
	exists      bool
	refilling   bool   // whether the stream is being rebuilt from the database; peers cannot read it meanwhile
	first       uint64 // the sequence number of the oldest retained entry
	initialSeq  uint64 // the sequence number with which the stream was created
	records     []region.EncodedEntry
	residue     []byte // all entries with personal data that the stream has ever held; real stream files may retain trimmed entries too
	incarnation int    // incremented whenever the stream is recreated, destroyed or restored
}

// streamCapacity is the number of entries that a stream keeps before it drops the oldest.
const streamCapacity = 8

func (h *streamState) next() uint64 { return h.first + uint64(len(h.records)) }

func (h *streamState) from(seq uint64) []region.EncodedEntry {
	return h.records[min(max(seq, h.first)-h.first, uint64(len(h.records))):]
}

func (j *jetstream) snapshot() (streamState, <-chan struct{}) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.state, j.changed
}

// change applies do to a copy of the stream's state, and installs the copy unless do fails.
func (j *jetstream) change(do func(*streamState) error) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	next := j.state
	if err := do(&next); err != nil {
		return err
	}
	j.state = next
	close(j.changed)
	j.changed = make(chan struct{})
	return nil
}

// stall makes the stream refuse writes for the given duration. The region can still send status reports to its peers.
func (j *jetstream) stall(lasts time.Duration) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.stalled = time.Now().Add(lasts)
}

func (j *jetstream) stalledUntil() time.Time {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.stalled
}

// streamLog gives a process access to its own region's stream. It implements node.Log.
type streamLog struct {
	*process
	origin crdt.Origin
}

// Tail implements node.Log.
func (l streamLog) Tail(context.Context) (stream.Tail, error) {
	time.Sleep(readTime)
	h, _ := l.machine.stream.snapshot()
	if !h.exists {
		return stream.Tail{DamageReason: "there is no stream"}, l.alive()
	}
	t := stream.Tail{Origin: h.origin, FirstSeq: h.first, FirstSeqAtCreation: h.initialSeq, NextSeq: h.next(), Refilling: h.refilling, OverHalfFull: len(h.records) > streamCapacity/2}
	if len(h.records) > 0 {
		t.LastEntry = h.records[len(h.records)-1]
	}
	if h.origin != l.origin {
		t.DamageReason = fmt.Sprintf("it holds epoch %d, not %d", h.origin.Epoch, l.origin.Epoch)
	}
	return t, l.alive()
}

// Read implements node.Log.
func (l streamLog) Read(_ context.Context, seq uint64) (region.EncodedEntry, error) {
	h, _ := l.machine.stream.snapshot()
	if found := h.from(seq); len(found) > 0 && found[0].Seq == seq {
		return found[0], nil
	}
	return region.EncodedEntry{}, l.alive()
}

// Publish implements node.Log.
func (l streamLog) Publish(_ context.Context, records []region.EncodedEntry) error {
	time.Sleep(readTime)
	return l.change(func(h *streamState) error {
		for _, r := range records {
			if !h.exists || r.Seq != h.next() {
				return fmt.Errorf("publish entry %d: the stream waits for %d", r.Seq, h.next())
			}
			h.records = append(slices.Clip(h.records), r)
			if bytes.Contains(r.Payload, []byte("secret")) {
				h.residue = slices.Concat(h.residue, r.Payload)
			}
		}
		if more := len(h.records) - streamCapacity; more > 0 {
			h.records, h.first = h.records[more:], h.first+uint64(more)
		}
		return nil
	})
}

// Trim implements node.Log.
func (l streamLog) Trim(_ context.Context, first uint64) error {
	return l.change(func(h *streamState) error {
		h.records, h.first = h.from(first), min(max(first, h.first), h.next())
		return nil
	})
}

// Recreate implements node.Log.
func (l streamLog) Recreate(_ context.Context, first uint64) error {
	return l.change(func(h *streamState) error {
		*h = streamState{origin: l.origin, exists: true, refilling: true, first: first, initialSeq: first, incarnation: h.incarnation + 1}
		return nil
	})
}

// ExposeToPeers implements node.Log.
func (l streamLog) ExposeToPeers(context.Context) error {
	return l.change(func(h *streamState) error { h.refilling = false; return nil })
}

func (l streamLog) change(do func(*streamState) error) error {
	if err := l.alive(); err != nil {
		return err
	}
	if time.Now().Before(l.machine.stream.stalledUntil()) {
		return errors.New("the stream does not respond")
	}
	return l.machine.stream.change(do)
}

// Records implements node.Log.
func (l streamLog) Records(_ context.Context, from uint64) iter.Seq2[region.EncodedEntry, error] {
	h, _ := l.machine.stream.snapshot()
	return sequence(h.from(from))
}

// reconnectInterval is the time between two attempts to connect to a peer's stream.
const reconnectInterval = 200 * time.Millisecond
