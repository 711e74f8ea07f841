package console

import (
	"testing"
	"time"
)

func TestPace_EstimatesTheAgeOfEntriesInTransit(t *testing.T) {
	for name, c := range map[string]struct {
		interval     time.Duration
		seq, missing uint64
		want         float64
	}{
		"nothing missing":              {time.Second, 199, 0, 0},
		"steady load":                  {time.Second, 199, 4, 0.04},
		"a single write":               {time.Second, 101, 1, 0.5},
		"older than the last snapshot": {time.Second, 100, 7, 1},
		"nobody has watched":           {time.Hour, 199, 4, 0},
	} {
		var p logGrowth
		p.observeHead(time.Unix(0, 0), 100)
		p.observeHead(time.Unix(0, 0).Add(c.interval), c.seq)
		if got := p.estimateBacklogSeconds(c.missing); got != c.want {
			t.Errorf("%s: got %v s, want %v s", name, got, c.want)
		}
	}
}
