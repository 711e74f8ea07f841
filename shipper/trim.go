package shipper

import (
	"context"
	"sync"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// expungeState tracks which entries may remain in the stream's files on disk, and which entries an erasure requires to
// be removed from them.
type expungeState struct {
	mu         sync.Mutex
	oldest     region.Position // oldest entry that the files may contain; they contain no entry of another log
	deleteUpTo region.Position
}

func (f *expungeState) setOldest(log crdt.Origin, first uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.oldest = region.Position{Origin: log, Seq: first}
}

// Expunge reports whether the stream's files contain no entry up to last, and none of an earlier epoch. If they still
// may, the shipper replaces the stream once retention has deleted those entries from the outbox.
func (s *Shipper) Expunge(last region.Position) (done bool) {
	f := &s.expunge
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.deleteUpTo.Origin != last.Origin || f.deleteUpTo.Seq < last.Seq {
		f.deleteUpTo = last
	}
	return f.oldest.Origin == last.Origin && f.oldest.Seq > last.Seq
}

// needsRebuildToDelete reports whether the stream or its files have entries that must be deleted, and that trim cannot
// remove.
func (s *Shipper) needsRebuildToDelete(tail stream.Tail, bounds Bounds) bool {
	s.expunge.mu.Lock()
	unwanted := s.expunge.deleteUpTo
	s.expunge.mu.Unlock()
	expunge := unwanted.Origin == s.log.Origin && tail.Origin == s.log.Origin && tail.InitialSeq <= unwanted.Seq && unwanted.Seq < bounds.FirstRetained
	return expunge || tail.TrimDenied && hasTrimmableEntries(tail, bounds)
}

// hasTrimmableEntries reports whether an undamaged stream has entries that were already deleted from the outbox.
func hasTrimmableEntries(tail stream.Tail, bounds Bounds) bool {
	return tail.Damage == "" && tail.Last.Seq > 0 && tail.First < bounds.FirstRetained
}

// trim deletes the stream's entries that are no longer in the outbox, and returns the updated tail. If JetStream
// refuses, for example on a full disk or for lack of permission, the next check tries again.
func (s *Shipper) trim(ctx context.Context, tail stream.Tail, bounds Bounds) (stream.Tail, error) {
	if !hasTrimmableEntries(tail, bounds) {
		return tail, nil
	}
	err := s.log.Stream.Trim(ctx, min(bounds.FirstRetained, tail.Next))
	if err != nil && !s.trimFailed && ctx.Err() == nil {
		s.cfg.Logger.Warn("cannot delete old entries from the stream", region.LogAttr(s.log.Origin), "err", err)
	}
	s.trimFailed = err != nil
	return s.log.Stream.Tail(ctx)
}
