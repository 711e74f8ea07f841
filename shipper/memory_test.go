package shipper_test

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/shipper"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// unreadableOutbox fails or hangs in one of its methods while it is down.
type unreadableOutbox struct {
	shipper.Outbox
	inBounds, hangs bool
	down, wasHit    atomic.Bool
}

func (o *unreadableOutbox) fault(ctx context.Context, applies bool) error {
	if !applies || !o.down.Load() {
		return nil
	}
	if o.wasHit.Store(true); !o.hangs {
		return errFault
	}
	return poll.Until(ctx, time.Millisecond, func() (bool, error) { return !o.down.Load(), nil })
}

func (o *unreadableOutbox) Bounds(ctx context.Context) (shipper.OutboxBounds, error) {
	if err := o.fault(ctx, o.inBounds); err != nil {
		return shipper.OutboxBounds{}, err
	}
	return o.Outbox.Bounds(ctx)
}

func (o *unreadableOutbox) ReadAfter(ctx context.Context, seq uint64, maxBytes int) ([]region.EncodedEntry, error) {
	if err := o.fault(ctx, !o.inBounds); err != nil {
		return nil, err
	}
	return o.Outbox.ReadAfter(ctx, seq, maxBytes)
}

func TestShipper_PublishesFromMemoryUpToAMissedCommit(t *testing.T) {
	for name, away := range map[string]*unreadableOutbox{
		"Bounds fails": {inBounds: true}, "Bounds hangs": {inBounds: true, hangs: true}, "ReadAfter fails": {}, "ReadAfter hangs": {hangs: true},
	} {
		t.Run(name, func(t *testing.T) {
			l, o := openLog(t, serve(t, t.TempDir()), us), newOutbox(us)
			away.Outbox = o
			o.commit(10)
			s := start(t, away, l, us)
			awaitStream(t, l, o, 1, 10)
			away.down.Store(true)
			s.CheckEntry(0)
			eventually(t, "a read of the outbox", away.wasHit.Load)
			for _, r := range o.commit(10) {
				s.commits <- r
			}
			awaitStream(t, l, o, 1, 20)

			o.want(21)
			s.commits <- o.commit(2)[1]
			eventually(t, "the commit is received", func() bool { return len(s.commits) == 0 })
			away.down.Store(false)
			awaitStream(t, l, o, 1, 22)
			s.stop()
			if n := value(t, s.reg, "pangea_shipper_entries_total"); n != 22 {
				t.Errorf("%v entries were published, want each of 22 once:\n%s", n, s.log)
			}
			if away.hangs && value(t, s.reg, "pangea_shipper_errors_total") > 0 {
				t.Error("a slow read has caused an error")
			}
		})
	}
}

// Entries are published while a check waits for the outbox, and the oldest ones are deleted meanwhile.
func TestShipper_DeletionsDuringACheckAreNoDefect(t *testing.T) {
	tier.WithoutRaceDetector(t)
	t.Parallel()
	for name, c := range map[string]struct {
		entriesBefore, valueBytes int
		firstRetained             uint64
	}{
		"a full stream evicts":               {10, 500 << 10, 6}, // The log grows to 71 MiB, of which the stream keeps 64.
		"retention passes an empty stream":   {0, 1, 100},
		"retention passes the stream's tail": {10, 1, 151},
	} {
		t.Run(name, func(t *testing.T) {
			l, o := openLog(t, serve(t, t.TempDir()), us), newOutbox(us)
			o.salt = strings.Repeat("x", c.valueBytes)
			o.commit(5)
			o.trim(6)
			o.want(6)
			check(t, l.Recreate(t.Context(), 6))
			o.commit(c.entriesBefore)
			slow := &unreadableOutbox{Outbox: o, inBounds: true, hangs: true}
			s := start(t, slow, l, us)
			awaitStream(t, l, o, 6, o.head())
			slow.down.Store(true)
			s.CheckEntry(0)
			eventually(t, "a read of the outbox", slow.wasHit.Load)
			for o.head() < 150 {
				for _, r := range o.commit(min(20, 150-int(o.head()))) {
					s.commits <- r
				}
				awaitStream(t, l, o, o.head(), o.head())
			}
			o.commit(1) // Only the outbox has this entry, so it is published after the check.
			o.trim(c.firstRetained)
			slow.down.Store(false)
			awaitStream(t, l, o, 151, 151)
			s.stop()
			if tail, err := l.Tail(t.Context()); err != nil || tail.FirstSeq <= 6 || strings.Contains(s.log.String(), "rebuilding") {
				t.Errorf("the stream begins with entry %d (%v), want a later one than 6, and no rebuild:\n%s", tail.FirstSeq, err, s.log)
			}
		})
	}
}

// busyOutbox commits two entries at the start of each read, as a writer does while the database is slow.
type busyOutbox struct {
	*outbox
	commits   chan<- region.EncodedEntry
	dropFirst bool // whether the first of the two is dropped from the channel
}

func (o busyOutbox) ReadAfter(ctx context.Context, seq uint64, maxBytes int) ([]region.EncodedEntry, error) {
	for i, r := range o.commit(2) {
		if i > 0 || !o.dropFirst {
			select {
			case o.commits <- r:
			default:
			}
		}
	}
	poll.Sleep(ctx, time.Millisecond)
	return o.outbox.ReadAfter(ctx, seq, maxBytes)
}

func TestShipper_RepairsTheStreamWhileEveryReadFindsNewEntries(t *testing.T) {
	for name, dropFirst := range map[string]bool{"all commits arrive": false, "commits are missed": true} {
		t.Run(name, func(t *testing.T) {
			l, s := openLog(t, serve(t, t.TempDir()), us), create(t, 20*time.Millisecond)
			s.run(t, shipper.Log{Origin: us, Outbox: busyOutbox{newOutbox(us), s.commits, dropFirst}, Stream: l})
			isComplete := func() bool {
				tail, err := l.Tail(t.Context())
				return err == nil && !tail.Refilling && tail.FirstSeq == 1 && tail.LastEntry.Seq > 20
			}
			eventually(t, "peers can read the stream", isComplete)
			// Recreate fails if the shipper rebuilds the stream between its deletion and its creation.
			eventually(t, "the stream is replaced", func() bool { return l.Recreate(t.Context(), 1_000_000) == nil })
			eventually(t, "the stream is rebuilt", isComplete)
		})
	}
}

// growingOutbox commits entries at the start of its first reads. The shipper does not receive those commits.
type growingOutbox struct {
	*outbox
	perRead []int
}

func (o *growingOutbox) ReadAfter(ctx context.Context, seq uint64, maxBytes int) ([]region.EncodedEntry, error) {
	if len(o.perRead) > 0 {
		o.commit(o.perRead[0])
		o.perRead = o.perRead[1:]
	}
	return o.outbox.ReadAfter(ctx, seq, maxBytes)
}

func TestShipper_RefillsTheStreamWithWhatIsCommittedMeanwhile(t *testing.T) {
	for _, c := range []struct {
		before  int
		perRead []int
		want    uint64
	}{{32, []int{20}, 52}, {100, slices.Repeat([]int{10}, 8), 180}} {
		l, o := openLog(t, serve(t, t.TempDir()), us), newOutbox(us)
		o.commit(c.before)
		start(t, &growingOutbox{o, c.perRead}, l, us)
		awaitStream(t, l, o, 1, c.want)
	}
}
