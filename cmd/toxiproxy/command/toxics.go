package command

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/Shopify/toxiproxy/v2/stream"
	"github.com/Shopify/toxiproxy/v2/toxics"
)

const (
	// latencyBuffer is the number of chunks that can wait for their latency in one direction of a connection.
	latencyBuffer = 1024
	// slicesPerSecond is how often a bandwidth limit forwards a part of a chunk that is large for its rate.
	slicesPerSecond = 10
	// maxBurst bounds the time that a bandwidth limit makes up for after a late timer or a blocked receiver.
	maxBurst = 10 * time.Millisecond
	// interruptTimeout bounds the time for which a change of a toxic waits for a receiver.
	interruptTimeout = 100 * time.Millisecond
	// removalTimeout bounds the time for which the removal of a toxic waits for a receiver, as in toxiproxy.
	removalTimeout = 5 * time.Second
)

// registerToxics replaces toxiproxy's latency and bandwidth toxics with ones that can always be interrupted. Toxiproxy
// interrupts a toxic while it holds the proxy's lock. Its own toxics wait for the receiver first, and the connection of
// a dead receiver needs that lock to end, so the proxy deadlocks.
func registerToxics() {
	toxics.Register("latency", new(latencyToxic))
	toxics.Register("bandwidth", new(bandwidthToxic))
}

// latencyToxic delays each chunk by Latency ± Jitter milliseconds from its arrival.
type latencyToxic struct {
	Latency int64 `json:"latency"`
	Jitter  int64 `json:"jitter"`
}

func (*latencyToxic) GetBufferSize() int { return latencyBuffer }

func (*latencyToxic) Cleanup(stub *toxics.ToxicStub) { flushPending(stub) }

func (t *latencyToxic) Pipe(stub *toxics.ToxicStub) {
	forward(stub, func(chunk *stream.StreamChunk) (int, time.Time) {
		delay := t.Latency
		if t.Jitter > 0 {
			delay += rand.Int64N(2*t.Jitter) - t.Jitter
		}
		return len(chunk.Data), chunk.Timestamp.Add(time.Duration(delay) * time.Millisecond)
	})
}

// bandwidthToxic limits a connection to Rate kilobytes per second. A rate of 0 is no limit.
type bandwidthToxic struct {
	Rate int64 `json:"rate"`
}

func (*bandwidthToxic) Cleanup(stub *toxics.ToxicStub) { flushPending(stub) }

func (t *bandwidthToxic) Pipe(stub *toxics.ToxicStub) {
	bytesPerSecond := 1000 * float64(t.Rate)
	var due time.Time
	forward(stub, func(chunk *stream.StreamChunk) (int, time.Time) {
		if t.Rate <= 0 {
			return len(chunk.Data), chunk.Timestamp
		}
		size := min(float64(len(chunk.Data)), bytesPerSecond/slicesPerSecond)
		start := slices.MaxFunc([]time.Time{due, chunk.Timestamp, time.Now().Add(-maxBurst)}, time.Time.Compare)
		due = start.Add(time.Duration(size / bytesPerSecond * float64(time.Second)))
		return int(size), due
	})
}

// forward passes chunks from the stub's input to its output until the input ends or the stub is interrupted. The
// function schedule returns how many bytes of a chunk to forward next, and when.
//
// An interruption forwards the current chunk at once, because toxiproxy bypasses a toxic whose toxicity was lowered. If
// the receiver does not take the chunk in time, it stays in the stub's state until the toxic runs again or is removed.
// Later chunks overtake it while the toxic is bypassed, so the toxicity must not be lowered before a paused receiver.
func forward(stub *toxics.ToxicStub, schedule func(*stream.StreamChunk) (size int, due time.Time)) {
	for chunk := nextChunk(stub); chunk != nil; chunk = nextChunk(stub) {
		for len(chunk.Data) > 0 {
			size, due := schedule(chunk)
			if !sleepUntil(stub, due) || !send(stub, &stream.StreamChunk{Data: chunk.Data[:size], Timestamp: due}) {
				if stub.WriteOutput(chunk, interruptTimeout) != nil {
					stub.State = chunk
				}
				return
			}
			chunk.Data = chunk.Data[size:]
		}
	}
}

// nextChunk returns the pending chunk, or waits for one. It returns nil after an interruption or at the end of the input.
func nextChunk(stub *toxics.ToxicStub) *stream.StreamChunk {
	if pending, ok := stub.State.(*stream.StreamChunk); ok {
		stub.State = nil
		return pending
	}
	select {
	case <-stub.Interrupt:
		return nil
	case chunk := <-stub.Input:
		if chunk == nil {
			stub.Close()
		}
		return chunk
	}
}

// sleepUntil waits until the time is due or the stub's output has ended. It reports false after an interruption.
func sleepUntil(stub *toxics.ToxicStub, due time.Time) bool {
	wait := time.Until(due)
	if wait <= 0 {
		return true
	}
	select {
	case <-time.After(wait):
	case <-stub.OutputDone:
	case <-stub.Interrupt:
		return false
	}
	return true
}

// send writes a chunk to the stub's output, or drops it if the output has ended. It reports false after an interruption.
func send(stub *toxics.ToxicStub, chunk *stream.StreamChunk) bool {
	select {
	case stub.Output <- chunk:
	case <-stub.OutputDone:
	case <-stub.Interrupt:
		return false
	}
	return true
}

// flushPending forwards the pending chunk of a toxic that is removed. After the timeout it drops the chunk, as toxiproxy
// drops the toxic's buffer. It must not close the stub, because toxiproxy could then panic when a toxic is added.
func flushPending(stub *toxics.ToxicStub) {
	if pending, ok := stub.State.(*stream.StreamChunk); ok {
		_ = stub.WriteOutput(pending, removalTimeout)
	}
}
