package writer_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// Local writes that never pause do not keep remote entries out, whatever their pace:
// between two groups there is a merge if one is due.
func TestWriter_MergesBetweenGroupsThatNeverPause(t *testing.T) {
	r := newRig(t, func(c *writer.Config) {
		c.MinGroupCommitInterval, c.MinMergeInterval = time.Nanosecond, time.Nanosecond
		c.RowsPerEntry = region.MaxEntryBytes // so that entries count the commits
	})
	const groups = 10 // at least: more writes than fit into fewer entries
	writes := slices.Repeat([]region.Write{incr("a")}, groups*region.MaxEntryBytes/200)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for ctx.Err() == nil { // On a busy machine, one batch can end before the delivery begins.
			r.writer.DoAll(ctx, writes)
		}
	}()
	defer func() {
		cancel()
		<-ended
	}()
	head := func() uint64 { return r.tracker.Local().Head.Seq }
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if head() == 0 {
			return "no group is committed"
		}
		return ""
	})
	before := head()
	deliver(t, r.writer, newRemote("eu").entry(nil))
	if n := head() - before; n > 3 {
		t.Errorf("%d groups were committed before the delivery", n)
	}
}

// When MaxQueuedRequests requests wait, more are refused at
// once, without effect.
func TestWriter_RefusesWhatItCannotQueue(t *testing.T) {
	const queue = 10
	r := newRig(t, func(c *writer.Config) { c.MaxQueuedRequests, c.MinGroupCommitInterval = queue, 2*time.Second })
	if _, err := r.writer.Do(t.Context(), incr("a")); err != nil { // the next group is due in 2 s
		t.Fatal(err)
	}
	outcomes, callers := make(chan error, 1000), 0
	pace := time.NewTicker(time.Millisecond) // slow enough for the writer to take each
	defer pace.Stop()
	var refused error
	for refused == nil && callers < cap(outcomes) {
		callers++
		go func() {
			_, err := r.writer.Do(context.Background(), incr("a"))
			outcomes <- err
		}()
		<-pace.C
		select {
		case refused = <-outcomes:
		default:
		}
	}
	if !errors.Is(refused, region.ErrUnavailable) {
		t.Errorf("of %d callers one got %v, want %v", callers, refused, region.ErrUnavailable)
	}
	written := int64(0)
	for range callers - 1 {
		switch err := <-outcomes; {
		case err == nil:
			written++
		case !errors.Is(err, region.ErrUnavailable):
			t.Error(err)
		}
	}
	if got := number(t, r.sql(t), "select value from counter_value where key = 'a'"); written != queue || got != written+1 {
		t.Errorf("%d writes waited, counter %d; want %d to wait, and their effect alone", written, got, queue)
	}
}
