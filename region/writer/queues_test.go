package writer

import (
	"errors"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
)

func TestQueues_OnlyLastingDelaysInALongQueueLowerTheLimit(t *testing.T) {
	const ms, maxAdmitted = time.Millisecond, 4096
	lasting := []time.Duration{0, 500 * ms, 1000 * ms}
	for name, c := range map[string]struct {
		lateAt      []time.Duration
		admitted    int
		waited      time.Duration
		limit, want int
	}{
		"one burst":                        {[]time.Duration{0, 100 * ms, 900 * ms}, 3000, 300 * ms, maxAdmitted, maxAdmitted},
		"two bursts":                       {[]time.Duration{0, 500 * ms, 2000 * ms, 2500 * ms}, 3000, 300 * ms, maxAdmitted, maxAdmitted},
		"a lasting delay of many requests": {lasting, 3000, 300 * ms, maxAdmitted, 750},
		"a lasting delay of over 2 s":      {lasting, 500, 2100 * ms, maxAdmitted, minAdmitted},
		"an overload that has begun":       {lasting, 1024, 1500 * ms, 1024, minAdmitted},
		"a failover of 1,024 clients":      {lasting, 1024, 1500 * ms, maxAdmitted, maxAdmitted},
	} {
		q := queues{maxAdmitted: maxAdmitted, limit: c.limit}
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

func TestQueues_AnOverloadEndsSomeTimeAfterTheLastRefusal(t *testing.T) {
	q, start := queues{maxAdmitted: 4096, limit: 4096}, time.Unix(1e9, 0)
	q.commits[schedule.Requests], q.admitted[schedule.Requests] = lateAfterCommits+1, 500
	for _, now := range []time.Time{start.Add(-overloadAfter), start} {
		q.adaptLimit(&request{admittedAt: now.Add(-maxQueueTime)}, now)
	}
	for _, step := range []struct {
		at   time.Duration
		want error
	}{{4 * time.Second, region.ErrOverloaded}, {8 * time.Second, region.ErrOverloaded}, {14 * time.Second, nil}} {
		if err := q.admit(&request{kind: schedule.Requests}, start.Add(step.at)); !errors.Is(err, step.want) {
			t.Errorf("after %v, a request got %v, want %v", step.at, err, step.want)
		}
	}
}
