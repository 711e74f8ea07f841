package shipper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// skipTrimmedEntries handles the case that the next entry to publish was already deleted from the outbox. It rebuilds
// the stream from the oldest retained entry, and returns the next sequence number to publish. It fails if a peer may
// still need the deleted entry.
func (s *Shipper) skipTrimmedEntries(ctx context.Context, next uint64) (uint64, error) {
	bounds, err := s.readBounds(ctx)
	if err != nil {
		return next, err
	}
	if bounds.FirstNeededByPeers <= next {
		return next, fmt.Errorf("entry %d is missing in the outbox, which should begin with %d (I4)", next, bounds.FirstNeededByPeers)
	}
	why := fmt.Sprintf("it waits for entry %d, the outbox begins with %d", next, bounds.FirstRetained)
	return s.rebuildStream(ctx, bounds.FirstRetained, bounds.Head, &streamDefect{rebuildCauseStreamDiverged, why})
}

// rebuildIntervalElapsed reports whether Config.MinRebuildInterval has passed since the stream was last rebuilt.
// Erasing user data requires a rebuild, so without this limit frequent erasures would leave the stream incomplete most
// of the time.
func (s *Shipper) rebuildIntervalElapsed() bool {
	return time.Since(s.lastRebuild) >= s.cfg.MinRebuildInterval
}

// chooseRebuildStartSeq returns the sequence at which the rebuilt stream should begin. That is the first entry of the outbox,
// unless the old stream shows that the whole outbox exceeds the size limit or the disk space.
func (s *Shipper) chooseRebuildStartSeq(tail stream.Tail, bounds OutboxBounds, f *streamDefect) uint64 {
	switch {
	case f == nil && tail.OverHalfFull: // do not add older entries to a large stream, because its size limit would evict them
		return max(bounds.FirstRetained, tail.FirstSeq)
	case f != nil && tail.Refilling && s.publishFailures > 0 && tail.LastEntry.Seq > 0: // the previous rebuild ran out of disk space, so keep half as many entries
		half := (tail.LastEntry.Seq - tail.FirstSeq) / 2
		s.rebuildStartSeqAfterDiskFull = max(bounds.FirstRetained, bounds.Head-min(half, bounds.Head))
		return s.rebuildStartSeqAfterDiskFull
	}
	return bounds.FirstRetained
}

// rebuildStream replaces the stream with a new one that begins at firstSeq, and returns the next sequence number to
// publish. The defect f is nil if the old stream is healthy.
func (s *Shipper) rebuildStream(ctx context.Context, firstSeq, headSeq uint64, f *streamDefect) (uint64, error) {
	s.rebuildReason = cmp.Or(s.rebuildReason, f) // keep the original defect, not one that a failed rebuild has caused
	s.streamVerified = s.streamVerified && f == nil
	if err := s.checkOutboxNotRolledBack(ctx, headSeq); err != nil {
		return 0, err
	}
	// Read the first entries now, because retention may delete them from the outbox while the stream is being created.
	records, err := s.readAfter(ctx, firstSeq-1, maxBatchBytes)
	if err != nil {
		return 0, fmt.Errorf("read the outbox from %d: %w", firstSeq, err)
	}
	s.streamVerified = false
	if err := s.log.Stream.Recreate(ctx, firstSeq); err != nil {
		return 0, err
	}
	s.publishFailures, s.nextSeq, s.lastRebuild = 0, firstSeq, time.Now()
	s.outboxHead = math.MaxUint64 // The old stream may have had later entries, which were published from memory.
	s.diskErasure.setOldestOnDisk(s.log.Origin, firstSeq)
	s.logRebuild(firstSeq, headSeq)
	s.metrics.outboxReads.Add(float64(len(records)))
	return s.publish(ctx, firstSeq, records)
}

// checkOutboxNotRolledBack returns an error if the outbox ends before expectedHeadSeq, as it does after a database
// restore. The stream must then be kept, because it may have the only copy of the later entries.
func (s *Shipper) checkOutboxNotRolledBack(ctx context.Context, expectedHeadSeq uint64) error {
	if expectedHeadSeq == 0 {
		return nil
	}
	records, err := s.readAfter(ctx, expectedHeadSeq-1, 1)
	switch {
	case errors.Is(err, region.ErrTrimmed):
		return nil
	case err == nil && len(records) == 0:
		return fmt.Errorf("the stream is kept because the database lacks entry %d, and may have been rolled back", expectedHeadSeq)
	}
	return err
}

// logRebuild reports the reason for a stream rebuild, if any, in the log and the metrics, and clears that reason. The
// initial creation of a stream is not reported.
func (s *Shipper) logRebuild(first, head uint64) {
	f := s.rebuildReason
	if s.rebuildReason = nil; f == nil || f.cause == rebuildCauseStreamMissing && s.log.StartedEmpty {
		return
	}
	s.metrics.rebuilds.WithLabelValues(f.cause).Inc()
	s.cfg.Logger.Warn("rebuilding the stream from the outbox", region.OriginAttr(s.log.Origin), "from", first, "to", head, "because", f.description)
}
