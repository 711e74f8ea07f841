package records

import (
	"fmt"
	"time"

	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

func (t *trial) record() *report.Record {
	r := &report.Record{
		Title: "Records are listed, deleted, and expire",
		Description: fmt.Sprintf("One client lists, deletes and writes sessions in %s, one request after the other. Beside it %.0f writes/s go straight to all regions, "+
			"in an open loop.", t.Topology.RegionNames()[0], t.Float("rate")),
		Tables: []report.Table{t.phasesTable(), t.removalsTable()}, Figures: t.findings, Writes: t.Written,
	}
	l := t.Listing
	r.Claim(l.Listed == l.Keys && l.OutOfOrder == 0, "each record is listed once, in order", "%d of %d, and %d others", l.Listed, l.Keys, l.OutOfOrder)
	r.ClaimTiming(l.LastPagesP50 <= l.FirstPagesP50*3/2, "the last hundred pages take as long as the first hundred", "%s and %s ms, p50", report.Milliseconds(l.LastPagesP50), report.Milliseconds(l.FirstPagesP50))
	var loads []measure.LatencyRow
	for _, turn := range t.Phases {
		loads = append(loads, turn.Writes)
	}
	for _, gone := range t.Removals {
		loads = append(loads, gone.Writes)
		r.Claim(gone.RowsBefore > 0 && gone.RowsLeft == 0, "no row is left ten minutes after "+gone.Description, "%d of %d after %.0f s", gone.RowsLeft, gone.RowsBefore, gone.Elapsed.Seconds())
	}
	var failed uint64
	for _, writes := range loads {
		r.Writes, failed = r.Writes+writes.SuccessCount, failed+writes.Count-writes.SuccessCount
	}
	load.AssertNoFailures(r, failed)
	r.Group("").ClaimConverged(t.FinalDifference)
	return r
}

func (t *trial) phasesTable() report.Table {
	table := report.Table{
		Caption: fmt.Sprintf("Write latency, by turns of %v. The reader and the deletions go as fast as possible.", t.Duration("duration")),
		Header:  []string{"writes", "records/s beside them", "p50 ms", "p99 ms", "p99 of each round"},
	}
	for _, beside := range []string{noBackground, reading, deleting} {
		var (
			p50, p99 []time.Duration
			rate     float64
			rounds   string
		)
		for _, turn := range t.Phases {
			if turn.Background == beside {
				p50, p99, rate = append(p50, turn.Writes.P50), append(p99, turn.Writes.P99), rate+turn.Rate
				rounds += " · " + report.Milliseconds(turn.Writes.P99)
			}
		}
		table.Add(beside, fmt.Sprintf("%.0f", rate/float64(len(p50))), report.Milliseconds(trend.MedianDuration(p50)), report.Milliseconds(trend.MedianDuration(p99)), rounds[len(" · "):])
	}
	return table
}

func (t *trial) removalsTable() report.Table {
	table := report.Table{
		Caption: "Rows of all regions, tombstones included, and the write latency until none was left.",
		Header:  []string{"after", "rows", "gone after s", "p50 ms", "p99 ms", "longest ms"},
	}
	for _, r := range t.Removals {
		table.Add(r.Description, r.RowsBefore, fmt.Sprintf("%.0f", r.Elapsed.Seconds()), report.Milliseconds(r.Writes.P50), report.Milliseconds(r.Writes.P99), report.Milliseconds(r.Writes.Max))
	}
	return table
}
