package shipper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// skipTrimmed rebuilds the stream when its next entry was already deleted from the outbox, and returns the new next
// sequence. It fails if a registered peer may still need that entry.
func (s *Shipper) skipTrimmed(ctx context.Context, next uint64) (uint64, error) {
	bounds, err := s.log.Outbox.Bounds(ctx)
	if err != nil {
		return next, err
	}
	if bounds.FirstNeeded <= next {
		return next, fmt.Errorf("entry %d is missing in the outbox, which should begin with %d (I4)", next, bounds.FirstNeeded)
	}
	why := fmt.Sprintf("it waits for entry %d, the outbox begins with %d", next, bounds.FirstRetained)
	return s.rebuild(ctx, bounds.FirstRetained, bounds.Head, &streamDefect{causeDiverged, why})
}

// mayRenew reports whether Config.RenewEvery has passed since the last rebuild, so that a healthy stream may be
// replaced. Without this limit, a series of erasures would leave the stream incomplete most of the time.
func (s *Shipper) mayRenew() bool { return time.Since(s.lastRebuild) >= s.cfg.RenewEvery }

// rebuildStart returns the sequence at which the rebuilt stream should begin. That is the first entry of the outbox,
// unless the old stream shows that the whole outbox exceeds the size limit or the disk space.
func (s *Shipper) rebuildStart(tail stream.Tail, bounds Bounds, f *streamDefect) uint64 {
	switch {
	case f == nil && tail.OverHalfFull: // JetStream would evict the earlier entries again
		return max(bounds.FirstRetained, tail.First)
	case f != nil && tail.Refilling && s.refusals > 0 && tail.Last.Seq > 0: // the refill has filled the disk
		half := (tail.Last.Seq - tail.First) / 2
		s.oldestFittingSeq = max(bounds.FirstRetained, bounds.Head-min(half, bounds.Head))
		return s.oldestFittingSeq
	}
	return bounds.FirstRetained
}

// rebuild replaces the stream with one that begins at first, and returns the next sequence to publish. head is the last
// entry of the log. f is the defect of the old stream, or nil if that is healthy.
func (s *Shipper) rebuild(ctx context.Context, first, head uint64, f *streamDefect) (uint64, error) {
	s.defect = cmp.Or(s.defect, f) // keep the original defect, not one that a failed rebuild has caused
	if err := s.checkHead(ctx, head); err != nil {
		return 0, err
	}
	// Read the first entries now, because retention may delete them from the outbox while the stream is being created.
	records, err := s.log.Outbox.ReadAfter(ctx, first-1, batchBytes)
	if err != nil {
		return 0, fmt.Errorf("read the outbox from %d: %w", first, err)
	}
	if err := s.log.Stream.Recreate(ctx, first); err != nil {
		return 0, err
	}
	s.refusals, s.nextSeq, s.lastRebuild = 0, first, time.Now()
	s.expunge.setOldest(s.log.Origin, first)
	s.logRebuild(first, head)
	s.metrics.outboxReads.Add(float64(len(records)))
	return s.publish(ctx, first, records)
}

// checkHead returns an error if the outbox ends before head. The database was then restored under the running process,
// the writer has not noticed that yet, and the stream may have the only copy of the later entries.
func (s *Shipper) checkHead(ctx context.Context, head uint64) error {
	if head == 0 {
		return nil
	}
	records, err := s.log.Outbox.ReadAfter(ctx, head-1, 1)
	switch {
	case errors.Is(err, region.ErrTrimmed):
		return nil
	case err == nil && len(records) == 0:
		return fmt.Errorf("the stream is kept because the database lacks entry %d, and may have been rolled back", head)
	}
	return err
}

// logRebuild counts, logs and clears the defect that caused a rebuild, if there is one. Creating the first stream of a
// new log does not count.
func (s *Shipper) logRebuild(first, head uint64) {
	f := s.defect
	if s.defect = nil; f == nil || f.cause == causeAbsent && s.log.New {
		return
	}
	s.metrics.rebuilds.WithLabelValues(f.cause).Inc()
	s.cfg.Logger.Warn("rebuilding the stream from the outbox", region.LogAttr(s.log.Origin), "from", first, "to", head, "because", f.why)
}
