package writer

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/region/schedule"
)

func TestQueues_OnlyLastingDelaysInALongQueueLowerTheLimit(t *testing.T) {
	const ms, maxAdmitted = time.Millisecond, 4096
	lasting := []time.Duration{0, 500 * ms, 1000 * ms}
	for name, c := range map[string]struct {
		lateAt   []time.Duration
		admitted int
		waited   time.Duration
		want     int
	}{
		"one burst":                        {[]time.Duration{0, 100 * ms, 900 * ms}, 3000, 300 * ms, maxAdmitted},
		"two bursts":                       {[]time.Duration{0, 500 * ms, 2000 * ms, 2500 * ms}, 3000, 300 * ms, maxAdmitted},
		"a lasting delay of many requests": {lasting, 3000, 300 * ms, 750},
		"a lasting delay of over 2 s":      {lasting, 500, 2100 * ms, minAdmitted},
		"a failover of 1,024 clients":      {lasting, 1024, 1500 * ms, maxAdmitted},
	} {
		q := queues{maxAdmitted: maxAdmitted, limit: maxAdmitted}
		q.commits[schedule.Requests], q.admitted[schedule.Requests] = lateAfterCommits+1, c.admitted
		for _, at := range c.lateAt {
			now := time.Unix(1e9, 0).Add(at)
			q.adaptLimit(&request{admittedAt: now.Add(-c.waited)}, now)
		}
		if q.limit != c.want {
			t.Errorf("after %s, %d requests are admitted, want %d", name, q.limit, c.want)
		}
	}
}
