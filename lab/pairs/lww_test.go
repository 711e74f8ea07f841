package pairs

import (
	"testing"

	"github.com/pangea-db/pangea/gen/conflict"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/testkit/reporttest"
)

// sound is what a scene leads to if everything is as it should be.
func sound(s Scenario) Scenario {
	o := Outcome{
		Report:         &conflict.Report{Config: conflict.Config{Class: workload.Profile, CausallyOrdered: s.Causal}, PairCount: 100, AcknowledgedPairs: 100, PairsWithLostWrite: 100, SequentialPairs: 90},
		Ledger:         conflict.OverwriteCounts{LostToConcurrentWrite: 100},
		SelfTestPassed: true,
	}
	switch {
	case s.Causal && s.ClockMode == "hlc":
		o.Ledger = conflict.OverwriteCounts{CausallySuperseded: 100}
	case s.Skew != 0:
		o.OlderWriteWins = 45
	}
	s.Finding = &Finding{Pairs: []Outcome{o}}
	return s
}

func TestLWW_SoundScenesHold(t *testing.T) {
	var all []Scenario
	for _, s := range scenarios() {
		all = append(all, sound(s))
	}
	reporttest.WantBroken(t, lwwRecord(all))
}

func TestLWW_Claims(t *testing.T) {
	atOnce, after, skewed, seen := scenarios()[0], scenarios()[2], scenarios()[5], scenarios()[6]
	const same, recorded = "all regions agree on every pair, and show nothing twice", "the ledgers count each overwritten write once"
	for _, test := range []struct {
		scene Scenario
		want  string
		spoil func(*Outcome)
	}{
		{atOnce, same, func(o *Outcome) { o.FailedVerdicts = make([]conflict.PairVerdict, 1) }},
		{atOnce, same, func(o *Outcome) { o.AcknowledgedPairs = 98 }},
		{atOnce, recorded, func(o *Outcome) { o.PairsWithLostWrite-- }},
		{atOnce, recorded, func(o *Outcome) { o.Ledger.CausallySuperseded++ }},
		{atOnce, "nearly every pair was a conflict, and lost one write", func(o *Outcome) {
			o.Ledger = conflict.OverwriteCounts{CausallySuperseded: 6, LostToConcurrentWrite: 94}
		}},
		{atOnce, "a loss that was planted in each class is found", func(o *Outcome) { o.SelfTestPassed = false }},
		{after, "no older write beats a newer one", func(o *Outcome) { o.OlderWriteWins = 1 }},
		{after, "no older write beats a newer one", func(o *Outcome) { o.SequentialPairs = 0 }},
		{skewed, "some older writes beat newer ones", func(o *Outcome) { o.OlderWriteWins = 0 }},
		{seen, "the causally later write wins", func(o *Outcome) { o.OlderWriteWins = 1 }},
		{seen, "the causally later write wins", func(o *Outcome) { o.Ledger = conflict.OverwriteCounts{CausallySuperseded: 99, LostToClockSkew: 1} }},
	} {
		s := sound(test.scene)
		test.spoil(&s.Pairs[0])
		reporttest.WantBroken(t, lwwRecord([]Scenario{s}), test.scene.Name+": "+test.want)
	}
}

// A write without a response may be gone or not.
func TestLWW_UnknownOutcomesMayBeInTheLedgerOrNot(t *testing.T) {
	s := sound(scenarios()[0])
	s.Pairs[0].UnknownOutcomeWrites, s.Pairs[0].PairsWithLostWrite = 1, 99
	reporttest.WantBroken(t, lwwRecord([]Scenario{s}))
}

// nothing is a finding of what was not measured.
func nothing(classes ...workload.DataClass) *Finding {
	f := &Finding{Difference: "?"}
	for _, class := range classes {
		f.Pairs = append(f.Pairs, Outcome{Report: &conflict.Report{Config: conflict.Config{Class: class}}})
	}
	return f
}

func TestRecords_OfNothingHoldNothing(t *testing.T) {
	for _, s := range scenarios() {
		s.Finding = nothing(workload.Profile)
		reporttest.WantAllBroken(t, lwwRecord([]Scenario{s}))
	}
	reporttest.WantAllBroken(t, crdtRecord(nothing(workload.MergeableClasses()...)))
	for _, relay := range []bool{false, true} {
		reporttest.WantAllBroken(t, partitionRecord([]*PartitionResult{{Relay: relay, Finding: nothing(workload.MergeableClasses()...)}}, silence))
	}
}
