package shipper

import (
	"context"
	"sync"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// files says which entries the files of the stream may have, and which ones they are to lose.
type files struct {
	mu       sync.Mutex
	first    region.Position // they have no entry of another log, and no earlier one
	unwanted region.Position
}

func (f *files) begin(log crdt.Origin, first uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.first = region.Position{Origin: log, Seq: first}
}

// Expunge reports whether the stream's files are free of the entries up to last, and of former logs. If they are not, the
// shipper replaces the stream once the outbox has lost these entries.
func (s *Shipper) Expunge(last region.Position) (done bool) {
	f := &s.files
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.unwanted.Origin != last.Origin || f.unwanted.Seq < last.Seq {
		f.unwanted = last
	}
	return f.first.Origin == last.Origin && f.first.Seq > last.Seq
}

// outlived reports whether a stream has entries that must go, and that trim cannot remove.
func (s *Shipper) outlived(tail stream.Tail, needs Needs) bool {
	s.files.mu.Lock()
	unwanted := s.files.unwanted
	s.files.mu.Unlock()
	expunge := unwanted.Origin == s.log.Origin && tail.Origin == s.log.Origin && tail.Begun <= unwanted.Seq && unwanted.Seq < needs.Kept
	return expunge || tail.Fixed && hasOld(tail, needs)
}

// hasOld reports whether a sound stream has entries that the outbox has lost.
func hasOld(tail stream.Tail, needs Needs) bool {
	return tail.Damage == "" && tail.Last.Seq > 0 && tail.First < needs.Kept
}

// trim deletes the entries that the outbox has lost, and returns the end of the stream after that. If JetStream refuses, as with a
// full disk or credentials that do not permit it, the next check tries again.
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
