package shipper

import (
	"context"
	"time"

	"github.com/pangea-db/pangea/region"
)

// pendingBatch holds consecutive committed entries that are not published yet.
type pendingBatch struct {
	firstSeq uint64
	entries  []region.EncodedEntry
	bytes    int
	urgent   bool // whether an entry must not be delayed
	missed   bool // whether an entry may have been dropped from the channel, so that the outbox must be read
}

// collect adds the entry r, and the entries queued in commits, until the batch is full.
func (b *pendingBatch) collect(r region.EncodedEntry, commits <-chan region.EncodedEntry) {
	for ; ; r = <-commits {
		b.missed = b.missed || len(commits) >= cap(commits)-1
		switch next := b.firstSeq + uint64(len(b.entries)); {
		case r.Seq == next:
			b.entries, b.bytes, b.urgent = append(b.entries, r), b.bytes+len(r.Payload), b.urgent || !r.MayShipLater
		case r.Seq > next, r.Seq == 0: // The writer sends Seq 0 to signal that it may have dropped commits.
			b.missed = true
		}
		if b.bytes >= maxBatchBytes || len(commits) == 0 {
			return
		}
	}
}

func (b *pendingBatch) mayWait() bool { return !b.urgent && !b.missed && b.bytes < maxBatchBytes }

// publishCommits publishes log entries as they are committed. Entries that may be delayed are published at most once
// per Config.PublishInterval, so that the stream, the links and the peers handle several at a time.
//
// It returns nil when the stream must be checked again: an entry was dropped from the channel, CheckEntry was called,
// or Config.StreamCheckInterval has passed.
func (s *Shipper) publishCommits(ctx context.Context, next uint64) (suspectSeq uint64, err error) {
	check, flush := time.NewTimer(s.cfg.StreamCheckInterval), time.NewTimer(s.cfg.StreamCheckInterval)
	defer check.Stop()
	defer flush.Stop()
	batch, due := pendingBatch{firstSeq: next}, time.Time{}
	for mustCheck := false; !mustCheck && err == nil; {
		select {
		case <-ctx.Done():
			s.publishBeforeStopping(ctx, batch)
			return 0, ctx.Err()
		case <-check.C:
			mustCheck = true
		case suspectSeq = <-s.entryCheckRequests:
			mustCheck = true
		case <-flush.C:
		case r := <-s.commits:
			batch.collect(r, s.commits)
			if wait := time.Until(due); wait > 0 && batch.mayWait() {
				flush.Reset(wait)
				continue
			}
			mustCheck = batch.missed
		}
		flush.Stop()
		due = time.Now().Add(s.cfg.PublishInterval)
		s.loop.Begin()
		next, err = s.publish(ctx, next, batch.entries)
		s.loop.End(err)
		batch = pendingBatch{firstSeq: next}
	}
	return suspectSeq, err
}

// finalPublishTimeout limits how long delayed entries hold up a shutdown.
const finalPublishTimeout = 100 * time.Millisecond

// publishBeforeStopping publishes the entries that were delayed, although ctx is cancelled.
func (s *Shipper) publishBeforeStopping(ctx context.Context, batch pendingBatch) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), finalPublishTimeout)
	defer cancel()
	_, _ = s.publish(ctx, batch.firstSeq, batch.entries) // After a failure, the next start ships them from the outbox.
}
