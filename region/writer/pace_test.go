package writer

import (
	"testing"
	"time"
)

// A run that is full waits for local writes only, and then for half as long as it took.
func TestNextRun_SharesTheWriterInACatchUp(t *testing.T) {
	const pace = 20 * time.Millisecond
	for _, test := range []struct {
		name         string
		took         time.Duration
		events       int
		full, wanted bool
		want         time.Duration // after the start
	}{
		{"small", time.Millisecond, 10, false, false, pace},
		{"small, with local writes", time.Millisecond, 10, false, true, pace},
		{"long", 15 * time.Millisecond, 1000, false, false, 45 * time.Millisecond},
		{"small, on a slow disk", 100 * time.Millisecond, 10, false, false, 102 * time.Millisecond},
		{"full", 15 * time.Millisecond, 2000, true, false, 15 * time.Millisecond},
		{"full, with local writes", 16 * time.Millisecond, 2000, true, true, 24 * time.Millisecond},
		{"full and quick, with local writes", 4 * time.Millisecond, 2000, true, true, 6 * time.Millisecond},
	} {
		start := time.Unix(0, 0)
		if got := nextMergeAt(start, start.Add(test.took), pace, test.events, test.full, test.wanted).Sub(start); got != test.want {
			t.Errorf("%s: the next run after %s, want %s", test.name, got, test.want)
		}
	}
}

// A slow disk delays the writes that wait for it, and not the next ones too. On a busy machine groups become larger.
func TestNext_PausesForWhatTheProcessorDid(t *testing.T) {
	const pace = 2 * time.Millisecond
	for _, test := range []struct {
		took   time.Duration
		writes int
		want   time.Duration
	}{
		{time.Millisecond, 1, pace},
		{16 * time.Millisecond, 200, 32 * time.Millisecond},
		{100 * time.Millisecond, 1, 100*time.Millisecond + maxCPUPerEvent},
		{100 * time.Millisecond, 10, 101 * time.Millisecond},
	} {
		start := time.Unix(0, 0)
		var p groupPacer
		p.expect(1)
		p.schedule(start, start.Add(test.took), 0, test.writes)
		if got := p.nextCommitAt().Sub(start); got != test.want {
			t.Errorf("after %d writes that took %s the next group begins %s after the start of the last one, want %s", test.writes, test.took, got, test.want)
		}
	}
}

func TestGroupPacer_EndsThePauseWhenTheClientsAreBack(t *testing.T) {
	start, took := time.Unix(0, 0), 300*time.Microsecond
	for _, clients := range []int{1, 4} {
		p := groupPacer{allArrived: make(chan struct{}, 1)}
		p.expect(clients)
		p.schedule(start, start.Add(took), 0, clients)
		for back := range clients {
			if got := p.nextCommitAt().Sub(start); got != groupWindow || len(p.allArrived) > 0 {
				t.Errorf("with %d of %d clients back, the next commit starts after %s", back, clients, got)
			}
			p.countArrival()
		}
		if got := p.nextCommitAt().Sub(start); got != took || len(p.allArrived) == 0 {
			t.Errorf("with all %d clients back, the next commit starts after %s", clients, got)
		}
	}
}
