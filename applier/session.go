package applier

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// batchLinger is how long a batch waits for the next message when the stream is known to have more. Otherwise a batch
// takes only the messages that have already arrived.
const batchLinger = time.Millisecond

// A streamFault records an entry that the stream has skipped, or has delivered in unusable form.
type streamFault struct {
	seq   uint64
	count int // number of consecutive failures at seq
	err   error
}

// runSession reads the peer's stream from the stored position until an error occurs. It never returns nil.
func (a *Applier) runSession(ctx context.Context) error {
	state, err := a.peer.State(ctx)
	if err != nil {
		return err
	}
	at, err := a.startPosition(ctx, state)
	if err != nil {
		return err
	}
	s, err := a.peer.Open(ctx, state, at.seq)
	if err != nil {
		return err
	}
	defer s.Close()
	a.metrics.pending.Set(float64(state.Last - at.seq))
	for knownLast := state.Last; ; {
		at, err = a.deliverNextBatch(ctx, s, batch{origin: state.Origin, end: at})
		switch now := storedTail(a.sink, state.Origin); {
		case errors.Is(err, errStreamIdle):
			knownLast, err = a.checkIdleStream(ctx, at, knownLast)
		case err == nil && now.seq > at.seq:
			err = fmt.Errorf("%w: entry %d after %d", errOvertaken, now.seq, at.seq)
		}
		if err != nil {
			a.countFault(at.seq+1, err)
			return err
		}
	}
}

// checkIdleStream checks a stream that has delivered nothing for a while, and returns its last known sequence. If the
// session has not reached knownLast, another reader took the entries or JetStream lost track, and the error is
// errStalled. If the peer has reported entries that neither this region nor the stream has, the error is
// errStreamBehind.
func (a *Applier) checkIdleStream(ctx context.Context, at logTail, knownLast uint64) (uint64, error) {
	if at.seq < knownLast {
		return knownLast, fmt.Errorf("%w: it had %d, and sent up to %d", errStalled, knownLast, at.seq)
	}
	head := a.cfg.Head(a.cfg.Peer) // read before State, so that entries written in between do not count as missing
	if storedTail(a.sink, head.Origin).seq >= head.Seq {
		return knownLast, nil
	}
	state, err := a.peer.State(ctx)
	if err == nil && state.Last <= at.seq && storedTail(a.sink, head.Origin).seq < head.Seq {
		err = fmt.Errorf("%w: it has up to %d, the log up to %d of %s", errStreamBehind, state.Last, head.Seq, head.Origin)
	}
	return state.Last, err
}

// startPosition returns the position after which to read the stream. It first fetches from the peer's /log any entries
// that the stream has purged, or an entry that the stream has twice failed to deliver. If that fails and the stream
// holds an earlier epoch, it returns errStreamBehind, so that the current log is read from /log.
func (a *Applier) startPosition(ctx context.Context, state stream.State) (logTail, error) {
	at := storedTail(a.sink, state.Origin)
	wrong := a.fault.seq == at.seq+1 && a.fault.count > 1
	if !wrong && at.seq+1 >= state.First {
		return at, nil
	}
	a.fault.count = 0 // if /log fails too, try the stream again
	to := region.Position{Origin: state.Origin, Seq: max(at.seq+1, state.First-1)}
	at, err := a.readLog(ctx, at, to, true)
	if now := a.cfg.Head(a.cfg.Peer).Origin; err != nil && now.Epoch > state.Origin.Epoch {
		return at, fmt.Errorf("%w: it holds %s from entry %d on, the log is %s now (%w)", errStreamBehind, state.Origin, state.First, now, err)
	}
	if err != nil && wrong && isBadEntry(a.fault.err) && !errors.Is(err, region.ErrTrimmed) {
		return at, &stopError{error: fmt.Errorf("%w (%w)", a.fault.err, err), holder: a.cfg.Peer}
	}
	return at, err
}

// deliverNextBatch fills b from the session, delivers it, and returns the position after it. Entries that were read
// before an error are still delivered.
func (a *Applier) deliverNextBatch(ctx context.Context, s Session, b batch) (logTail, error) {
	start := b.end
	var last stream.Message
	received := func() {}
	defer func() { received() }()
	failed := b.fill(a.cfg.BatchEvents, func() (region.EncodedEntry, error) {
		wait, end := batchLinger, io.EOF
		switch last.Seq {
		case 0:
			wait, end = stream.IdleTimeout, errStreamIdle
		case last.Last:
			wait = 0
		}
		m, ok, err := s.Next(wait)
		if err != nil {
			return region.EncodedEntry{}, err
		}
		if !ok {
			return region.EncodedEntry{}, end
		}
		if last.Seq == 0 {
			received = a.sink.BeginDelivery()
			if err := s.Err(); err != nil { // drop the message: this region may already have confirmed its position to the restarted peer
				return region.EncodedEntry{}, err
			}
		}
		last = m
		return m.EncodedEntry, nil
	})
	if err := a.deliver(ctx, a.cfg.Peer, &b); err != nil {
		return start, err
	}
	if failed != nil && failed != io.EOF {
		return b.end, failed
	}
	a.markRecovered(b.origin, last.Seq)
	a.metrics.pending.Set(float64(last.Last - last.Seq))
	return b.end, nil
}

// countFault records that the stream failed to deliver entry seq correctly. One failure may be caused by the link. Two
// in a row at the same entry are blamed on the stream.
func (a *Applier) countFault(seq uint64, err error) {
	switch causeOf(err) {
	case causeGap:
		a.metrics.gaps.Inc()
	case causeFork:
		a.metrics.forks.Inc()
	case causeUndecodable:
		a.metrics.undecodable.Inc()
	case causeStalled:
	default:
		return
	}
	if a.fault.seq != seq {
		a.fault.count = 0
	}
	a.fault = streamFault{seq: seq, count: a.fault.count + 1, err: err}
}
