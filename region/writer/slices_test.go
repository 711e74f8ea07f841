package writer_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/scrape"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

func increments(n int) []region.Write { return slices.Repeat([]region.Write{incr("a")}, n) }

// slowSlices makes a batch of 1,000 writes take a second.
func slowSlices(c *writer.Config) {
	c.MaxRowsPerSlice, c.MinGroupCommitInterval = 20, 20*time.Millisecond
}

func TestDoAll_ACommitHasEntriesThatFitIntoSlices(t *testing.T) {
	t.Parallel()
	r := newRig(t, func(c *writer.Config) { c.RowsPerEntry = 10 })
	r.write(t)
	atomic := region.Write{Op: region.AtomicBatch, BatchWrites: increments(25)}
	results, errs := r.writer.DoAll(t.Context(), slices.Concat(increments(15), []region.Write{atomic}, increments(3)))
	for i, result := range results {
		if at := result.Position; errs[i] != nil || result.Vector[at.Origin] != at.Seq {
			t.Errorf("write %d is in entry %d, and has the vector %s: %v", i, at.Seq, result.Vector, errs[i])
		}
	}
	records, err := r.store.ReadLog(t.Context(), r.tracker.Local().Origin, 1, 1<<20)
	fatal(t, err)
	var sizes []int
	previous := &region.Entry{FirstOrdinal: 1}
	for _, record := range records {
		e, err := region.Decode(record.Payload)
		fatal(t, err)
		if !e.ExtendsChecksumChain(previous.Checksum) || e.FirstOrdinal != previous.LastOrdinal()+1 || e.Deps[e.Origin] != previous.Seq {
			t.Errorf("entry %d does not continue the log", e.Seq)
		}
		sizes, previous = append(sizes, len(e.Events)), e
	}
	if n := number(t, r.sql(t), "select count(distinct xmin::text) from entry where seq > 1"); n != 1 || !slices.Equal(sizes, []int{1, 10, 30, 3}) {
		t.Errorf("the log has entries of %v events, and the batch took %d transactions", sizes, n)
	}
}

// cancelAsDeadline is a context whose deadline passes when the test cancels it.
type cancelAsDeadline struct{ context.Context }

func (c cancelAsDeadline) Err() error {
	if c.Context.Err() != nil {
		return context.DeadlineExceeded
	}
	return nil
}

func (r *rig) waitForEntryAfter(ctx context.Context, seq uint64) {
	for r.tracker.Local().Head.Seq <= seq && poll.Sleep(ctx, time.Millisecond) {
	}
}

func TestDoAll_ALargeBatchYieldsAndKeepsItsOrder(t *testing.T) {
	t.Parallel()
	r := newRig(t, slowSlices)
	r.write(t)
	ctx, expire := context.WithCancel(t.Context())
	defer expire()
	var single region.Result
	var other sync.WaitGroup
	other.Go(func() {
		r.waitForEntryAfter(ctx, 1)
		expire() // The batch has begun, and goes on.
		single, _ = r.writer.Do(t.Context(), incr("b"))
	})
	results, errs := r.writer.DoAll(cancelAsDeadline{ctx}, increments(2000))
	expire()
	other.Wait()
	for i := range results {
		if errs[i] != nil || results[i].Value != fmt.Sprint(i+2) {
			t.Fatalf("write %d returned %q, %v", i, results[i].Value, errs[i])
		}
	}
	if first, last := results[0].Position.Seq, results[1999].Position.Seq; single.Position.Seq < first || single.Position.Seq > last {
		t.Errorf("the single write is in entry %d, and the batch in %d to %d", single.Position.Seq, first, last)
	}
	if status := r.writer.Status()[schedule.Batches]; status.Share <= 0 {
		t.Errorf("the status of batches is %+v", status)
	}
}

// The first batch takes 4.5 s. A short one overtakes it, and a long one is refused without an effect.
func TestDoAll_BatchesBehindALongOne(t *testing.T) {
	t.Parallel()
	reg := prometheus.NewRegistry()
	r := newRig(t, func(c *writer.Config) { slowSlices(c); c.Registerer = reg })
	r.write(t)
	first := make(chan error)
	go func() { first <- doWrites(t.Context(), r, increments(4500)) }()
	r.waitForEntryAfter(t.Context(), 1)
	fatal(t, doWrites(t.Context(), r, increments(100)))
	_, errs := r.writer.DoAll(t.Context(), increments(1000))
	fatal(t, <-first)
	r.write(t)
	if n := number(t, r.sql(t), "select value from counter_value where key = 'a'"); n != 4602 || !errors.Is(errs[0], region.ErrOverloaded) {
		t.Errorf("the counter is %d, and the last batch got %v", n, errs[0])
	}
	families, err := reg.Gather()
	fatal(t, err)
	refusals := map[string]float64{}
	for _, family := range families {
		for _, m := range family.GetMetric() {
			if n := m.GetCounter().GetValue(); family.GetName() == "pangea_writer_overload_refusals_total" && n > 0 {
				refusals[scrape.Label(m, "kind")] = n
			}
		}
	}
	if len(refusals) != 1 || refusals["batches"] != 1000 {
		t.Errorf("the metric counts the refusals %v, want 1000 of batches", refusals)
	}
}

// The slices are far too small, as they seem to be on a saturated machine. If each alternated with a commit of requests,
// the clients would write hundreds of rows for each merged one.
func TestDeliver_KeepsUpWithManyRequests(t *testing.T) {
	tier.Full(t)
	const merged, clients, rowsPerRequest, allowed = 6000, 50, 64, 15 * 6000
	r := newRig(t, func(c *writer.Config) { c.MaxRowsPerSlice = 20 })
	eu := newRemote("eu")
	for range merged {
		eu.entry(nil)
	}
	r.write(t)
	var written atomic.Int64
	var load sync.WaitGroup
	load.Go(func() {
		if err := r.writer.Deliver(t.Context(), eu.log); err != nil {
			t.Error(err)
		}
	})
	for range clients {
		load.Go(func() {
			for r.tracker.Vector()[eu.origin] < merged && written.Load() <= allowed && !t.Failed() {
				if err := doWrites(t.Context(), r, increments(rowsPerRequest)); err != nil && !errors.Is(err, region.ErrOverloaded) {
					t.Error(err)
				}
				written.Add(rowsPerRequest)
			}
		})
	}
	load.Wait()
	if t.Logf("the clients sent %d rows while %d were merged", written.Load(), merged); written.Load() > allowed {
		t.Errorf("want at most %d", allowed)
	}
}
