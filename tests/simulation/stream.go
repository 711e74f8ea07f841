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
	mu       sync.Mutex
	changed  chan struct{}
	state    streamState
	stallEnd time.Time // the time until which the stream refuses writes
}

// streamState is the content of a stream. It is replaced rather than modified, so that a backup can share it.
type streamState struct {
	origin                  crdt.Origin
	exists                  bool
	isBeingRefilled         bool   // whether the stream is being rebuilt from the database; peers cannot read it meanwhile
	firstSeq                uint64 // the sequence number of the oldest retained entry
	initialSeq              uint64 // the sequence number with which the stream was created
	records                 []region.EncodedEntry
	personalDataLeftInFiles []byte // all personal data ever published; models trimmed entries that linger in the stream's files
	incarnation             int    // incremented whenever the stream is recreated, destroyed or restored
}

// streamCapacity is the number of entries that a stream keeps before it drops the oldest.
const streamCapacity = 8

func (h *streamState) nextSeq() uint64 { return h.firstSeq + uint64(len(h.records)) }

func (h *streamState) entriesFrom(seq uint64) []region.EncodedEntry {
	return h.records[min(max(seq, h.firstSeq)-h.firstSeq, uint64(len(h.records))):]
}

func (j *jetstream) snapshot() (streamState, <-chan struct{}) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.state, j.changed
}

// updateState applies do to a copy of the stream's state, and installs the copy unless do fails.
func (j *jetstream) updateState(do func(*streamState) error) error {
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
func (j *jetstream) stall(duration time.Duration) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.stallEnd = time.Now().Add(duration)
}

func (j *jetstream) stalledUntil() time.Time {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.stallEnd
}

// streamLog gives a process access to its own region's stream. It implements node.Log.
type streamLog struct {
	*process
	origin crdt.Origin
}

// Tail implements node.Log.
func (l streamLog) Tail(context.Context) (stream.Tail, error) {
	time.Sleep(readLatency)
	h, _ := l.machine.stream.snapshot()
	if !h.exists {
		return stream.Tail{DamageReason: "there is no stream"}, l.checkAlive()
	}
	t := stream.Tail{Origin: h.origin, FirstSeq: h.firstSeq, FirstSeqAtCreation: h.initialSeq, NextSeq: h.nextSeq(), Refilling: h.isBeingRefilled, OverHalfFull: len(h.records) > streamCapacity/2}
	if len(h.records) > 0 {
		t.LastEntry = h.records[len(h.records)-1]
	}
	if h.origin != l.origin {
		t.DamageReason = fmt.Sprintf("it holds epoch %d, not %d", h.origin.Epoch, l.origin.Epoch)
	}
	return t, l.checkAlive()
}

// Read implements node.Log.
func (l streamLog) Read(_ context.Context, seq uint64) (region.EncodedEntry, error) {
	h, _ := l.machine.stream.snapshot()
	if found := h.entriesFrom(seq); len(found) > 0 && found[0].Seq == seq {
		return found[0], nil
	}
	return region.EncodedEntry{}, l.checkAlive()
}

// Publish implements node.Log.
func (l streamLog) Publish(_ context.Context, records []region.EncodedEntry) error {
	time.Sleep(readLatency)
	return l.updateState(func(h *streamState) error {
		for _, r := range records {
			if !h.exists || r.Seq != h.nextSeq() {
				return fmt.Errorf("publish entry %d: the stream waits for %d", r.Seq, h.nextSeq())
			}
			h.records = append(slices.Clip(h.records), r)
			if bytes.Contains(r.Payload, []byte("secret")) {
				h.personalDataLeftInFiles = slices.Concat(h.personalDataLeftInFiles, r.Payload)
			}
		}
		if more := len(h.records) - streamCapacity; more > 0 {
			h.records, h.firstSeq = h.records[more:], h.firstSeq+uint64(more)
		}
		return nil
	})
}

// Trim implements node.Log.
func (l streamLog) Trim(_ context.Context, first uint64) error {
	return l.updateState(func(h *streamState) error {
		h.records, h.firstSeq = h.entriesFrom(first), min(max(first, h.firstSeq), h.nextSeq())
		return nil
	})
}

// Recreate implements node.Log.
func (l streamLog) Recreate(_ context.Context, first uint64) error {
	return l.updateState(func(h *streamState) error {
		*h = streamState{origin: l.origin, exists: true, isBeingRefilled: true, firstSeq: first, initialSeq: first, incarnation: h.incarnation + 1}
		return nil
	})
}

// ExposeToPeers implements node.Log.
func (l streamLog) ExposeToPeers(context.Context) error {
	return l.updateState(func(h *streamState) error { h.isBeingRefilled = false; return nil })
}

func (l streamLog) updateState(do func(*streamState) error) error {
	if err := l.checkAlive(); err != nil {
		return err
	}
	if time.Now().Before(l.machine.stream.stalledUntil()) {
		return errors.New("the stream does not respond")
	}
	return l.machine.stream.updateState(do)
}

// Records implements node.Log.
func (l streamLog) Records(_ context.Context, from uint64) iter.Seq2[region.EncodedEntry, error] {
	h, _ := l.machine.stream.snapshot()
	return sliceIterator(h.entriesFrom(from))
}

// reconnectInterval is the time between two attempts to connect to a peer's stream.
const reconnectInterval = 200 * time.Millisecond
