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
type expungeState struct {
	mu         sync.Mutex
	oldest     region.Position // oldest log entry that the stream's files may still contain; they hold no other epoch's entries
	deleteUpTo region.Position
}

func (f *expungeState) setOldest(log crdt.Origin, first uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.oldest = region.Position{Origin: log, Seq: first}
}

// Expunge requests that all log entries up to the position last, including earlier epochs, be physically removed from
// the stream's files. It reports whether they are gone. The shipper removes them in the background by rebuilding the
// stream, once retention has deleted them from the outbox.
func (s *Shipper) Expunge(last region.Position) (done bool) {
	f := &s.expunge
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.deleteUpTo.Origin != last.Origin || f.deleteUpTo.Seq < last.Seq {
		f.deleteUpTo = last
	}
	return f.oldest.Origin == last.Origin && f.oldest.Seq > last.Seq
}

// needsRebuildToDelete reports whether old entries can be deleted only by rebuilding the stream. That is so if erased
// data must be removed from the stream's files, or if the stream does not permit trimming.
func (s *Shipper) needsRebuildToDelete(tail stream.Tail, bounds Bounds) bool {
	s.expunge.mu.Lock()
	unwanted := s.expunge.deleteUpTo
	s.expunge.mu.Unlock()
	expunge := unwanted.Origin == s.log.Origin && tail.Origin == s.log.Origin && tail.FirstSeqAtCreation <= unwanted.Seq && unwanted.Seq < bounds.FirstRetained
	return expunge || tail.TrimDenied && hasTrimmableEntries(tail, bounds)
}

// hasTrimmableEntries reports whether an undamaged stream has entries that were already deleted from the outbox.
func hasTrimmableEntries(tail stream.Tail, bounds Bounds) bool {
	return tail.DamageReason == "" && tail.LastEntry.Seq > 0 && tail.FirstSeq < bounds.FirstRetained
}

// trim deletes the stream's entries that are no longer in the outbox, and returns the updated tail. If JetStream
// refuses, for example on a full disk or for lack of permission, the next check tries again.
func (s *Shipper) trim(ctx context.Context, tail stream.Tail, bounds Bounds) (stream.Tail, error) {
	if !hasTrimmableEntries(tail, bounds) {
		return tail, nil
	}
	err := s.log.Stream.Trim(ctx, min(bounds.FirstRetained, tail.NextSeq))
	if err != nil && !s.trimFailed && ctx.Err() == nil {
		s.cfg.Logger.Warn("cannot delete old entries from the stream", region.OriginAttr(s.log.Origin), "err", err)
	}
	s.trimFailed = err != nil
	return s.log.Stream.Tail(ctx)
}
