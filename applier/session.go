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
	seq                 uint64
	consecutiveFailures int // number of consecutive failures at seq
	err                 error
}

// runStreamSession reads the peer's stream from the stored position until an error occurs. It never returns nil.
func (a *Applier) runStreamSession(ctx context.Context) error {
	state, err := a.peer.State(ctx)
	if err != nil {
		return err
	}
	at, err := a.catchUpToStreamStart(ctx, state)
	if err != nil {
		return err
	}
	s, err := a.peer.Open(ctx, state, at.seq)
	if err != nil {
		return err
	}
	defer s.Close()
	a.metrics.pendingEntries.Set(float64(state.LastSeq - at.seq))
	for knownLast := state.LastSeq; ; {
		a.loop.Begin()
		at, err = a.deliverNextBatch(ctx, s, entryBatch{origin: state.Origin, lastEntry: at})
		switch now := storedTail(a.sink, state.Origin); {
		case errors.Is(err, errStreamIdle):
			knownLast, err = a.checkIdleStream(ctx, at, knownLast)
		case err == nil && now.seq > at.seq:
			err = fmt.Errorf("%w: entry %d after %d", errReaderBehindDatabase, now.seq, at.seq)
		}
		if err != nil {
			a.recordStreamFault(at.seq+1, err)
			return err
		}
		if at.seq >= knownLast {
			a.loop.End(nil)
		}
	}
}

// checkIdleStream finds out why a stream delivers nothing, and returns the stream's last known sequence number. It
// returns errStreamStalled if the stream holds entries that it has not delivered. It returns errStreamBehind if the
// peer has written entries that are neither in the stream nor stored here.
func (a *Applier) checkIdleStream(ctx context.Context, at logTail, knownLastSeq uint64) (uint64, error) {
	if at.seq < knownLastSeq {
		return knownLastSeq, fmt.Errorf("%w: it had %d, and sent up to %d", errStreamStalled, knownLastSeq, at.seq)
	}
	head := a.cfg.ReportedLogHead(a.cfg.Peer) // read this first, or an entry written during the check would seem missing from the stream
	if storedTail(a.sink, head.Origin).seq >= head.Seq {
		return knownLastSeq, nil
	}
	state, err := a.peer.State(ctx)
	if err == nil && state.LastSeq <= at.seq && storedTail(a.sink, head.Origin).seq < head.Seq {
		err = fmt.Errorf("%w: it has up to %d, the log up to %d of %s", errStreamBehind, state.LastSeq, head.Seq, head.Origin)
	}
	return state.LastSeq, err
}

// catchUpToStreamStart fetches over HTTP the entries that the stream has purged, or has twice failed to deliver. It
// returns the position from which the stream can continue. If the fetch fails and the stream is from an earlier epoch,
// it returns errStreamBehind, so that the caller reads the current log over HTTP.
func (a *Applier) catchUpToStreamStart(ctx context.Context, state stream.State) (logTail, error) {
	at := storedTail(a.sink, state.Origin)
	wrong := a.lastStreamFault.seq == at.seq+1 && a.lastStreamFault.consecutiveFailures > 1
	if !wrong && at.seq+1 >= state.FirstSeq {
		return at, nil
	}
	a.lastStreamFault.consecutiveFailures = 0 // reset, so that the stream is tried again if the HTTP read fails too
	to := region.Position{Origin: state.Origin, Seq: max(at.seq+1, state.FirstSeq-1)}
	at, err := a.readLogOverHTTP(ctx, at, to, true)
	if now := a.cfg.ReportedLogHead(a.cfg.Peer).Origin; err != nil && now.Epoch > state.Origin.Epoch {
		return at, fmt.Errorf("%w: it holds %s from entry %d on, the log is %s now (%w)", errStreamBehind, state.Origin, state.FirstSeq, now, err)
	}
	if err != nil && wrong && isBadEntry(a.lastStreamFault.err) && !errors.Is(err, region.ErrTrimmed) {
		return at, &replicationStoppedError{error: fmt.Errorf("%w (%w)", a.lastStreamFault.err, err), sourceRegion: a.cfg.Peer}
	}
	return at, err
}

// deliverNextBatch reads one batch of log entries from the stream, stores it, and returns the position reached. Entries
// that were read before an error are still stored.
func (a *Applier) deliverNextBatch(ctx context.Context, s Session, b entryBatch) (logTail, error) {
	start := b.lastEntry
	var last stream.Message
	received := func() {}
	defer func() { received() }()
	failed := b.fill(a.cfg.MaxBatchEvents, func() (region.EncodedEntry, error) {
		wait, end := batchLinger, io.EOF
		switch last.Seq {
		case 0:
			wait, end = stream.IdleTimeout, errStreamIdle
		case last.StreamLastSeq:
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
			// Drop the message if the connection has failed. The peer may have restarted and asked how much of its log
			// is stored here. Storing another entry now would make this region's response wrong.
			if err := s.Err(); err != nil {
				return region.EncodedEntry{}, err
			}
		}
		last = m
		return m.EncodedEntry, nil
	})
	if err := a.deliverBatch(ctx, a.cfg.Peer, &b); err != nil {
		return start, err
	}
	if failed != nil && failed != io.EOF {
		return b.lastEntry, failed
	}
	a.markRecovered(b.origin, last.Seq)
	a.metrics.pendingEntries.Set(float64(last.StreamLastSeq - last.Seq))
	return b.lastEntry, nil
}

// recordStreamFault records that the stream failed to deliver entry seq correctly. One failure may be caused by the
// network. After two in a row at the same entry, that entry is fetched over HTTP instead.
func (a *Applier) recordStreamFault(seq uint64, err error) {
	switch errorCauseLabel(err) {
	case restartCauseLogGap:
		a.metrics.gaps.Inc()
	case restartCauseLogForked:
		a.metrics.forks.Inc()
	case restartCauseUndecodableEntry:
		a.metrics.undecodableEntries.Inc()
	case restartCauseStreamStalled:
	default:
		return
	}
	if a.lastStreamFault.seq != seq {
		a.lastStreamFault.consecutiveFailures = 0
	}
	a.lastStreamFault = streamFault{seq: seq, consecutiveFailures: a.lastStreamFault.consecutiveFailures + 1, err: err}
}
