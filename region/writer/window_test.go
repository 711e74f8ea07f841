package writer_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/writer"
)

// coldStore has the writer treat the data as cold, and records how far the prefetches have come.
type coldStore struct {
	writer.Postgres
	prefetched atomic.Int64
}

func (*coldStore) IsCold() bool { return true }

func (s *coldStore) Prefetch(_ context.Context, _ bool, accesses func() []state.Access) {
	s.prefetched.Add(int64(len(accesses())))
}

// Two batches take 4 s together. A third is refused without an effect, but a short one gets through.
func TestDoAll_ColdBatchesArePrefetchedJustAhead(t *testing.T) {
	t.Parallel()
	r := &rig{dsn: newDatabase(t)}
	r.store, r.tracker, _ = r.open(t, r.dsn, nil)
	cold, c := &coldStore{Postgres: writer.Postgres{Store: r.store}}, writer.Config{Region: "us"}
	slowSlices(&c)
	var committed, ahead atomic.Int64
	c.PublishApplied = func(_ crdt.Vector, entries []*region.Entry) {
		for _, e := range entries {
			ahead.Store(max(ahead.Load(), cold.prefetched.Load()-committed.Add(int64(len(e.Events)))))
		}
	}
	r.writer = writer.New(c, cold, r.tracker)
	r.run(t, r.writer)
	r.write(t)
	outcomes := make(chan error)
	for _, n := range []int{2000, 2000, 2000, 200} {
		go func() { _, errs := r.writer.DoAll(t.Context(), increments(n)); outcomes <- errs[n-1] }()
	}
	err := errors.Join(<-outcomes, <-outcomes, <-outcomes, <-outcomes)
	if !errors.Is(err, region.ErrOverloaded) || committed.Load() != 4201 || ahead.Load() > 400 {
		t.Errorf("%d writes were committed, and up to %d prefetched ahead: %v", committed.Load(), ahead.Load(), err)
	}
}

// crowdedStore keeps single writes in their prefetch until release is closed, and records the other prefetches.
type crowdedStore struct {
	coldStore
	arrived        sync.WaitGroup
	release        chan struct{}
	bulk, requests []int
}

func (s *crowdedStore) Prefetch(_ context.Context, isBulk bool, accesses func() []state.Access) {
	switch n := len(accesses()); {
	case n == 1:
		s.arrived.Done()
		<-s.release
	case isBulk:
		s.bulk = append(s.bulk, n)
	default:
		s.requests = append(s.requests, n)
	}
}

// newCrowdedRig returns a writer on a crowdedStore. admit adds requests that stay in progress until the test ends.
func newCrowdedRig(t *testing.T) (r *rig, s *crowdedStore, admit func(requests int)) {
	r = &rig{dsn: newDatabase(t)}
	r.store, r.tracker, _ = r.open(t, r.dsn, nil)
	s = &crowdedStore{coldStore: coldStore{Postgres: writer.Postgres{Store: r.store}}, release: make(chan struct{})}
	r.writer = writer.New(writer.Config{Region: "us"}, s, r.tracker)
	r.run(t, r.writer)
	var clients sync.WaitGroup
	t.Cleanup(func() { close(s.release); clients.Wait() })
	return r, s, func(requests int) {
		s.arrived.Add(requests)
		for range requests {
			clients.Go(func() { _, _ = r.writer.Do(t.Context(), incr("a")) })
		}
		s.arrived.Wait()
	}
}

func TestDoInBackground_ColdGarbageKeepsUpWithManyRequests(t *testing.T) {
	t.Parallel()
	r, s, admit := newCrowdedRig(t)
	r.writer.DoInBackground(t.Context(), increments(200))
	admit(200)
	r.writer.DoInBackground(t.Context(), increments(500))
	r.writer.DoAll(t.Context(), increments(200))
	if want := []int{128, 72, 400, 100, 128, 72}; !slices.Equal(s.bulk, want) {
		t.Errorf("the parts %v were prefetched, want %v", s.bulk, want)
	}
}

func TestDeliver_ColdMergesKeepUpWithManyRequests(t *testing.T) {
	t.Parallel()
	r, s, admit := newCrowdedRig(t)
	peer := newRemote("eu")
	peer.backlog(5400, 100)
	deliver(t, r.writer, peer.log[:6]...)
	admit(20)
	deliver(t, r.writer, peer.log[6:18]...)
	admit(180)
	deliver(t, r.writer, peer.log[18:]...)
	if !slices.Equal(s.bulk, []int{300, 300, 700, 500}) || !slices.Equal(s.requests, []int{3500, 100}) {
		t.Errorf("the parts %v were prefetched as bulk work, and %v with the requests", s.bulk, s.requests)
	}
}

// warmStore records prefetches like crowdedStore, but has all data in memory.
type warmStore struct{ crowdedStore }

func (*warmStore) IsCold() bool { return false }

func TestDeliver_AFullBatchIsStoredInPartsBesideFewRequests(t *testing.T) {
	t.Parallel()
	r := &rig{dsn: newDatabase(t)}
	r.store, r.tracker, _ = r.open(t, r.dsn, nil)
	s := &warmStore{crowdedStore{coldStore: coldStore{Postgres: writer.Postgres{Store: r.store}}}}
	r.writer = writer.New(writer.Config{Region: "us"}, s, r.tracker)
	r.run(t, r.writer)
	peer := newRemote("eu")
	peer.backlog(3000, 100)
	if deliver(t, r.writer, peer.log...); !slices.Equal(s.bulk, []int{1300, 1300, 400}) {
		t.Errorf("the parts have %v rows", s.bulk)
	}
}
