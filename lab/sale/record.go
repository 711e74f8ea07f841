package sale

import (
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/region"
)

// maxWaitedFraction is the fraction of stock purchases that may wait for units from another region while there is no
// partition. maxLatencyRatio limits the p99 latency of a purchase, as a multiple of that of a counter increment.
const maxWaitedFraction, maxLatencyRatio = 0.01, 1.2

func (f *findings) record(p plan) *report.Record {
	results := []*result{f.Stock, f.Counter, f.Handles, f.NoPartition}
	r := &report.Record{
		Title: "A sale in three regions",
		Description: fmt.Sprintf("%.0f buyers a second want one of %d units each: 90 %% in %s, 9 %% in %s and 1 %% in %s, straight at their regions. Each asks once. "+
			"%s is cut off for %v from second %.0f on, so over the moment at which the units would run out. Buyers come until every response says that nothing is left. "+
			"The counter is decremented, and incremented again if the result is below 0. With a handle for each unit there are %d units, and as many times fewer buyers; "+
			"each is given the name of a free unit, so a sale is one claim. A real shop would have to search for one.",
			p.rate, p.units, busyRegion, partitionedRegion, quietRegion, partitionedRegion, p.cut, p.partitionStart().Seconds(), f.Handles.Units),
		Tables: []report.Table{f.salesTable(), f.waitsTable(), f.Turns.table()}, RawData: f,
		Charts: []report.Chart{{Title: "Units sold", X: report.Axis{Label: "seconds"}, Y: report.Axis{Label: "% of those that were there"}}},
	}
	for _, one := range results {
		r.AcknowledgedWrites += uint64(one.All.Sold)
		r.Charts[0].Curves = append(r.Charts[0].Curves, one.curve)
	}
	timed, _ := acknowledged(slices.Concat(f.Turns.Takes, f.Turns.Increments))
	r.AcknowledgedWrites += uint64(timed)
	f.claim(r.AssertionGroup("").ForDataClass(region.Stock))
	r.AssertionGroup("").AssertConverged(f.Differs)
	return r
}

func (f *findings) claim(of report.AssertionGroup) {
	s, c, h := f.Stock, f.Counter, f.Handles
	of.Assert(s.soldExactly(f.Left) && f.NoPartition.soldExactly(0), "a stock sells all its units and no more, though a region is cut off",
		"%d of %d sold, %d takes without a response; %d buyers refused although units were left, %d of them during the cut",
		s.All.Sold, s.Units, s.All.NoResponse, s.All.RefusedDespiteStock, s.Phases[duringPartition].RefusedDespiteStock)
	of.AssertTiming(c.All.Sold > c.Units, "a counter sells more than it has", "%d of %d sold, %d too many", c.All.Sold, c.Units, c.All.Sold-c.Units)
	of.AssertTiming(h.All.Latency.Median > s.All.Latency.Median, "a handle for each unit is slower",
		"p50 %.1f ms and p99 %.0f ms, against %.1f ms and %.0f ms", h.All.Latency.Median, h.All.Latency.P99, s.All.Latency.Median, s.All.Latency.P99)
	waited, takes := s.Waited[beforePartition]+s.Waited[afterPartition], s.Phases[beforePartition].Sold+s.Phases[afterPartition].Sold
	of.AssertTiming(float64(waited) <= maxWaitedFraction*float64(takes), "outside the cut at most 1 % of the takes wait for another region",
		"%.2f %%: %d waited, and %d units were sold", 100*float64(waited)/float64(takes), waited, takes)
	of.AssertTiming(float64(f.NoPartition.totalWaited()) <= maxWaitedFraction*float64(f.NoPartition.All.Sold), "without a cut at most 1 % of them wait",
		"%.2f %%: %d waited; %d buyers refused although units were left", 100*float64(f.NoPartition.totalWaited())/float64(f.NoPartition.All.Sold), f.NoPartition.totalWaited(), f.NoPartition.All.RefusedDespiteStock)
	take, increment := p99(f.Turns.Takes).Median, p99(f.Turns.Increments).Median
	_, failed := acknowledged(slices.Concat(f.Turns.Takes, f.Turns.Increments))
	of.AssertTiming(take <= maxLatencyRatio*increment && failed == 0 && f.Turns.Waited == 0, "while a region has units in escrow, the p99 of a take is at most 1.2 times that of an increment",
		"%.2f times: %.1f ms and %.1f ms, by turns; %d failed, %d waited", take/increment, take, increment, failed, f.Turns.Waited)
}

// soldExactly reports whether the responses are consistent with every unit being sold exactly once. A purchase without
// a response may count either way. The argument left is the number of units remaining at the end.
func (r *result) soldExactly(left int64) bool {
	return audit.CheckSoldOut(r.Strategy, int64(r.Units), audit.Units{audit.Durable: int64(r.All.Sold), audit.Unknown: int64(r.All.NoResponse)}, left) == nil
}

func (r *result) totalWaited() uint64 {
	return r.Waited[beforePartition] + r.Waited[duringPartition] + r.Waited[afterPartition]
}

func phaseNames() [numPhases]string { return [...]string{"before the cut", "during it", "after it"} }

func (f *findings) salesTable() report.Table {
	t := report.Table{
		Caption: "The sales, by when and where buyers got their responses. Times are of the sales, in ms from when each buyer was due.",
		Header:  []string{"way", "part", "buyers", "sold", "refused although units were left", "no response", "p50", "p99", "longest"},
	}
	for _, r := range []*result{f.Stock, f.Counter, f.Handles, f.NoPartition} {
		add := func(part string, s tally) {
			t.Add(r.Strategy, part, s.Buyers, s.Sold, s.RefusedDespiteStock, s.NoResponse, fmt.Sprintf("%.1f", s.Latency.Median), fmt.Sprintf("%.1f", s.Latency.P99), fmt.Sprintf("%.1f", s.Latency.Max))
		}
		add(fmt.Sprintf("all %d units", r.Units), r.All)
		for phase, name := range phaseNames() {
			if r != f.NoPartition {
				add(name, r.Phases[phase])
			}
		}
		for _, name := range regions() {
			add("in "+name, r.Regions[name])
		}
	}
	return t
}

func (f *findings) waitsTable() report.Table {
	t := report.Table{
		Caption: "Takes that waited for units from another region, by pangea_stock_wait_seconds. Those that were refused in the end are among them.",
		Header:  []string{"part", "sold", "waited"},
	}
	for phase, name := range phaseNames() {
		t.Add(name, f.Stock.Phases[phase].Sold, f.Stock.Waited[phase])
	}
	t.Add("the sale without a cut", f.NoPartition.All.Sold, f.NoPartition.totalWaited())
	return t
}

func (t *latencyComparison) table() report.Table {
	table := report.Table{
		Caption: fmt.Sprintf("Writes to one key at the rate of the sale, in %d turns of %v each. Times are in ms: the median of the turns, and their range.", len(t.Takes), turnDuration),
		Header:  []string{"write", "acknowledged", "not", "p50", "p99"},
	}
	for i, of := range [][]tally{t.Takes, t.Increments} {
		yes, no := acknowledged(of)
		table.Add([]string{"take", "increment"}[i], yes, no, p50(of).FormatRange("%.1f"), p99(of).FormatRange("%.1f"))
	}
	return table
}
