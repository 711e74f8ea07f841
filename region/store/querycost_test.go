package store

import (
	"testing"
	"time"
)

func TestQueryCost_AsksForLargerQueriesWhileOverheadDominates(t *testing.T) {
	var c queryCost
	if n := c.keysPerWorker(); n != 1 {
		t.Errorf("without samples, %d keys start a worker, want 1", n)
	}
	const µs = time.Microsecond
	for _, phase := range []struct {
		name             string
		keys             int
		overhead, perKey time.Duration
		want             int
	}{
		{"a slow disk and idle processors", 1, 200 * µs, 1500 * µs, 1},
		{"a fast disk and busy processors", 8, 10_100 * µs, 250 * µs, 40},
		{"a stalled machine", 8, time.Second, 250 * µs, maxKeysPerWorker},
		{"a slow disk and busy processors", 4, 5000 * µs, 2000 * µs, 2},
		{"a server whose clock was set back", 1, time.Hour + 200*µs, -time.Hour, maxKeysPerWorker},
		{"a server whose clock was set forward", 1, 200*µs - time.Hour, time.Hour, 1},
	} {
		inServer := time.Duration(phase.keys) * phase.perKey
		for range 10 * queryCostSamples {
			c.observe(phase.keys, phase.overhead+inServer, inServer)
		}
		if n := c.keysPerWorker(); n != phase.want {
			t.Errorf("with %s, %d keys start a worker, want %d", phase.name, n, phase.want)
		}
	}
}

func TestQueryCost_IgnoresOneStall(t *testing.T) {
	var c queryCost
	for range 10 * queryCostSamples {
		c.observe(1, 1700*time.Microsecond, 1500*time.Microsecond)
	}
	c.observe(1, time.Second, 1500*time.Microsecond)
	if n := c.keysPerWorker(); n != 1 {
		t.Errorf("after one stall, %d keys start a worker, want 1", n)
	}
}
