package meter

import (
	"sync"
	"time"

	"github.com/pangea-db/pangea/lab/trend"
)

// linkID identifies the one-way link that carries the log of origin to region.
type way struct{ origin, region string }

// probeResult is the latency of one probe, or records that the probe timed out.
type trip struct {
	at   time.Time // start time of the probe
	took time.Duration
	lost bool
}

// probeResults collects the results of one kind of probe for each link. It is safe for concurrent use.
type trips struct {
	mu  sync.Mutex
	all map[way][]trip
}

func (t *trips) add(w way, one trip) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.all == nil {
		t.all = map[way][]trip{}
	}
	t.all[w] = append(t.all[w], one)
}

// distribution summarises the probes on link w that started between from and to.
func (t *trips) spread(w way, from, to time.Time) (s Spread) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var took []float64
	for _, one := range t.all[w] {
		switch {
		case one.at.Before(from) || one.at.After(to):
		case one.lost:
			s.Lost++
		default:
			took = append(took, float64(one.took))
		}
	}
	sum := trend.Summarise(took)
	s.Count, s.P50, s.P99 = uint64(sum.Count), time.Duration(sum.Median), time.Duration(sum.P99)
	return s
}
