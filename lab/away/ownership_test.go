package away

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/tests/kit/reporttest"
)

// owners are a round of each fault after which everything is as it should be.
func owners() *OwnershipResult {
	f := &OwnershipResult{HistoryCheck: flawless()}
	for _, fault := range faultNames() {
		f.Rounds = append(f.Rounds, OwnershipRound{Outage: Outage{Fault: fault}, LongestResponseGap: 2 * time.Second, MaxLatency: 900 * time.Millisecond})
	}
	return f
}

func TestOwnership_Claims(t *testing.T) {
	reporttest.WantFailedClaims(t, buildOwnershipReport(owners()))
	const linearizable = "the history of every handle is linearizable, and none has two claimants"
	for _, test := range []struct {
		want  string
		spoil func(*OwnershipResult)
	}{
		{"handles of a lost region fail over within 3 s (median)", func(f *OwnershipResult) {
			for i := range f.Rounds {
				f.Rounds[i].LongestResponseGap = 4 * time.Second
			}
		}},
		{"they fail over within 10 s in every round", func(f *OwnershipResult) { f.Rounds[0].LongestResponseGap = 11 * time.Second }},
		{"when a region is stopped, no client waits for more than 1 s", func(f *OwnershipResult) { f.Rounds[5].MaxLatency = 2 * time.Second }},
		{linearizable, func(f *OwnershipResult) { f.HistoryCheck.Properties[3].NumViolations = 1 }},
		{linearizable, func(f *OwnershipResult) { f.HistoryCheck.Properties[3].InconclusiveChecks = []string{"one"} }},
		{linearizable, func(f *OwnershipResult) { f.HistoryCheck.Properties[3].NumChecked = 0 }},
		{"all regions converge", func(f *OwnershipResult) { f.HistoryCheck.StateDifference = "they differ" }},
	} {
		f := owners()
		test.spoil(f)
		reporttest.WantFailedClaims(t, buildOwnershipReport(f), test.want)
	}
}

// What was not measured holds no claim.
func TestOwnership_OfNothingHoldsNothing(t *testing.T) {
	reporttest.WantAllClaimsFailed(t, buildOwnershipReport(&OwnershipResult{HistoryCheck: &experiment.HistoryCheckResult{StateDifference: "?"}}))
}

func TestOwnerOutage_EveryRegionGetsEveryFault(t *testing.T) {
	for _, regions := range [][]string{{"us", "eu"}, {"us", "eu", "ap"}} {
		pairs, want := map[[2]string]bool{}, len(regions)*len(faultNames())
		for round := range want {
			o := ownerOutage(round, regions)
			pairs[[2]string{o.Region, o.Fault}] = true
		}
		if len(pairs) != want {
			t.Errorf("%d rounds had only the outages %v", want, pairs)
		}
	}
}
