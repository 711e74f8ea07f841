package meter

import (
	"testing"
	"time"
)

func TestTrips_SpreadIsOfTheWindow(t *testing.T) {
	var all probeResults
	w, begun := linkID{"us", "eu"}, time.Now()
	for i := range 300 {
		all.add(w, probeResult{at: begun.Add(time.Duration(i) * time.Second), elapsed: time.Duration(i%100+1) * time.Millisecond, timedOut: i == 150})
	}
	got := all.distribution(w, begun.Add(100*time.Second), begun.Add(199*time.Second))
	if got.Count != 99 || got.TimedOut != 1 || got.P99 != 100*time.Millisecond || got.P50 != 50*time.Millisecond {
		t.Errorf("got %+v", got)
	}
	if got := all.distribution(linkID{"eu", "us"}, begun, begun.Add(time.Hour)); got != (Distribution{}) {
		t.Errorf("of another way: got %+v", got)
	}
}
