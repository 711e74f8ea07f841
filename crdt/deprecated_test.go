package crdt

import (
	"testing"
	"time"
)

func TestDeprecated_TheClockOfTheFirstReleaseWorks(t *testing.T) {
	physical := time.Unix(100, 0)
	s := StampAt(physical)
	if s.Tick(physical) != s+1 || Stamp(0).Tick(physical) != s {
		t.Error("Tick does not follow the previous stamp and the physical clock")
	}
	if r := (Register{Meta: Meta{Stamp: s}}); r.NextStamp(0) != s+1 || r.NextStamp(s+5) != s+5 {
		t.Error("NextStamp does not follow the register and the clock")
	}
	for remote, want := range map[Stamp]Stamp{s + 1: s + 1, 2 * s: s} {
		if got, ahead := s.Witness(remote, physical, time.Second); got != want || ahead != (want != remote) {
			t.Errorf("Witness(%d) = %d, %t; want %d", remote, got, ahead, want)
		}
	}
}
