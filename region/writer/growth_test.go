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
		sinceApplied []time.Duration // before the previous tick; negative if an entry was applied since then
		age          time.Duration
		want         int
	}{
		"steady progress":    {[]time.Duration{-1, -1, -1, -1}, time.Minute, 2000},
		"a saturated region": {[]time.Duration{-1, time.Second, 3 * time.Second, -1}, time.Minute, 2000},
		"a long outage":      {[]time.Duration{-1, time.Second, logOutageAfter, -1}, time.Minute, 0},
		"a short outage":     {[]time.Duration{time.Second, 2 * time.Second, 3 * time.Second, -1}, time.Minute, 0},
		"a short lag":        {[]time.Duration{-1, -1, -1, -1}, toleratedMergeLag, 0},
	} {
		m := loadMeter{since: time.Unix(1e9, 0)}
		growth := 0
		for tick, since := range c.sinceApplied {
			lags := map[crdt.Origin]region.Lag{log: {Writes: uint64(10_000 + 1000*tick), Age: c.age}}
			growth = m.mergeBacklog(lags, map[crdt.Origin]*unappliedQueue{log: {lastAppliedAt: m.since.Add(-since)}}).Growth
		}
		if growth != c.want {
			t.Errorf("with %s, the growth is %d, want %d", name, growth, c.want)
		}
	}
}
