package shipper_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region/stream"
)

// pausingStream reports each call of Trim, and continues it when the test lets it.
type pausingStream struct {
	*stream.Log
	trims  chan uint64
	resume chan struct{}
}

func (s pausingStream) Trim(ctx context.Context, first uint64) error {
	s.trims <- first
	select {
	case <-s.resume:
	case <-ctx.Done():
	}
	return s.Log.Trim(ctx, first)
}

func TestTrim_PublishesBetweenItsSteps(t *testing.T) {
	t.Parallel()
	for firstRetained, want := range map[uint64][]uint64{601: {257, 513, 601}, 701: {257, 513, 701}} {
		l, o := shipped(t, 699)
		paused := pausingStream{l, make(chan uint64, 16), make(chan struct{})}
		s := start(t, o, paused, us)
		commit := func() {
			s.commits <- o.commit(1)[0]
			awaitStream(t, l, o, o.head(), o.head())
		}
		commit()
		eventually(t, "the shipper waits for commits", func() bool { return len(s.commits) == 0 })
		o.trim(firstRetained)
		lastProgress := time.Now()
		s.CheckEntry(0)
		var got []uint64
		for range want {
			eventually(t, "the next step begins", func() bool { return len(paused.trims) > 0 })
			got = append(got, <-paused.trims)
			if seen := s.watchdog.Status()[0].SecondsWithoutProgress; seen > time.Since(lastProgress).Seconds() {
				t.Errorf("at step %d, the watchdog has not seen the end of the previous step", len(got))
			}
			commit()
			lastProgress = time.Now()
			paused.resume <- struct{}{}
		}
		commit()
		eventually(t, "the stream is trimmed", func() bool {
			tail, err := l.Tail(t.Context())
			return err == nil && tail.FirstSeq == firstRetained
		})
		awaitStream(t, l, o, firstRetained, 704)
		if s.stop(); !slices.Equal(got, want) || strings.Contains(s.log.String(), "rebuilding") {
			t.Errorf("the steps ended before the entries %v, want %v, and no rebuild:\n%s", got, want, s.log)
		}
	}
}

// A shipper that has just started cannot publish from memory.
func TestTrim_YieldsToTheBacklog(t *testing.T) {
	t.Parallel()
	l, o := shipped(t, 699)
	o.commit(5)
	o.trim(601)
	s := start(t, o, l, us)
	awaitStream(t, l, o, 704, 704)
	if tail, err := l.Tail(t.Context()); err != nil || tail.FirstSeq != 257 {
		t.Errorf("when the backlog was published, the stream began at %d (%v), want 257", tail.FirstSeq, err)
	}
	s.CheckEntry(0)
	eventually(t, "the next check completes the trim", func() bool {
		tail, err := l.Tail(t.Context())
		return err == nil && tail.FirstSeq == 601
	})
}
