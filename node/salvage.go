package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/writer"
)

var (
	errUnreadable = errors.New("the stream cannot be read")
	// errOutOfReach means that entries of the stream cannot be stored before a peer is back.
	errOutOfReach = errors.New("no reachable region has the entries before it")
)

const (
	salvagePause, salvageMaxPause = 200 * time.Millisecond, 2 * time.Second
	salvageEntries                = 256 // delivered at once
)

// salvage delivers the entries of a former log that only the stream has, before the shipper replaces
// the stream. It retries until all that can be stored is, or ctx ends. Meanwhile peers read the own
// log from /log, and the region serves nobody (I13), unless the rest is out of reach.
func (n *Node) salvage(ctx context.Context, own crdt.Origin) {
	s := &salvage{node: n, log: n.stream.Log(own), own: own}
	wait, since := salvagePause, time.Now()
	for logged := false; ctx.Err() == nil; logged = true {
		found := s.found
		err := s.read(ctx)
		if err == nil {
			n.tracker.Salvaged(own, true)
			break
		}
		n.excuse(own, since, err)
		if !logged && ctx.Err() == nil {
			n.cfg.Logger.Warn("the former stream has entries that the database lacks; it is kept until they are stored", region.LogAttr(own), "err", err)
		}
		if s.found > found {
			wait = salvagePause
		}
		pause(ctx, wait)
		wait = min(2*wait, salvageMaxPause)
	}
	if s.found > 0 {
		n.cfg.Logger.Info("stored entries that only the former stream had", region.LogAttr(own), "entries", s.found)
	}
}

// excuse lets the region serve without the entries that only the stream has, if they cannot be read
// or stored for now.
func (n *Node) excuse(own crdt.Origin, since time.Time, err error) {
	if errors.Is(err, errUnreadable) && time.Since(since) > evidencePatience || errors.Is(err, errOutOfReach) {
		n.tracker.Salvaged(own, false)
	}
}

type salvage struct {
	node  *Node
	log   Log
	own   crdt.Origin // the present log, which is not salvaged
	found int
}

// read delivers what is left in the stream.
func (s *salvage) read(ctx context.Context) error {
	tail, err := s.node.tail(ctx, s.own)
	if err != nil || tail.Origin == s.own {
		return err
	}
	stored, _ := s.node.writer.Stored(tail.Origin)
	var run []*region.Entry
	for r, err := range s.log.Records(ctx, stored+1) {
		if err != nil {
			return fmt.Errorf("%w: %w", errUnreadable, err)
		}
		e, err := region.Decode(r.Payload)
		if err != nil || e.Origin == s.own {
			continue // damaged: the writer finds the gap
		}
		if len(run) == salvageEntries || !continues(run, e) {
			if err := s.deliver(ctx, run); err != nil {
				return err
			}
			run = nil
		}
		run = append(run, e)
	}
	return s.deliver(ctx, run)
}

// continues reports whether e can be delivered together with run.
func continues(run []*region.Entry, e *region.Entry) bool {
	if len(run) == 0 {
		return true
	}
	last := run[len(run)-1]
	return e.Origin == last.Origin && e.Seq == last.Seq+1 && e.Follows(last.Checksum)
}

// deliver skips only what can never be stored: entries of another history, and those after a gap that
// no peer's log or snapshot can fill.
func (s *salvage) deliver(ctx context.Context, run []*region.Entry) error {
	if len(run) == 0 {
		return nil
	}
	log := run[0].Origin
	before, _ := s.node.writer.Stored(log)
	err := s.node.writer.Deliver(ctx, run)
	peers := s.node.tracker.Look().Peers()
	if errors.Is(err, writer.ErrGap) && !slices.ContainsFunc(peers, func(p position.PeerState) bool {
		return p.Reachable && (!p.Heard || p.Stored[log] > before) // it may fill the gap
	}) {
		err = fmt.Errorf("%w: %w", errOutOfReach, err)
	}
	awaited := slices.ContainsFunc(peers, func(p position.PeerState) bool { return p.Registered && !p.Reachable })
	switch {
	case errors.Is(err, region.ErrFork), errors.Is(err, errOutOfReach) && !awaited:
		s.node.cfg.Logger.Error("entries of the former stream cannot be stored",
			region.LogAttr(log), "from", run[0].Seq, "to", run[len(run)-1].Seq, "err", err)
		return nil
	case err != nil:
		return err
	}
	after, _ := s.node.writer.Stored(log)
	s.found += int(after - before) //nolint:gosec // a run's length
	return nil
}

// pause waits for d; it returns false if ctx ends first.
func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
