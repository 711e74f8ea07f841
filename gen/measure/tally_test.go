package measure

import "testing"

func TestTally_Interval(t *testing.T) {
	tally := NewCounterTally()
	tally.AddAcknowledged("a", 10)
	tally.AddAcknowledged("a", -3)
	tally.AddUnknownOutcome("a", 4)
	tally.AddUnknownOutcome("a", -2)
	if low, high := tally.Counters["a"].ExpectedRange(); low != 5 || high != 11 {
		t.Errorf("got [%d, %d], want [5, 11]", low, high)
	}
	if tally.AcknowledgedWrites != 2 || tally.UnknownOutcomeWrites != 2 {
		t.Errorf("got %d acknowledged, %d with unknown outcome, want 2 and 2", tally.AcknowledgedWrites, tally.UnknownOutcomeWrites)
	}
}

func TestTally_MergeAddsUp(t *testing.T) {
	one, two := NewCounterTally(), NewCounterTally()
	one.AddAcknowledged("a", 1)
	one.AddUnknownOutcome("b", 2)
	two.AddAcknowledged("a", 4)
	two.AddUnknownOutcome("a", -8)
	one.Merge(two)
	if got, want := one.Counters["a"], (CounterSums{AckedIncrements: 5, UnknownOutcomeDecrements: 8}); got != want {
		t.Errorf("a: got %+v, want %+v", got, want)
	}
	if got, want := one.Sum(), (CounterSums{AckedIncrements: 5, UnknownOutcomeIncrements: 2, UnknownOutcomeDecrements: 8}); got != want {
		t.Errorf("sum: got %+v, want %+v", got, want)
	}
	if one.AcknowledgedWrites != 2 || one.UnknownOutcomeWrites != 2 {
		t.Errorf("got %d acknowledged, %d with unknown outcome, want 2 and 2", one.AcknowledgedWrites, one.UnknownOutcomeWrites)
	}
}
