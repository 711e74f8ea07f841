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
type files struct {
	mu       sync.Mutex
	first    region.Position // oldest entry that the files may contain; they contain no entry of another log
	unwanted region.Position
}

func (f *files) begin(log crdt.Origin, first uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.first = region.Position{Origin: log, Seq: first}
}

// Expunge reports whether the stream's files contain no entry up to last, and none of an earlier epoch. If they still
// may, the shipper replaces the stream once retention has deleted those entries from the outbox.
func (s *Shipper) Expunge(last region.Position) (done bool) {
	f := &s.files
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.unwanted.Origin != last.Origin || f.unwanted.Seq < last.Seq {
		f.unwanted = last
	}
	return f.first.Origin == last.Origin && f.first.Seq > last.Seq
}

// needsRebuildToDelete reports whether the stream or its files have entries that must be deleted, and that trim cannot
// remove.
func (s *Shipper) outlived(tail stream.Tail, needs Needs) bool {
	s.files.mu.Lock()
	unwanted := s.files.unwanted
	s.files.mu.Unlock()
	expunge := unwanted.Origin == s.log.Origin && tail.Origin == s.log.Origin && tail.InitialSeq <= unwanted.Seq && unwanted.Seq < needs.Kept
	return expunge || tail.TrimDenied && hasOld(tail, needs)
}

// hasTrimmableEntries reports whether an undamaged stream has entries that were already deleted from the outbox.
func hasOld(tail stream.Tail, needs Needs) bool {
	return tail.Damage == "" && tail.Last.Seq > 0 && tail.First < needs.Kept
}

// trim deletes the stream's entries that are no longer in the outbox, and returns the updated tail. If JetStream
// refuses, for example on a full disk or for lack of permission, the next check tries again.
func (s *Shipper) trim(ctx context.Context, tail stream.Tail, needs Needs) (stream.Tail, error) {
	if !hasOld(tail, needs) {
		return tail, nil
	}
	err := s.log.Stream.Trim(ctx, min(needs.Kept, tail.Next))
	if err != nil && !s.untrimmed && ctx.Err() == nil {
		s.cfg.Logger.Warn("cannot delete old entries from the stream", region.LogAttr(s.log.Origin), "err", err)
	}
	s.untrimmed = err != nil
	return s.log.Stream.Tail(ctx)
}
