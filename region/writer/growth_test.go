package writer

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// A backlog of 10,000 writes grows by 1,000 with each of three ticks.
func TestMergeBacklog_GrowthSurvivesTicksWithoutProgress(t *testing.T) {
	log := crdt.Origin{Region: "eu", Epoch: 1}
	for name, c := range map[string]struct {
		sinceApplied []time.Duration // at each tick
		age          time.Duration
		want         int
	}{
		"steady progress":    {[]time.Duration{0, 0, 0, 0}, time.Minute, 2000},
		"a saturated region": {[]time.Duration{0, time.Second, 3 * time.Second, 0}, time.Minute, 2000},
		"an outage":          {[]time.Duration{0, time.Second, logOutageAfter, 0}, time.Minute, 0},
		"a short lag":        {[]time.Duration{0, 0, 0, 0}, toleratedMergeLag, 0},
	} {
		var m loadMeter
		growth := 0
		for tick, since := range c.sinceApplied {
			lags := map[crdt.Origin]region.Lag{log: {Writes: uint64(10_000 + 1000*tick), Age: c.age}}
			growth = m.mergeBacklog(lags, map[crdt.Origin]*unappliedQueue{log: {lastAppliedAt: time.Now().Add(-since)}}).Growth
		}
		if growth != c.want {
			t.Errorf("with %s, the growth is %d, want %d", name, growth, c.want)
		}
	}
}
