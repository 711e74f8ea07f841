package applier

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trace"
	"github.com/pangea-db/pangea/region/watchdog"
)

var (
	errGap      = errors.New("entries are missing")
	errWrongLog = errors.New("the entry is of another log")
)

// entryBatch is a run of consecutive log entries that are stored together.
type entryBatch struct {
	origin         crdt.Origin
	lastEntry      logTail // the last entry of the batch or, while the batch is empty, the last stored entry
	entries        []*region.Entry
	eventCount     int
	payloadBytes   int
	duplicateCount int
}

// fill adds the log entries that the function next returns, until the batch is full or an error occurs. The function
// next must return io.EOF if no more entries are available now.
func (b *entryBatch) fill(maxEvents int, next func() (region.EncodedEntry, error)) error {
	for b.eventCount < maxEvents && b.payloadBytes < maxBatchBytes {
		r, err := next()
		if err != nil {
			return err
		}
		if err := b.add(r); err != nil {
			return err
		}
	}
	return nil
}

func (b *entryBatch) add(r region.EncodedEntry) error {
	e, err := region.Decode(r.Payload)
	if err != nil {
		return fmt.Errorf("entry after %d of %s: %w", b.lastEntry.seq, b.origin, err)
	}
	e.EntryHints = r.EntryHints
	if e.Origin != b.origin {
		return fmt.Errorf("%w: got one of %s in the log of %s", errWrongLog, e.Origin, b.origin)
	}
	switch b.lastEntry.classify(e) {
	case entryDuplicate:
		b.duplicateCount++
	case entryAfterGap:
		return fmt.Errorf("%w: got %d of %s after %d", errGap, e.Seq, b.origin, b.lastEntry.seq)
	case entryForked:
		return fmt.Errorf("%w: entry %d of %s does not continue what is stored up to %d with checksum %s",
			region.ErrFork, e.Seq, b.origin, b.lastEntry.seq, b.lastEntry.checksum)
	case entryIsNextInLog:
		b.entries = append(b.entries, e)
		b.lastEntry = logTail{e.Seq, e.Checksum}
		b.eventCount += len(e.Events)
		b.payloadBytes += len(r.Payload)
	}
	return nil
}

// deliver passes the batch's entries to sink, which stores them. The batch must not be empty.
func (b *entryBatch) deliver(ctx context.Context, sink Sink, loop *watchdog.Loop, log *slog.Logger, peer string) error {
	first := b.entries[0].Seq
	for _, e := range b.entries {
		trace.LogEntryStage(log, e.Traced, region.EntryReceived, b.origin, e.Seq, slog.String("peer", peer))
	}
	loop.Pause() // The writer may hold a delivery back while it merges a backlog. If it hangs, the region is not ready.
	defer loop.Begin()
	if err := sink.Deliver(ctx, b.entries); err != nil {
		return fmt.Errorf("%w %d to %d of %s: %w", errDeliverFailed, first, b.lastEntry.seq, b.origin, err)
	}
	loop.End(nil)
	return nil
}
