package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/watchdog"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/shipper"
)

var (
	errStreamUnreadable = errors.New("the stream cannot be read")
	// errNoPeerCanFillGap means that entries of the stream follow a gap that no reachable peer can fill.
	errNoPeerCanFillGap = errors.New("no reachable region has the entries before it")
)

const (
	replayMinBackoff, replayMaxBackoff = 200 * time.Millisecond, 2 * time.Second
	replayBatchSize                    = 256 // maximum number of entries per delivery to the writer
)

// replayStream recovers entries that a database restore has lost, by copying them back from the region's own stream. It
// must run before the shipper replaces the stream, which may have their only copy. It retries until every recoverable
// entry is stored, or ctx ends. Meanwhile the region normally serves no clients (I13).
func (n *Node) replayStream(ctx context.Context, currentLog crdt.Origin) {
	s := &streamReplay{node: n, log: n.stream.Log(currentLog), currentLog: currentLog, loop: n.watchdog.Loop(shipper.LoopName)}
	wait, since := replayMinBackoff, time.Now()
	for logged := false; ctx.Err() == nil; logged = true {
		found := s.numRecovered
		err := s.attempt(ctx)
		if err == nil {
			n.tracker.MarkStreamReplayed(currentLog, true)
			break
		}
		n.allowServingIfReplayBlocked(currentLog, since, err)
		if !logged && ctx.Err() == nil {
			n.cfg.Logger.Warn("the previous stream has entries that the database lacks; it is kept until they are stored", region.OriginAttr(currentLog), "err", err)
		}
		if s.numRecovered > found {
			wait = replayMinBackoff
		}
		poll.Sleep(ctx, wait)
		wait = min(2*wait, replayMaxBackoff)
	}
	if s.numRecovered > 0 {
		n.cfg.Logger.Info("stored entries that only the previous stream had", region.OriginAttr(currentLog), "entries", s.numRecovered)
	}
}

// allowServingIfReplayBlocked lets the region serve clients if the recovery of lost entries from its stream is stuck.
// Recovery is stuck if the stream stays unreadable, or if no reachable peer has the preceding entries.
func (n *Node) allowServingIfReplayBlocked(currentLog crdt.Origin, since time.Time, err error) {
	if errors.Is(err, errStreamUnreadable) && time.Since(since) > streamCheckTimeout || errors.Is(err, errNoPeerCanFillGap) {
		n.tracker.MarkStreamReplayed(currentLog, false)
	}
}

type streamReplay struct {
	node         *Node
	log          Log
	currentLog   crdt.Origin // the region's current log, whose entries are not replayed
	numRecovered int
	loop         *watchdog.Loop // that of the shipper, which waits for the replay
}

// attempt runs replayRemaining as a step of the loop. Waiting for a peer's entries or snapshot is not a failure.
func (s *streamReplay) attempt(ctx context.Context) error {
	s.loop.Begin()
	err := s.replayRemaining(ctx)
	if errors.Is(err, writer.ErrGap) || errors.Is(err, region.ErrUnavailable) && s.node.tracker.MayNeedSnapshot() {
		s.loop.End(nil)
	} else {
		s.loop.End(err)
	}
	return err
}

// replayRemaining delivers the stream's entries that the database does not store yet.
func (s *streamReplay) replayRemaining(ctx context.Context) error {
	tail, err := s.node.streamTail(ctx, s.currentLog)
	if err != nil || tail.Origin == s.currentLog {
		return err
	}
	stored, _ := s.node.writer.LastStoredEntry(tail.Origin)
	var run []*region.Entry
	for r, err := range s.log.Records(ctx, stored+1) {
		if err != nil {
			return fmt.Errorf("%w: %w", errStreamUnreadable, err)
		}
		e, err := region.Decode(r.Payload)
		if err != nil || e.Origin == s.currentLog {
			continue // skip a damaged entry; the writer detects the resulting gap
		}
		if len(run) == replayBatchSize || !followsLastEntry(run, e) {
			if err := s.deliver(ctx, run); err != nil {
				return err
			}
			run = nil
		}
		run = append(run, e)
	}
	return s.deliver(ctx, run)
}

// followsLastEntry reports whether e continues the log and checksum chain of entries, or entries is empty.
func followsLastEntry(entries []*region.Entry, e *region.Entry) bool {
	if len(entries) == 0 {
		return true
	}
	last := entries[len(entries)-1]
	return e.Origin == last.Origin && e.Seq == last.Seq+1 && e.ExtendsChecksumChain(last.Checksum)
}

// deliver passes consecutive entries from the stream to the writer. It drops only entries that can never be stored:
// those of a forked history, and those after a gap that no peer's log or snapshot can fill.
func (s *streamReplay) deliver(ctx context.Context, run []*region.Entry) error {
	if len(run) == 0 {
		return nil
	}
	log := run[0].Origin
	before, _ := s.node.writer.LastStoredEntry(log)
	s.loop.Pause() // The writer has its own heartbeat.
	defer s.loop.Begin()
	err := s.node.writer.Deliver(ctx, run)
	peers := s.node.tracker.View().Peers()
	if errors.Is(err, writer.ErrGap) && !slices.ContainsFunc(peers, func(p position.PeerState) bool {
		return p.Reachable && (!p.HasReported || p.Stored[log] > before) // this peer may have the missing entries
	}) {
		err = fmt.Errorf("%w: %w", errNoPeerCanFillGap, err)
	}
	awaited := slices.ContainsFunc(peers, func(p position.PeerState) bool { return p.Registered && !p.Reachable })
	switch {
	case errors.Is(err, region.ErrFork), errors.Is(err, errNoPeerCanFillGap) && !awaited:
		s.node.cfg.Logger.Error("entries of the previous stream cannot be stored",
			region.OriginAttr(log), "from", run[0].Seq, "to", run[len(run)-1].Seq, "err", err)
		s.node.lostWrites.noteDropped(run, errors.Is(err, region.ErrFork))
		return nil
	case err != nil:
		return err
	}
	after, _ := s.node.writer.LastStoredEntry(log)
	if after > before {
		s.loop.End(nil)
	}
	s.numRecovered += int(after - before) //nolint:gosec // at most one batch of entries, so it fits an int
	return nil
}
