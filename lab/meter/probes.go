package meter

import (
	"sync"
	"time"

	"github.com/pangea-db/pangea/lab/trend"
)

// linkID identifies the one-way link that carries the log of origin to region.
type linkID struct{ origin, region string }

// probeResult is the latency of one probe, or records that the probe timed out.
type probeResult struct {
	at       time.Time // start time of the probe
	elapsed  time.Duration
	timedOut bool
}

// probeResults collects the results of one kind of probe for each link. It is safe for concurrent use.
type probeResults struct {
	mu     sync.Mutex
	byLink map[linkID][]probeResult
}

func (t *probeResults) add(w linkID, one probeResult) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.byLink == nil {
		t.byLink = map[linkID][]probeResult{}
	}
	t.byLink[w] = append(t.byLink[w], one)
}

// distribution summarises the probes on link w that started between from and to.
func (t *probeResults) distribution(w linkID, from, to time.Time) (s Distribution) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var took []float64
	for _, one := range t.byLink[w] {
		switch {
		case one.at.Before(from) || one.at.After(to):
		case one.timedOut:
			s.TimedOut++
		default:
			took = append(took, float64(one.elapsed))
		}
	}
	sum := trend.Summarise(took)
	s.Count, s.P50, s.P99 = uint64(sum.Count), time.Duration(sum.Median), time.Duration(sum.P99)
	return s
}
