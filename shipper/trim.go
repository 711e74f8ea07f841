package shipper

import (
	"context"
	"sync"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// diskErasureState tracks the physical removal of erased user data from the stream's files: the oldest log entry that
// may still be on disk, and the last entry that must be removed.
type diskErasureState struct {
	mu           sync.Mutex
	oldestOnDisk region.Position // the oldest log entry that the stream's files may still contain
	deleteUpTo   region.Position
}

func (f *diskErasureState) setOldestOnDisk(log crdt.Origin, first uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.oldestOnDisk = region.Position{Origin: log, Seq: first}
}

// Expunge requests that all log entries up to the position last, including earlier epochs, be physically removed from
// the stream's files. It reports whether they are gone. The shipper removes them in the background by rebuilding the
// stream, once retention has deleted them from the outbox.
func (s *Shipper) Expunge(last region.Position) (done bool) {
	f := &s.diskErasure
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.deleteUpTo.Origin != last.Origin || f.deleteUpTo.Seq < last.Seq {
		f.deleteUpTo = last
	}
	return f.oldestOnDisk.Origin == last.Origin && f.oldestOnDisk.Seq > last.Seq
}

// deletingEntriesNeedsRebuild reports whether old entries can be deleted only by rebuilding the stream. That is so if erased
// data must be removed from the stream's files, or if the stream does not permit trimming.
func (s *Shipper) deletingEntriesNeedsRebuild(tail stream.Tail, bounds OutboxBounds) bool {
	s.diskErasure.mu.Lock()
	unwanted := s.diskErasure.deleteUpTo
	s.diskErasure.mu.Unlock()
	expunge := unwanted.Origin == s.log.Origin && tail.Origin == s.log.Origin && tail.FirstSeqAtCreation <= unwanted.Seq && unwanted.Seq < bounds.FirstRetained
	return expunge || tail.TrimDenied && hasTrimmableEntries(tail, bounds)
}

// hasTrimmableEntries reports whether an undamaged stream has entries that were already deleted from the outbox.
func hasTrimmableEntries(tail stream.Tail, bounds OutboxBounds) bool {
	return tail.DamageReason == "" && tail.LastEntry.Seq > 0 && tail.FirstSeq < bounds.FirstRetained
}

// trimStream deletes the stream's entries that are no longer in the outbox, and returns the updated tail. If JetStream
// refuses, for example on a full disk or for lack of permission, the next check tries again. It may advance s.nextSeq.
func (s *Shipper) trimStream(ctx context.Context, tail stream.Tail, bounds OutboxBounds) (stream.Tail, error) {
	if !hasTrimmableEntries(tail, bounds) {
		return tail, nil
	}
	err := s.trimInSteps(ctx, tail.FirstSeq, min(bounds.FirstRetained, tail.NextSeq))
	if err != nil && !s.trimFailed && ctx.Err() == nil {
		s.cfg.Logger.Warn("cannot delete old entries from the stream", region.OriginAttr(s.log.Origin), "err", err)
	}
	s.trimFailed = err != nil
	return s.log.Stream.Tail(ctx)
}

// A trim has at most maxTrimSteps steps, of at least minEntriesPerTrimStep entries.
const maxTrimSteps, minEntriesPerTrimStep = 16, 256

// trimInSteps deletes the entries from first to before end. JetStream reads every block that it deletes, and neither
// stores nor sends entries meanwhile, so one large step would stop replication for seconds.
//
// It stops after a step if new commits cannot be published from memory. They then wait for that one step only, and the
// next check continues the trim.
func (s *Shipper) trimInSteps(ctx context.Context, first, end uint64) (err error) {
	step := max(minEntriesPerTrimStep, (end-first)/maxTrimSteps+1)
	for first < end {
		first = min(first+step, end)
		s.publishDuring(ctx, func() { err = s.log.Stream.Trim(ctx, first) })
		s.loop.Begin()
		if err != nil || !s.streamVerified {
			break
		}
	}
	return err
}
