package store_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/tests/kit/bench"
)

// BenchmarkSession_GroupCommit is the database's part of a group commit, with the merge
// in between: read the rows of a group, make events of it, write rows, ledger and entry
// in one transaction, with fsync.
func BenchmarkSession_GroupCommit(b *testing.B) {
	r := newStage(b)
	writes := bench.NewWriteSequence(1)
	for _, n := range bench.GroupCommitSizes {
		b.Run(fmt.Sprintf("writes=%d", n), func(b *testing.B) {
			b.ReportAllocs()
			var parts parts
			m := bench.NewCPUMeter(b, r.backend)
			for b.Loop() {
				r.groupCommit(b, writes.NextGroup(n), &parts)
			}
			m.Report(n, "write")
			parts.report(b, n, "write")
		})
	}
}

// BenchmarkSession_Merge is the same for what comes from two peers by turns, in entries
// of at most 50 events: they are stored, merged into rows, and the positions move on,
// in one transaction.
func BenchmarkSession_Merge(b *testing.B) {
	const perEntry = 50
	r := newStage(b)
	logs := []*bench.LogGenerator{bench.NewLogGenerator(eu, bench.NewWriteSequence(2).All()), bench.NewLogGenerator(ap, bench.NewWriteSequence(3).All())}
	for _, n := range bench.GroupCommitSizes[1:] {
		b.Run(fmt.Sprintf("events=%d", n), func(b *testing.B) {
			b.ReportAllocs()
			var parts parts
			m := bench.NewCPUMeter(b, r.backend)
			for i := 0; b.Loop(); i++ {
				m.Pause()
				var run []*region.Entry
				for range n / perEntry {
					run = append(run, logs[i%2].Next(b, perEntry))
				}
				m.Resume()
				r.merge(b, run, &parts)
			}
			m.Report(n, "event")
			parts.report(b, n, "event")
		})
	}
}

// stage is a writer's session on a database with rows in it, without the writer.
type stage struct {
	*store.Session
	store   *store.Store
	backend int
	applied crdt.Vector
}

// parts is the time of each part of a transaction.
type parts struct{ read, merge, commit time.Duration }

func (p *parts) report(b *testing.B, n int, unit string) {
	for name, d := range map[string]time.Duration{"read": p.read, "merge": p.merge, "commit": p.commit} {
		b.ReportMetric(float64(d.Nanoseconds())/1e3/float64(n*b.N), name+"-µs/"+unit)
	}
}

func (r *stage) groupCommit(b *testing.B, group []region.Write, took *parts) {
	begin := time.Now()
	rows := state.NewRows()
	for i := range group {
		rows.AddWriteReads(&group[i])
	}
	read := r.fill(b, rows)
	took.read += read.Sub(begin)

	head := r.Head()
	r.applied[head.Origin] = head.Seq
	p := state.NewPlan(state.NewTx("us", rows), region.Entry{
		Origin: head.Origin, Seq: head.Seq + 1, Deps: r.applied, FirstOrdinal: head.Ordinal + 1, CommittedAt: begin,
	}, head.MaxPurgedStamp, state.HLC)
	for i := range group {
		if _, err := p.PlanWrite(&group[i]); err != nil {
			b.Fatal(err)
		}
	}
	p.Entry.Encode(nil, head.Checksum)
	merged := time.Now()
	took.merge += merged.Sub(read)

	r.commit(b, &store.Commit{LocalEntries: []*region.Entry{&p.Entry}, Rows: rows, LedgerDelta: &p.Ledger})
	took.commit += time.Since(merged)
}

func (r *stage) merge(b *testing.B, run []*region.Entry, took *parts) {
	begin := time.Now()
	rows := state.NewRows()
	for _, e := range run {
		rows.AddEntryReads(e)
	}
	read := r.fill(b, rows)
	took.read += read.Sub(begin)

	tx := state.NewTx("us", rows)
	for _, e := range run {
		tx.ApplyEntries(e)
	}
	merged := time.Now()
	took.merge += merged.Sub(read)

	last := run[len(run)-1]
	r.commit(b, &store.Commit{
		ReceivedEntries: run, Rows: rows, LedgerDelta: &tx.Ledger,
		Positions: map[crdt.Origin]region.LogProgress{last.Origin: {
			Stored: last.Seq, Checksum: last.Checksum, Applied: last.Seq, Ordinal: last.LastOrdinal(),
		}},
	})
	took.commit += time.Since(merged)
}

func (r *stage) fill(b *testing.B, rows *state.Rows) (done time.Time) {
	if err := r.LoadReadSet(b.Context(), rows); err != nil {
		b.Fatal(err)
	}
	return time.Now()
}

func (r *stage) commit(b *testing.B, c *store.Commit) {
	if err := r.Commit(b.Context(), c); err != nil {
		b.Fatal(err)
	}
}
