package shipper_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/shipper"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// shipped returns a stream with n entries and their outbox. No peer needs any of them.
func shipped(t *testing.T, n int) (*stream.Log, *outbox) {
	t.Helper()
	l, o := openLog(t, serve(t, t.TempDir()), us), newOutbox(us)
	check(t, l.Recreate(t.Context(), 1))
	check(t, l.Publish(t.Context(), o.commit(n)))
	check(t, l.ExposeToPeers(t.Context()))
	o.stored = o.head()
	return l, o
}

// expunge waits until the files of the stream are free of the entries up to seq.
func expunge(t *testing.T, s *running, seq uint64) {
	t.Helper()
	eventually(t, "the stream is replaced", func() bool {
		s.CheckEntry(0)
		return s.Expunge(region.Position{Origin: us, Seq: seq})
	})
}

// begun returns the entry with which the stream was created.
func begun(t *testing.T, l *stream.Log) uint64 {
	t.Helper()
	tail, err := l.Tail(t.Context())
	check(t, err)
	return tail.FirstSeqAtCreation
}

// A restored database reads from the stream what was written since the backup. So the stream that an erasure leaves has every
// entry of the outbox, and no earlier one (I17).
func TestRebuild_ForAnErasureKeepsAllThatTheOutboxHas(t *testing.T) {
	tier.WithoutRaceDetector(t)
	t.Parallel()
	l, o := shipped(t, 1_500)
	o.trim(101)
	expunge(t, start(t, o, l, us), 100)
	awaitStream(t, l, o, 101, 1_500)
	if first := begun(t, l); first != 101 {
		t.Errorf("the stream was created with entry %d, want 101", first)
	}
}

func TestRebuild_AfterHarmKeepsAllThatTheOutboxHas(t *testing.T) {
	t.Parallel()
	same := newOutbox(us).commit(50)
	for name, c := range map[string]struct {
		first   uint64 // of the harmed stream
		records []region.EncodedEntry
	}{
		"contradicted":      {1, otherHistory().commit(40)},
		"emptied":           {51, nil},
		"ahead":             {70, nil},
		"before the outbox": {1, nil},
		"without its front": {30, same[29:]},
	} {
		t.Run(name, func(t *testing.T) {
			l, o := shipped(t, 50)
			o.trim(11)
			check(t, l.Recreate(t.Context(), c.first))
			check(t, l.Publish(t.Context(), c.records))
			start(t, o, l, us)
			eventually(t, "the stream is rebuilt", func() bool {
				tail, err := l.Tail(context.Background())
				return err == nil && tail.FirstSeqAtCreation == 11
			})
			awaitStream(t, l, o, 11, 50)
		})
	}
}

// The shipper is killed at each point of a replacement. The next one completes the stream, even if nobody asks it to.
func TestRebuild_CrashAnywhere(t *testing.T) {
	tier.WithoutRaceDetector(t)
	t.Parallel()
	l, o := shipped(t, 60)
	all := o.records(1, 60)
	o.trim(11)
	for n := 1; n <= 30; n++ { // later points are those of the next check
		eventually(t, "a new stream", func() bool {
			return errors.Join(l.Recreate(t.Context(), 1), l.Publish(t.Context(), all), l.ExposeToPeers(t.Context())) == nil
		})
		hit := make(chan struct{})
		f := &faults{crash: n, onHit: func() { close(hit) }}
		s := create(t, time.Millisecond)
		s.Expunge(region.Position{Origin: us, Seq: 10})
		s.run(t, shipper.Log{Origin: us, Outbox: &faultyOutbox{o, f}, Stream: &faultyStream{l, f}})
		<-hit
		s.stop()
		s = start(t, o, l, us)
		awaitStream(t, l, o, 11, 60)
		expunge(t, s, 10)
		awaitStream(t, l, o, 11, 60)
		s.stop()
	}
}

// A second erasure does not replace the stream again before MinRebuildInterval has passed, and is not reported as done.
func TestRebuild_ErasuresShareOne(t *testing.T) {
	t.Parallel()
	l, o := shipped(t, 50)
	o.trim(11)
	s := start(t, o, l, us)
	expunge(t, s, 10)
	awaitStream(t, l, o, 11, 50)
	second := region.Position{Origin: us, Seq: 20}
	s.Expunge(second)
	o.trim(21)
	eventually(t, "the stream is trimmed", func() bool {
		s.CheckEntry(0)
		tail, err := l.Tail(context.Background())
		return err == nil && tail.FirstSeq == 21
	})
	if first := begun(t, l); first != 11 || s.Expunge(second) {
		t.Errorf("the stream was created with entry %d, want 11; the second erasure is done: %v", first, s.Expunge(second))
	}
}

// restoredOutbox is a database that has lost the entries after last, while the process still knows of them.
type restoredOutbox struct {
	*outbox
	last uint64
}

func (o restoredOutbox) ReadAfter(ctx context.Context, seq uint64, _ int) ([]region.EncodedEntry, error) {
	if seq >= o.last {
		return nil, nil
	}
	return o.outbox.ReadAfter(ctx, seq, 1)
}

func TestRebuild_WaitsWhileTheStreamHasMoreThanTheDatabase(t *testing.T) {
	t.Parallel()
	l, o := shipped(t, 50)
	o.trim(11)
	s := create(t, time.Hour)
	s.Expunge(region.Position{Origin: us, Seq: 10})
	s.run(t, shipper.Log{Origin: us, Outbox: restoredOutbox{o, 30}, Stream: l})
	eventually(t, "it has tried often", func() bool { return value(t, s.reg, "pangea_shipper_errors_total") > 4 })
	s.stop()
	awaitStream(t, l, o, 11, 50)
	if !strings.Contains(s.log.String(), "the database lacks entry 50") {
		t.Errorf("the log does not say why:\n%s", s.log)
	}
}

// smallDisk is a stream that takes 40 entries.
type smallDisk struct {
	*stream.Log
	created, checks *atomic.Int64
}

func (d smallDisk) Recreate(ctx context.Context, first uint64) error {
	d.created.Add(1)
	return d.Log.Recreate(ctx, first)
}

func (d smallDisk) Tail(ctx context.Context) (stream.Tail, error) {
	d.checks.Add(1)
	return d.Log.Tail(ctx)
}

func (d smallDisk) Publish(ctx context.Context, records []region.EncodedEntry) error {
	tail, err := d.Tail(ctx)
	if err != nil {
		return err
	}
	if room := tail.FirstSeqAtCreation + 40 - tail.NextSeq; uint64(len(records)) > room {
		return errors.Join(d.Log.Publish(ctx, records[:room]), errors.New("no space left on device"))
	}
	return d.Log.Publish(ctx, records)
}

// A disk that is too small for the whole outbox gets a shorter stream, and not one refill after the other.
func TestRebuild_OnASmallDisk(t *testing.T) {
	t.Parallel()
	l, o := openLog(t, serve(t, t.TempDir()), us), newOutbox(us)
	o.commit(200)
	s, disk := createRenewing(t, 10*time.Millisecond, time.Nanosecond), smallDisk{l, new(atomic.Int64), new(atomic.Int64)}
	s.run(t, shipper.Log{Origin: us, Outbox: o, Stream: disk})
	awaitStream(t, l, o, 181, 200)
	created, checks := disk.created.Load(), disk.checks.Load()
	eventually(t, "the stream is checked again", func() bool { return disk.checks.Load() > checks+10 })
	if again := disk.created.Load() - created; again > 0 {
		t.Errorf("the shorter stream was replaced %d times", again)
	}
}

// A stream that has dropped entries at its size limit is not replaced for that, and an erasure does not publish them again.
func TestRebuild_OfAFullStream(t *testing.T) {
	tier.WithoutRaceDetector(t)
	t.Parallel()
	l, o := openLog(t, serve(t, t.TempDir()), us), newOutbox(us)
	o.salt = strings.Repeat("x", 500<<10)
	check(t, l.Recreate(t.Context(), 1))
	for range 15 { // 73 MiB, of which the stream keeps 64
		check(t, l.Publish(t.Context(), o.commit(10)))
	}
	o.trim(3)
	s := start(t, o, l, us)
	awaitStream(t, l, o, 150, 150)
	full, err := l.Tail(t.Context())
	if err != nil || full.FirstSeqAtCreation != 1 || full.FirstSeq <= 3 {
		t.Fatalf("the stream was created with entry %d and begins with %d (%v)", full.FirstSeqAtCreation, full.FirstSeq, err)
	}
	expunge(t, s, 2)
	if first := begun(t, l); first != full.FirstSeq {
		t.Errorf("the new stream was created with entry %d, want %d", first, full.FirstSeq)
	}
}
