package crdt_test

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/pangea-db/pangea/crdt"
)

// Who replaces a write beats it, whatever the clocks say, and has the physical clock's stamp
// if that alone does it.
func TestStamp_NextBeatsWhatItReplaces(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		replaced := crdt.Stamp(rapid.Int64Range(0, 1<<62).Draw(t, "replaced"))
		physical := millis(rapid.Int64Range(-5, 1<<46).Draw(t, "clock"))
		clock, next := crdt.StampAt(physical), replaced.Next(physical)
		if next <= replaced || next < clock || replaced < clock && next != clock {
			t.Fatalf("stamp %d over %d, with the clock at %d", next, replaced, clock)
		}
	})
}

func TestStamp_FullCounterCarries(t *testing.T) {
	now := millis(1_700_000_000_000)
	full := crdt.StampAt(now) + 1<<16 - 1
	if !full.Time().Equal(now) {
		t.Fatalf("a full counter already reads %v", full.Time())
	}
	if next, want := full.Next(now), crdt.StampAt(now.Add(time.Millisecond)); next != want {
		t.Errorf("got %d, want the next millisecond, %d", next, want)
	}
}

// A key was written while a clock was ahead. Two regions whose clocks are right again, or
// nearly, replace that without knowing of each other, one of them many times: the later write
// wins. The key gets no further ahead by it.
func TestStamp_NextOrdersByTimeOnAKeyThatIsAhead(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for _, lead := range []time.Duration{2 * time.Second, time.Minute, time.Hour, 1000 * time.Hour} {
		shared := crdt.StampAt(now.Add(lead))
		early, late := shared, shared
		for ms := range 500 {
			early = early.Next(now.Add(time.Duration(ms%50) * time.Millisecond)) // steps back ten times
		}
		late = late.Next(now.Add(time.Second))
		if late <= early {
			t.Errorf("%v ahead: the later write has stamp %d, the earlier %d", lead, late, early)
		}
		if gain := late.Time().Sub(shared.Time()); gain > 300*time.Millisecond {
			t.Errorf("%v ahead: the key got another %v ahead", lead, gain)
		}
	}
}

func TestStamp_TimeRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		at := millis(rapid.Int64Range(0, 1<<47-1).Draw(t, "ms"))
		counter := rapid.Int64Range(0, 1<<16-1).Draw(t, "counter")
		if got := (crdt.StampAt(at) + crdt.Stamp(counter)).Time(); !got.Equal(at) {
			t.Fatalf("got %v, want %v", got, at)
		}
	})
}

func TestStamp_NoneIsNegative(t *testing.T) {
	for _, at := range []time.Time{{}, millis(-1), millis(0)} {
		if got := crdt.StampAt(at); got != 0 {
			t.Errorf("the stamp at %v is %d, want 0", at, got)
		}
	}
}

// A decision beats what it replaces, and all of earlier terms, however often those changed the key.
func TestStamp_TermsAreInOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		replaced := crdt.Stamp(rapid.Int64Range(0, 1<<46<<16-1).Draw(t, "by clock"))
		term := rapid.Uint64Range(1, 1<<29).Draw(t, "term")
		first := replaced.NextInTerm(term)
		for range rapid.IntRange(0, 100).Draw(t, "changes") {
			next := first.NextInTerm(term)
			if next <= first || next.After(term) {
				t.Fatalf("%d after %d in term %d", next, first, term)
			}
			first = next
		}
		if later := replaced.NextInTerm(term + 1); later <= first || !later.After(term) || first <= replaced {
			t.Fatalf("%d in term %d, %d in the next one", first, term, later)
		}
	})
}
