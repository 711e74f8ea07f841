package measure

import "testing"

func TestTally_Interval(t *testing.T) {
	tally := NewTally()
	tally.AddAcknowledged("a", 10)
	tally.AddAcknowledged("a", -3)
	tally.AddUnknown("a", 4)
	tally.AddUnknown("a", -2)
	if low, high := tally.Counters["a"].Interval(); low != 5 || high != 11 {
		t.Errorf("got [%d, %d], want [5, 11]", low, high)
	}
	if tally.Acknowledged != 2 || tally.UnknownOutcome != 2 {
		t.Errorf("got %d acknowledged, %d with unknown outcome, want 2 and 2", tally.Acknowledged, tally.UnknownOutcome)
	}
}

func TestTally_MergeAddsUp(t *testing.T) {
	one, two := NewTally(), NewTally()
	one.AddAcknowledged("a", 1)
	one.AddUnknown("b", 2)
	two.AddAcknowledged("a", 4)
	two.AddUnknown("a", -8)
	one.Merge(two)
	if got, want := one.Counters["a"], (Counter{Incr: 5, UnknownDecrs: 8}); got != want {
		t.Errorf("a: got %+v, want %+v", got, want)
	}
	if got, want := one.Sum(), (Counter{Incr: 5, UnknownIncrs: 2, UnknownDecrs: 8}); got != want {
		t.Errorf("sum: got %+v, want %+v", got, want)
	}
	if one.Acknowledged != 2 || one.UnknownOutcome != 2 {
		t.Errorf("got %d acknowledged, %d with unknown outcome, want 2 and 2", one.Acknowledged, one.UnknownOutcome)
	}
}
