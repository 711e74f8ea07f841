package shipper

import (
	"context"
	"errors"
	"fmt"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// A streamDefect is a reason to rebuild the stream. cause is the metric label, and description is the log message.
type streamDefect struct{ cause, description string }

// checkAndRepairStream checks the stream, rebuilds it if necessary, and returns the next sequence number to publish.
// suspectSeq identifies an entry that a peer failed to receive, or is 0.
func (s *Shipper) checkAndRepairStream(ctx context.Context, suspectSeq uint64) (uint64, error) {
	tail, err := s.log.Stream.Tail(ctx)
	if err != nil {
		s.publishFailures = 0 // The outage explains the earlier failures, so they are no reason to rebuild the stream.
		return 0, err
	}
	nextSeqAtTail := s.nextSeq // Each read of the outbox may publish entries beyond tail.
	s.streamVerified = s.streamVerified && tail.Origin == s.log.Origin && tail.NextSeq == s.nextSeq && tail.DamageReason == ""
	bounds, err := s.readBounds(ctx)
	if err != nil {
		return 0, err
	}
	if s.deletingEntriesNeedsRebuild(tail, bounds) && s.rebuildIntervalElapsed() {
		return s.rebuildStream(ctx, s.chooseRebuildStartSeq(tail, bounds, nil), bounds.Head, nil)
	}
	if tail, err = s.trimStream(ctx, tail, bounds); err != nil {
		return 0, err
	}
	f, err := s.findStreamDefect(ctx, tail, bounds, nextSeqAtTail, suspectSeq)
	if err != nil {
		return 0, err
	}
	// If entries were published during the check, a full stream or retention may have deleted those that tail describes.
	// A second check, during which nothing is published, must confirm the defect.
	if f != nil && s.nextSeq > nextSeqAtTail {
		s.streamVerified = false
		return s.checkAndRepairStream(ctx, suspectSeq)
	}
	// After its disk was full, JetStream looks healthy but never accepts another entry, even once space is freed. Wait
	// for a second failure, because a single one may be a timeout on a busy machine.
	if f == nil && s.failedPublishSeq == tail.NextSeq && s.publishFailures > 1 {
		f = &streamDefect{rebuildCauseStreamStuck, "it accepts no entries; its disk may be full"}
	}
	if f != nil {
		return s.rebuildStream(ctx, s.chooseRebuildStartSeq(tail, bounds, f), bounds.Head, f)
	}
	if lacksOldestEntries(tail, bounds) && bounds.FirstRetained >= s.rebuildStartSeqAfterDiskFull && s.rebuildIntervalElapsed() {
		return s.rebuildStream(ctx, bounds.FirstRetained, bounds.Head, nil)
	}
	s.diskErasure.setOldestOnDisk(s.log.Origin, tail.FirstSeqAtCreation)
	s.logRebuild(tail.NextSeq, bounds.Head) // a rebuild that seemed to fail may have succeeded; if so, log it now
	if s.nextSeq > nextSeqAtTail {
		return s.nextSeq, nil
	}
	return tail.NextSeq, nil
}

// findStreamDefect spot-checks the stream, and returns the first defect found, or nil. It reads the last entry, the
// entry that each peer needs next, and the entry at suspectSeq.
func (s *Shipper) findStreamDefect(ctx context.Context, tail stream.Tail, bounds OutboxBounds, nextSeqAtTail, suspectSeq uint64) (*streamDefect, error) {
	switch {
	case tail.NextSeq == 0:
		return &streamDefect{rebuildCauseStreamMissing, tail.DamageReason}, nil
	case tail.DamageReason != "":
		return &streamDefect{rebuildCauseStreamDamaged, tail.DamageReason}, nil
	case tail.LastEntry.Seq == 0:
		return emptyStreamDefect(tail, bounds), nil
	}
	if f, err := s.compareWithOutbox(ctx, tail, bounds, tail.LastEntry); f != nil || err != nil {
		return f, err
	}
	if f := truncatedStreamDefect(tail, bounds, nextSeqAtTail); f != nil {
		return f, nil
	}
	for _, seq := range append(bounds.NextSeqByPeer, suspectSeq) {
		if seq < tail.FirstSeq || seq >= tail.NextSeq {
			continue
		}
		r, err := s.log.Stream.Read(ctx, seq) // JetStream notices damage only when it reads
		if err != nil {
			return nil, err
		}
		if r.Seq != seq {
			return &streamDefect{rebuildCauseStreamDamaged, fmt.Sprintf("its entry %d cannot be read", seq)}, nil
		}
		if f, err := s.compareWithOutbox(ctx, tail, bounds, r); f != nil || err != nil {
			return f, err
		}
	}
	return nil, nil
}

// lacksOldestEntries reports whether the stream lacks the outbox's oldest entries although it has space for them. The
// stream should hold them, because a restored database recovers its lost writes from the stream.
func lacksOldestEntries(tail stream.Tail, bounds OutboxBounds) bool {
	if tail.LastEntry.Seq == 0 {
		return tail.NextSeq > bounds.FirstRetained
	}
	return tail.FirstSeq > bounds.FirstRetained && !tail.OverHalfFull
}

// emptyStreamDefect returns a defect if an empty stream should hold entries. It returns nil if the stream is new or
// being refilled, or if no peer needs the missing entries.
func emptyStreamDefect(tail stream.Tail, bounds OutboxBounds) *streamDefect {
	within := bounds.FirstNeededByPeers <= tail.NextSeq && tail.NextSeq <= bounds.Head+1
	if tail.NextSeq == 1 || bounds.FirstRetained <= tail.NextSeq && tail.NextSeq <= bounds.FirstNeededByPeers || tail.Refilling && within {
		return nil
	}
	return &streamDefect{rebuildCauseStreamEmptied, fmt.Sprintf("it is empty and waits for entry %d, the outbox has %d to %d", tail.NextSeq, bounds.FirstRetained, bounds.Head)}
}

// truncatedStreamDefect returns a defect if a peer stores published entries beyond the stream's end, so the stream must
// have lost them. Unpublished entries do not count, because peers can also read over HTTP. nextUnpublishedSeq is 0 if
// unknown.
func truncatedStreamDefect(tail stream.Tail, bounds OutboxBounds, nextUnpublishedSeq uint64) *streamDefect {
	held := bounds.Head
	if nextUnpublishedSeq > 0 {
		held = min(held, nextUnpublishedSeq-1)
	}
	for _, seq := range bounds.NextSeqByPeer {
		if read := min(seq-1, held); read >= tail.NextSeq && !tail.Refilling {
			return &streamDefect{rebuildCauseStreamRolledBack, fmt.Sprintf("it ends with entry %d, and a peer has stored %d", tail.LastEntry.Seq, read)}
		}
	}
	return nil
}

// compareWithOutbox returns a defect if the stream's entry r differs from its copy in the outbox. Only the stream's
// last entry must have a copy, because retention deletes older ones.
func (s *Shipper) compareWithOutbox(ctx context.Context, tail stream.Tail, bounds OutboxBounds, r region.EncodedEntry) (*streamDefect, error) {
	e, err := region.Decode(r.Payload)
	if err != nil || e.Origin != s.log.Origin || e.Seq != r.Seq {
		return &streamDefect{rebuildCauseStreamDiverged, fmt.Sprintf("its message %d is not entry %d of %s", r.Seq, r.Seq, s.log.Origin)}, nil
	}
	sum, known, err := s.outboxChecksum(ctx, bounds, r.Seq)
	switch {
	case err != nil:
		return nil, fmt.Errorf("read entry %d of the outbox: %w", r.Seq, err)
	case !known && r.Seq == tail.LastEntry.Seq:
		return &streamDefect{rebuildCauseStreamDiverged, fmt.Sprintf("its entry %d is not in the outbox", r.Seq)}, nil
	case !known || sum == e.Checksum:
		return nil, nil
	}
	return &streamDefect{rebuildCauseStreamDiverged, fmt.Sprintf("its entry %d has checksum %s, that of the outbox has %s", r.Seq, e.Checksum, sum)}, nil
}

// outboxChecksum returns the checksum of entry seq. known is false if the outbox does not have it.
func (s *Shipper) outboxChecksum(ctx context.Context, bounds OutboxBounds, seq uint64) (sum region.Checksum, known bool, err error) {
	if seq == bounds.Head {
		return bounds.HeadChecksum, true, nil
	}
	records, err := s.readAfter(ctx, seq-1, 1)
	if errors.Is(err, region.ErrTrimmed) || err == nil && len(records) == 0 {
		return sum, false, nil
	}
	if err != nil {
		return sum, false, err
	}
	e, err := region.Decode(records[0].Payload)
	if err != nil {
		return sum, false, err
	}
	return e.Checksum, true, nil
}
