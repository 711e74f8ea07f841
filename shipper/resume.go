package shipper

import (
	"context"
	"errors"
	"fmt"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// flaw is why a stream cannot be continued: a cause for the metric, and the details.
type flaw struct{ cause, why string }

// resume returns the entry that the stream waits for. It first rebuilds a stream with a flaw.
// suspect is an entry to check, or 0.
func (s *Shipper) resume(ctx context.Context, suspect uint64) (uint64, error) {
	tail, err := s.log.Stream.Tail(ctx)
	if err != nil {
		return 0, err
	}
	needs, err := s.log.Outbox.Needs(ctx)
	if err != nil {
		return 0, err
	}
	if s.outlived(tail, needs) && s.mayRenew() {
		return s.rebuild(ctx, s.firstEntry(tail, needs, nil), needs.Head, nil)
	}
	if tail, err = s.trim(ctx, tail, needs); err != nil {
		return 0, err
	}
	f, err := s.inspect(ctx, tail, needs, suspect)
	if err != nil {
		return 0, err
	}
	// JetStream that met a full disk looks sound but never accepts another entry, even when there
	// is room again. A single refusal may be that of a busy machine.
	if f == nil && s.refused == tail.Next && s.refusals > 1 {
		f = &flaw{stuck, "it accepts no entries; its disk may be full"}
	}
	if f != nil {
		return s.rebuild(ctx, s.firstEntry(tail, needs, f), needs.Head, f)
	}
	if beginsLate(tail, needs) && needs.Kept >= s.fitsFrom && s.mayRenew() {
		return s.rebuild(ctx, needs.Kept, needs.Head, nil)
	}
	s.files.begin(s.log.Origin, tail.Begun)
	s.rebuilt(tail.Next, needs.Head) // if the answer to the last attempt was lost
	return tail.Next, nil
}

// inspect returns the first flaw of the stream, nil if it has none. Of its middle it checks only
// the entries that peers wait for.
func (s *Shipper) inspect(ctx context.Context, tail stream.Tail, needs Needs, suspect uint64) (*flaw, error) {
	switch {
	case tail.Next == 0:
		return &flaw{absent, tail.Damage}, nil
	case tail.Damage != "":
		return &flaw{damaged, tail.Damage}, nil
	case tail.Last.Seq == 0:
		return checkEmpty(tail, needs), nil
	}
	if f, err := s.compare(ctx, tail, needs, tail.Last); f != nil || err != nil {
		return f, err
	}
	if f := checkLength(tail, needs, s.next); f != nil {
		return f, nil
	}
	for _, seq := range append(needs.Wanted, suspect) {
		if seq < tail.First || seq >= tail.Next {
			continue
		}
		r, err := s.log.Stream.Read(ctx, seq) // JetStream notices damage only when it reads
		if err != nil {
			return nil, err
		}
		if r.Seq != seq {
			return &flaw{damaged, fmt.Sprintf("its entry %d cannot be read", seq)}, nil
		}
		if f, err := s.compare(ctx, tail, needs, r); f != nil || err != nil {
			return f, err
		}
	}
	return nil, nil
}

// beginsLate reports whether a sound stream lacks the first entries of the outbox although it has room for them, as after a purge.
// Peers read those from /log, but a restored database would find a gap.
func beginsLate(tail stream.Tail, needs Needs) bool {
	if tail.Last.Seq == 0 {
		return tail.Next > needs.Kept
	}
	return tail.First > needs.Kept && !tail.Full
}

// checkEmpty accepts an empty stream if it is new, or if no peer needs what it held.
func checkEmpty(tail stream.Tail, needs Needs) *flaw {
	within := needs.Floor <= tail.Next && tail.Next <= needs.Head+1
	if tail.Next == 1 || needs.Kept <= tail.Next && tail.Next <= needs.Floor || tail.Refill && within {
		return nil
	}
	return &flaw{emptied, fmt.Sprintf("it is empty and waits for entry %d, the outbox has %d to %d", tail.Next, needs.Kept, needs.Head)}
}

// checkLength finds a stream that has lost its end: a peer has stored later entries. Peers may
// also have read them from /log, so entries from next on, which this process has not published,
// do not count. With next 0 that is unknown.
func checkLength(tail stream.Tail, needs Needs, next uint64) *flaw {
	held := needs.Head
	if next > 0 {
		held = min(held, next-1)
	}
	for _, seq := range needs.Wanted {
		if read := min(seq-1, held); read >= tail.Next && !tail.Refill {
			return &flaw{rolledBack, fmt.Sprintf("it ends with entry %d, and a peer has stored %d", tail.Last.Seq, read)}
		}
	}
	return nil
}

// compare returns how an entry of the stream differs from the outbox. Only the last one must be there:
// every peer has applied the others that are not.
func (s *Shipper) compare(ctx context.Context, tail stream.Tail, needs Needs, r region.Record) (*flaw, error) {
	e, err := region.Decode(r.Payload)
	if err != nil || e.Origin != s.log.Origin || e.Seq != r.Seq {
		return &flaw{contradicted, fmt.Sprintf("its message %d is not entry %d of %s", r.Seq, r.Seq, s.log.Origin)}, nil
	}
	sum, known, err := s.checksum(ctx, needs, r.Seq)
	switch {
	case err != nil:
		return nil, fmt.Errorf("read entry %d of the outbox: %w", r.Seq, err)
	case !known && r.Seq == tail.Last.Seq:
		return &flaw{contradicted, fmt.Sprintf("its entry %d is not in the outbox", r.Seq)}, nil
	case !known || sum == e.Checksum:
		return nil, nil
	}
	return &flaw{contradicted, fmt.Sprintf("its entry %d has checksum %s, that of the outbox has %s", r.Seq, e.Checksum, sum)}, nil
}

// checksum returns that of an entry of the outbox, and whether it is there.
func (s *Shipper) checksum(ctx context.Context, needs Needs, seq uint64) (sum region.Checksum, known bool, err error) {
	if seq == needs.Head {
		return needs.Checksum, true, nil
	}
	records, err := s.log.Outbox.After(ctx, seq-1, 1)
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
