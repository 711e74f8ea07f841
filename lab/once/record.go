package once

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
)

// maxCostRatio limits the cost of an atomic batch relative to a plain batch. The margin allows for measurement noise.
const maxCostRatio = 1.2

func (f *findings) record(jitter time.Duration) *report.Record {
	r := &report.Record{
		Title: "An order counts once",
		Description: fmt.Sprintf("Clients of package client place orders in all regions, with X-Ack: peer, while one region after the other is killed, paused, cut off or restored from a backup. "+
			"An order claims its name, writes itself, counts a unit in a counter of its own and in one of all, joins the buyer's list and empties the cart. "+
			"That is one atomic batch, or in the plain run a claim and then a batch. What is not confirmed within %v is repeated in the next region. "+
			"One visitor in %d leaves within %v, and repeats nothing from then on.", attemptTimeout, abandonOneIn, maxAbandonDelay),
		Tables: f.orderTables(), Figures: f, Writes: uint64(6 * (f.Atomic.Confirmed + f.Plain.Confirmed)),
	}
	a, wrong := f.Atomic, func(t tally) bool { return t.Duplicated+t.Torn+t.Lost > 0 || t.Sold != int64(t.ExactlyOnce) }
	r.Group("").Headline().Claim(a.worst().ExactlyOnce > 0 && !slices.ContainsFunc(a.Regions, wrong), "with atomic batches each order counts exactly once, in every region", "%s", a)
	r.Group("").Headline().ClaimTiming(f.Plain.worst().Duplicated+f.Plain.worst().Torn > 0, "without atomic batches some are doubled or torn", "%s", f.Plain)
	r.Claim(a.Orders > 0 && a.Confirmed+a.Abandoned == a.Orders, "each order that is not abandoned is confirmed within a minute", "%d of %d; %s", a.Confirmed, a.Orders-a.Abandoned,
		cmp.Or(a.Failure, fmt.Sprintf("%d waited for a reserved name, %.1f s at most", a.ReservedLatency.Count, a.ReservedLatency.Max)))
	f.addSizes(r)
	f.addNames(r, jitter)
	r.Group("").ClaimConverged(f.Difference)
	return r
}

// worst returns the order counts of the region with the most lost, duplicated or partially applied orders.
func (o outcome) worst() tally {
	if len(o.Regions) == 0 {
		return tally{}
	}
	return slices.MinFunc(o.Regions, func(a, b tally) int { return cmp.Compare(a.ExactlyOnce+a.Absent, b.ExactlyOnce+b.Absent) })
}

func (o outcome) String() string {
	t := o.worst()
	return fmt.Sprintf("of %d orders %d doubled, %d torn, %d lost; %d whole, and %d units sold", o.Orders, t.Duplicated, t.Torn, t.Lost, t.ExactlyOnce, t.Sold)
}

func (f *findings) orderTables() []report.Table {
	held := report.Table{
		Caption: "Orders by what a region holds of them in the end. Absent: nothing, and it was not confirmed. Lost: nothing, but it was. Doubled: more than one unit. Torn: some parts only.",
		Header:  []string{"batches", "region", "once", "absent", "lost", "doubled", "torn", "units sold"},
	}
	observed := report.Table{
		Caption: "What visitors saw, and the seconds until an order was confirmed. Repeated: by the shop, beside what the client repeats by itself.",
		Header:  []string{"batches", "confirmed", "left", "repeated", "p50 s", "p99 s", "longest s"},
	}
	for i, o := range []outcome{f.Atomic, f.Plain} {
		run := []string{"atomic", "plain"}[i]
		for _, t := range o.Regions {
			held.Add(run, t.Region, t.ExactlyOnce, t.Absent, t.Lost, t.Duplicated, t.Torn, t.Sold)
		}
		observed.Add(run, o.Confirmed, o.Abandoned, o.Retried, seconds(o.Elapsed.Median), seconds(o.Elapsed.P99), seconds(o.Elapsed.Max))
	}
	return []report.Table{held, observed, f.Atomic.waitsTable()}
}

func (o outcome) waitsTable() report.Table {
	t := report.Table{
		Caption: "Orders that found their name reserved for a region that is away (503), and the seconds until they were confirmed. Lasted: until the fault was healed and the region's process served.",
		Header:  []string{"fault", "lasted s", "orders that waited", "p50 s", "longest s"},
	}
	for _, a := range o.Faults {
		t.Add(a.Fault, report.Seconds(a.Duration), a.ReservedLatency.Count, seconds(a.ReservedLatency.Median), seconds(a.ReservedLatency.Max))
	}
	return t
}

func seconds(s float64) string { return fmt.Sprintf("%.2f", s) }

func (f *findings) addSizes(r *report.Record) {
	t := report.Table{
		Caption: "Batches without names, one after the other, by turns. Processor time is that of all regions and their databases, until all have applied the batches.",
		Header:  []string{"lines", "batches of each", "plain p50 ms", "atomic p50 ms", "plain processor ms", "atomic processor ms"},
	}
	for _, c := range f.Sizes {
		n, plain, atomic := len(c.Elapsed[0]), c.Elapsed[0].median(), c.Elapsed[1].median()
		t.Add(c.Lines, n, fmt.Sprintf("%.2f", plain), fmt.Sprintf("%.2f", atomic), report.Milliseconds(c.CPU[0]/time.Duration(n)), report.Milliseconds(c.CPU[1]/time.Duration(n)))
		took, cpu := atomic/plain, c.CPU[1].Seconds()/c.CPU[0].Seconds()
		r.Group(fmt.Sprintf("%d lines: ", c.Lines)).Headline().ClaimTiming(took <= maxCostRatio && cpu <= maxCostRatio,
			"an atomic batch without names costs what a plain one does", "%.2f times the time, %.2f times the processor time", took, cpu)
		r.Writes += uint64(2 * n * c.Lines)
	}
	r.Tables = append(r.Tables, t)
}

func (f *findings) addNames(r *report.Record, jitter time.Duration) {
	t := report.Table{
		Caption: "A name of each owner: claimed by itself, and all in a batch of four more lines, by turns.",
		Header:  []string{"client in", "owners", "slowest claim p50 ms", "batch p50 ms", "times"},
	}
	over := 0
	for _, c := range f.Names {
		t.Add(c.Region, strings.Join(c.Owners, ", "), fmt.Sprintf("%.0f", c.Claim), fmt.Sprintf("%.0f", c.Batch), fmt.Sprintf("%.2f", c.Batch/c.Claim))
		if c.Batch > 2*c.Claim+1000*jitter.Seconds() {
			over++
		}
	}
	times := trend.SummariseBy(f.Names, func(c *handleLatency) float64 { return c.Batch / c.Claim })
	r.Group("").Headline().ClaimTiming(times.Count > 0 && over == 0, "a batch with names takes at most twice as long as a claim of the slowest, give or take the jitter",
		"%.2f to %.2f times; longer in %d of %d cases", times.Min, times.Max, over, times.Count)
	r.Tables = append(r.Tables, t)
}
