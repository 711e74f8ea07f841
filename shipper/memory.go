package shipper

import (
	"context"
	"sync"

	"github.com/pangea-db/pangea/region"
)

// readBounds calls Outbox.Bounds. It may advance s.nextSeq.
func (s *Shipper) readBounds(ctx context.Context) (bounds OutboxBounds, err error) {
	s.publishDuring(ctx, func() { bounds, err = s.log.Outbox.Bounds(ctx) })
	if err == nil {
		s.outboxHead = bounds.Head
	}
	return bounds, err
}

// readAfter calls Outbox.ReadAfter. It may advance s.nextSeq.
func (s *Shipper) readAfter(ctx context.Context, seq uint64, maxBytes int) (records []region.EncodedEntry, err error) {
	s.publishDuring(ctx, func() { records, err = s.log.Outbox.ReadAfter(ctx, seq, maxBytes) })
	return records, err
}

// publishDuring calls wait, and publishes new commits from memory until it returns. The writer has a connection of its
// own, so it may commit while the outbox cannot be read.
//
// It only appends to a verified stream, and never skips an entry. After a missed commit or a failed publish, all later
// entries wait for the outbox.
func (s *Shipper) publishDuring(ctx context.Context, wait func()) {
	var waiter sync.WaitGroup
	defer waiter.Wait()
	done := make(chan struct{})
	waiter.Go(func() {
		defer close(done)
		wait()
	})
	for s.streamVerified && ctx.Err() == nil {
		select {
		case <-done:
			return
		case r := <-s.commits:
			batch := pendingBatch{firstSeq: s.nextSeq}
			batch.collect(r, s.commits)
			if ctx.Err() != nil { // The entries may belong to the next epoch.
				return
			}
			if _, err := s.publish(ctx, batch.firstSeq, batch.entries); batch.missed || err != nil {
				s.missedCommits, s.streamVerified = true, false // Later commits stay in the channel.
			}
		}
	}
}
