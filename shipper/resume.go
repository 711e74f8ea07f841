package shipper

import (
	"context"
	"errors"
	"fmt"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// A streamDefect explains why a stream must be rebuilt: cause is the metric label, and why is the text for the log.
type streamDefect struct{ cause, why string }

// resume checks the stream, rebuilds it if necessary, and returns the next sequence to publish. suspect is an
// additional entry to check, or 0.
func (s *Shipper) resume(ctx context.Context, suspect uint64) (uint64, error) {
	tail, err := s.log.Stream.Tail(ctx)
	if err != nil {
		return 0, err
	}
	bounds, err := s.log.Outbox.Bounds(ctx)
	if err != nil {
		return 0, err
	}
	if s.needsRebuildToDelete(tail, bounds) && s.mayRenew() {
		return s.rebuild(ctx, s.rebuildStart(tail, bounds, nil), bounds.Head, nil)
	}
	if tail, err = s.trim(ctx, tail, bounds); err != nil {
		return 0, err
	}
	f, err := s.findDefect(ctx, tail, bounds, suspect)
	if err != nil {
		return 0, err
	}
	// After its disk was full, JetStream looks healthy but never accepts another entry, even once space is freed. Wait
	// for a second failure, because a single one may be a timeout on a busy machine.
	if f == nil && s.refusedSeq == tail.Next && s.refusals > 1 {
		f = &streamDefect{causeStuck, "it accepts no entries; its disk may be full"}
	}
	if f != nil {
		return s.rebuild(ctx, s.rebuildStart(tail, bounds, f), bounds.Head, f)
	}
	if lacksOldestEntries(tail, bounds) && bounds.FirstRetained >= s.oldestFittingSeq && s.mayRenew() {
		return s.rebuild(ctx, bounds.FirstRetained, bounds.Head, nil)
	}
	s.expunge.setOldest(s.log.Origin, tail.InitialSeq)
	s.logRebuild(tail.Next, bounds.Head) // an earlier rebuild may have succeeded although its response was lost
	return tail.Next, nil
}

// findDefect returns the first defect found in the stream, or nil. It reads only the last entry, the entry that each
// peer needs next, and suspect.
func (s *Shipper) findDefect(ctx context.Context, tail stream.Tail, bounds Bounds, suspect uint64) (*streamDefect, error) {
	switch {
	case tail.Next == 0:
		return &streamDefect{causeAbsent, tail.Damage}, nil
	case tail.Damage != "":
		return &streamDefect{causeDamaged, tail.Damage}, nil
	case tail.Last.Seq == 0:
		return checkEmpty(tail, bounds), nil
	}
	if f, err := s.compareWithOutbox(ctx, tail, bounds, tail.Last); f != nil || err != nil {
		return f, err
	}
	if f := checkTruncated(tail, bounds, s.nextSeq); f != nil {
		return f, nil
	}
	for _, seq := range append(bounds.NextByPeer, suspect) {
		if seq < tail.First || seq >= tail.Next {
			continue
		}
		r, err := s.log.Stream.Read(ctx, seq) // JetStream notices damage only when it reads
		if err != nil {
			return nil, err
		}
		if r.Seq != seq {
			return &streamDefect{causeDamaged, fmt.Sprintf("its entry %d cannot be read", seq)}, nil
		}
		if f, err := s.compareWithOutbox(ctx, tail, bounds, r); f != nil || err != nil {
			return f, err
		}
	}
	return nil, nil
}

// lacksOldestEntries reports whether a healthy stream lacks the first entries of the outbox although they would fit,
// for example after a purge. Peers can read those entries from /log, but a restored database would find a gap.
func lacksOldestEntries(tail stream.Tail, bounds Bounds) bool {
	if tail.Last.Seq == 0 {
		return tail.Next > bounds.FirstRetained
	}
	return tail.First > bounds.FirstRetained && !tail.OverHalfFull
}

// checkEmpty returns the defect of an empty stream, or nil if the stream is new or no peer needs the entries that it
// held.
func checkEmpty(tail stream.Tail, bounds Bounds) *streamDefect {
	within := bounds.FirstNeeded <= tail.Next && tail.Next <= bounds.Head+1
	if tail.Next == 1 || bounds.FirstRetained <= tail.Next && tail.Next <= bounds.FirstNeeded || tail.Refilling && within {
		return nil
	}
	return &streamDefect{causeEmptied, fmt.Sprintf("it is empty and waits for entry %d, the outbox has %d to %d", tail.Next, bounds.FirstRetained, bounds.Head)}
}

// checkTruncated returns a defect if a peer has stored entries beyond the end of the stream. Entries from next on do
// not count, because this process has not published them, so the peer read them from /log. If next is 0 (unknown), all
// entries count.
func checkTruncated(tail stream.Tail, bounds Bounds, next uint64) *streamDefect {
	held := bounds.Head
	if next > 0 {
		held = min(held, next-1)
	}
	for _, seq := range bounds.NextByPeer {
		if read := min(seq-1, held); read >= tail.Next && !tail.Refilling {
			return &streamDefect{causeRolledBack, fmt.Sprintf("it ends with entry %d, and a peer has stored %d", tail.Last.Seq, read)}
		}
	}
	return nil
}

// compareWithOutbox returns a defect if the stream's record r differs from the outbox. Only the stream's last entry
// must be known to the outbox. Earlier entries may have been deleted after every peer applied them.
func (s *Shipper) compareWithOutbox(ctx context.Context, tail stream.Tail, bounds Bounds, r region.EncodedEntry) (*streamDefect, error) {
	e, err := region.Decode(r.Payload)
	if err != nil || e.Origin != s.log.Origin || e.Seq != r.Seq {
		return &streamDefect{causeDiverged, fmt.Sprintf("its message %d is not entry %d of %s", r.Seq, r.Seq, s.log.Origin)}, nil
	}
	sum, known, err := s.outboxChecksum(ctx, bounds, r.Seq)
	switch {
	case err != nil:
		return nil, fmt.Errorf("read entry %d of the outbox: %w", r.Seq, err)
	case !known && r.Seq == tail.Last.Seq:
		return &streamDefect{causeDiverged, fmt.Sprintf("its entry %d is not in the outbox", r.Seq)}, nil
	case !known || sum == e.Checksum:
		return nil, nil
	}
	return &streamDefect{causeDiverged, fmt.Sprintf("its entry %d has checksum %s, that of the outbox has %s", r.Seq, e.Checksum, sum)}, nil
}

// outboxChecksum returns the checksum of entry seq. known is false if the outbox does not have it.
func (s *Shipper) outboxChecksum(ctx context.Context, bounds Bounds, seq uint64) (sum region.Checksum, known bool, err error) {
	if seq == bounds.Head {
		return bounds.Checksum, true, nil
	}
	records, err := s.log.Outbox.ReadAfter(ctx, seq-1, 1)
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
