package shipper_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/shipper"
)

// stuckStream refuses entries so many times, or until it is made anew: as JetStream does
// for ever once it hit a full disk.
type stuckStream struct {
	shipper.Stream
	refusals atomic.Int64
}

func (s *stuckStream) Publish(ctx context.Context, records []region.EncodedEntry) error {
	if s.refusals.Add(-1) >= 0 {
		return errors.New("no response")
	}
	return s.Stream.Publish(ctx, records)
}

func (s *stuckStream) Recreate(ctx context.Context, first uint64) error {
	s.refusals.Store(0)
	return s.Stream.Recreate(ctx, first)
}

// A stream that was unreachable while peers read on at /log only has to catch up: that it
// ends before what they have stored is no flaw of it.
func TestShipper_DoesNotRebuildAStreamThatWasOutOfReach(t *testing.T) {
	l := openLog(t, serve(t, t.TempDir()), us)
	away := &stuckStream{Stream: l}
	o := newOutbox(us)
	o.commit(10)
	s := start(t, o, away, us)
	awaitStream(t, l, o, 1, 10)
	away.refusals.Store(1)
	o.want(13) // a peer has stored 12
	for _, r := range o.commit(2) {
		s.commits <- r
	}
	awaitStream(t, l, o, 1, 12)
	s.stop()
	if n := value(t, s.reg, "pangea_shipper_errors_total"); n != 1 {
		t.Errorf("the stream was unreachable %v times, want 1", n)
	}
	if text := s.log.String(); strings.Contains(text, "a peer has stored") {
		t.Errorf("the stream was rebuilt:\n%s", text)
	}
}

// A stream that takes no more entries is made anew, from the first that the outbox keeps;
// one that refuses once is not.
func TestShipper_RebuildsAStreamThatTakesNoMore(t *testing.T) {
	for refusals, first := range map[int64]uint64{1: 1, 1000: 8} {
		l := openLog(t, serve(t, t.TempDir()), us)
		broken := &stuckStream{Stream: l}
		o := newOutbox(us)
		o.commit(10)
		s := start(t, o, broken, us)
		awaitStream(t, l, o, 1, 10)
		o.trim(8)
		broken.refusals.Store(refusals)
		s.commits <- o.commit(1)[0]
		awaitStream(t, l, o, 8, 11)
		s.stop()
		if tail, err := l.Tail(t.Context()); err != nil || tail.FirstSeqAtCreation != first {
			t.Errorf("after %d refusals the stream was begun with %d, %v; want %d", refusals, tail.FirstSeqAtCreation, err, first)
		}
	}
}

// restartingStream is a cluster that loses a publish, is down for one check, and loses another publish while it starts.
type restartingStream struct {
	stuckStream
	wasDown atomic.Bool
}

func (s *restartingStream) Tail(ctx context.Context) (stream.Tail, error) {
	if s.refusals.Load() == 1 && !s.wasDown.Swap(true) {
		return stream.Tail{}, stream.ErrNoQuorum
	}
	return s.Stream.Tail(ctx)
}

func TestShipper_DoesNotRebuildAStreamThatRestarts(t *testing.T) {
	l := openLog(t, serve(t, t.TempDir()), us)
	cluster := &restartingStream{stuckStream: stuckStream{Stream: l}}
	o := newOutbox(us)
	o.commit(10)
	s := start(t, o, cluster, us)
	awaitStream(t, l, o, 1, 10)
	cluster.refusals.Store(2)
	s.commits <- o.commit(1)[0]
	awaitStream(t, l, o, 1, 11)
	s.stop()
	if text := s.log.String(); !cluster.wasDown.Load() || strings.Contains(text, "it accepts no entries") {
		t.Errorf("the stream was down: %t, want true and no rebuild:\n%s", cluster.wasDown.Load(), text)
	}
}

// slowStream takes one entry at a time, and gives no response in time.
type slowStream struct{ shipper.Stream }

func (s slowStream) Publish(ctx context.Context, records []region.EncodedEntry) error {
	return errors.Join(s.Stream.Publish(ctx, records[:1]), errors.New("no response"))
}

// Pauses grow only while nothing is shipped: a slow stream would never catch up.
func TestShipper_ASlowStreamCatchesUp(t *testing.T) {
	l := openLog(t, serve(t, t.TempDir()), us)
	o := newOutbox(us)
	o.commit(30)
	s := create(t, time.Hour)
	var err error
	s.Shipper, err = shipper.New(shipper.Config{RetryMin: time.Millisecond, RetryMax: time.Hour, Logger: slog.New(slog.DiscardHandler)}, s.commits, prometheus.NewRegistry())
	check(t, err)
	s.run(t, shipper.Log{Origin: us, Outbox: o, Stream: slowStream{l}})
	awaitStream(t, l, o, 1, 30)
}

// halfwayStream fails once to begin anew, after it was deleted, or created.
type halfwayStream struct {
	shipper.Stream
	fail func(context.Context, uint64) error // nil once it has
}

func (s *halfwayStream) Recreate(ctx context.Context, first uint64) error {
	if fail := s.fail; fail != nil {
		s.fail = nil
		return errors.Join(fail(ctx, first), errors.New("no response"))
	}
	return s.Stream.Recreate(ctx, first)
}

// Why a stream is rebuilt is logged once, and right, however often that is tried.
func TestShipper_LogsWhatWasWrongAtFirst(t *testing.T) {
	srv := serve(t, t.TempDir())
	l := openLog(t, srv, us)
	nc, err := nats.Connect("nats://" + srv.Address())
	check(t, err)
	defer nc.Close()
	js, err := jetstream.New(nc)
	check(t, err)
	for name, fail := range map[string]func(context.Context, uint64) error{
		"deleted": func(ctx context.Context, _ uint64) error { return js.DeleteStream(ctx, "LOG_us") },
		"created": l.Recreate,
	} {
		check(t, l.Recreate(t.Context(), 1))
		check(t, l.Publish(t.Context(), []region.EncodedEntry{{Seq: 1, Payload: []byte("hello")}}))
		o := newOutbox(us)
		o.commit(50)
		s := start(t, o, &halfwayStream{l, fail}, us)
		awaitStream(t, l, o, 1, 50)
		s.stop()
		text := s.log.String()
		if strings.Count(text, "rebuilding the stream") != 1 || !strings.Contains(text, "its message 1 is not entry 1") {
			t.Errorf("%s, then no response:\n%s", name, text)
		}
	}
}
