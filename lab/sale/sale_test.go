package sale

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/lab/trend"
)

func TestSummarize_CountsRefusalsWhileUnitsAreLeft(t *testing.T) {
	visits := []purchase{
		{region: highDemandRegion, outcome: refused},
		{region: partitionedRegion, outcome: sold},
		{region: highDemandRegion, outcome: soldOut},
		{region: highDemandRegion, outcome: sold, scheduledAt: time.Second, finishedAt: 1004 * time.Millisecond},
		{region: highDemandRegion, outcome: noResponse},
		{region: highDemandRegion, outcome: soldOut},
	}
	got := summarize(visits, 3, func(v purchase) bool { return v.region == highDemandRegion })
	if want := (purchaseStats{Buyers: 5, Sold: 1, RefusedDespiteStock: 2, NoResponse: 1, Latency: trend.Summarise([]float64{4})}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestRecord_BreaksEachClaim(t *testing.T) {
	for claim, spoil := range map[string]func(*experimentResults){
		"":                  func(*experimentResults) {},
		"and no more":       func(f *experimentResults) { f.SaleUsingStock.Total.Sold++ },
		"all its units":     func(f *experimentResults) { f.SaleUsingStock.Total.Sold-- },
		"a stock sells":     func(f *experimentResults) { f.UnitsLeft = 1 },
		"a counter":         func(f *experimentResults) { f.SaleUsingCounter.Total.Sold-- },
		"a handle":          func(f *experimentResults) { f.SaleUsingUniqueNames.Total.Latency.Median = 2 },
		"without a cut":     func(f *experimentResults) { f.SaleWithoutPartition.CrossRegionWaits[afterPartition]++ },
		"outside the cut":   func(f *experimentResults) { f.SaleUsingStock.CrossRegionWaits[afterPartition]++ },
		"the p99 of a take": func(f *experimentResults) { f.Latencies.StockPurchases[0].Latency.P99 = 13 },
		"is acknowledged":   func(f *experimentResults) { f.Latencies.StockPurchases[0].Buyers++ },
	} {
		f := &experimentResults{
			Latencies: latencyComparison{StockPurchases: []purchaseStats{{Latency: trend.Summary{P99: 11}}}, CounterIncrements: []purchaseStats{{Latency: trend.Summary{P99: 10}}}},
			SaleUsingStock: &saleResult{
				Units: 1000, Total: purchaseStats{Sold: 1000, Latency: trend.Summary{Median: 2}},
				Phases: [numPhases]purchaseStats{{Sold: 300}, {Sold: 500}, {Sold: 200}}, CrossRegionWaits: [numPhases]uint64{1, 400, 4},
			},
			SaleWithoutPartition: &saleResult{Units: 1000, Total: purchaseStats{Sold: 1000}, CrossRegionWaits: [numPhases]uint64{4, 0, 6}},
			SaleUsingCounter:     &saleResult{Units: 1000, Total: purchaseStats{Sold: 1001}},
			SaleUsingUniqueNames: &saleResult{Total: purchaseStats{Latency: trend.Summary{Median: 200}}},
		}
		spoil(f)
		var broken []string
		for _, c := range f.buildRecord(salePlan{1000, 10, time.Minute}).FailedAssertions() {
			broken = append(broken, c.Text)
		}
		if len(broken) != min(len(claim), 1) || slices.ContainsFunc(broken, func(text string) bool { return !strings.Contains(text, claim) }) {
			t.Errorf("broken are %q, want only %q", broken, claim)
		}
	}
}
