package writer

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/region/schedule"
)

func TestQueues_OnlyLastingDelaysLowerTheLimit(t *testing.T) {
	const ms, maxAdmitted = time.Millisecond, 4096
	for name, c := range map[string]struct {
		lateAt []time.Duration
		want   int
	}{
		"one burst":     {[]time.Duration{0, 100 * ms, 900 * ms}, maxAdmitted},
		"two bursts":    {[]time.Duration{0, 500 * ms, 2000 * ms, 2500 * ms}, maxAdmitted},
		"lasting delay": {[]time.Duration{0, 500 * ms, 1000 * ms}, minAdmitted},
	} {
		q := queues{maxAdmitted: maxAdmitted, limit: maxAdmitted}
		q.commits[schedule.Requests] = lateAfterCommits + 1
		for _, at := range c.lateAt {
			now := time.Unix(1e9, 0).Add(at)
			q.adaptLimit(&request{admittedAt: now.Add(-2 * targetQueueTime)}, now)
		}
		if q.limit != c.want {
			t.Errorf("after %s, %d requests are admitted, want %d", name, q.limit, c.want)
		}
	}
}
