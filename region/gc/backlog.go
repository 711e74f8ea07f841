package gc

import (
	"cmp"
	"context"
	"time"

	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/store"
)

const (
	// longRound is the time after which a job's round is assumed to have more garbage ahead than its steps have seen.
	longRound = time.Second
	// estimateCostShare is the ratio of the time between two estimates to the time of one.
	estimateCostShare = 50
	// A job is overloaded for overloadDuration after its backlog has risen to a growth of overloadGrowth.
	overloadGrowth, overloadDuration = 5000, time.Minute
	// maxBurst is the most garbage that clients are assumed to produce between a catch-up and the next estimate.
	maxBurst = 50_000
)

// backlogMeter estimates the whole backlog of one job, of which a step sees only a page.
type backlogMeter struct {
	roundStart, nextEstimateAt time.Time
	overloadedUntil            time.Time
	changedRows                int // in this round
	size                       int
	collectable                schedule.Backlog
	trend                      schedule.Trend
}

// update completes p, the result of a step that began at stepStart. It reports whether the job is behind, so that its
// next round should not wait.
func (m *backlogMeter) update(ctx context.Context, job Job, stepStart time.Time, p *Progress) (isBehind bool) {
	m.roundStart, m.changedRows = cmp.Or(m.roundStart, stepStart), m.changedRows+p.changedRows
	isLong := m.changedRows > 0 && time.Since(m.roundStart) > longRound
	isBlocked := p.WaitsFor != "" && p.Backlog >= schedule.MinRows
	if job.Estimate != nil && (isLong || isBlocked) && time.Now().After(m.nextEstimateAt) {
		m.estimate(ctx, job)
	}
	if !p.HasMoreSteps {
		if !isLong || m.changedRows < m.collectable.Size/4 { // What a whole round has left cannot be collected.
			m.collectable, m.trend = schedule.Backlog{}, schedule.Trend{}
		}
		if !isLong && !isBlocked {
			m.size = 0
		}
		m.roundStart, m.changedRows = time.Time{}, 0
	}
	if p.HasMoreSteps || isBlocked {
		p.Backlog = max(p.Backlog, m.size)
	}
	if p.collectable = m.collectable; p.HasMoreSteps && p.WaitsFor == "" && m.collectable.Size == 0 {
		p.collectable.Size = p.Backlog
	}
	return m.collectable.Size > 0
}

// estimate keeps the previous figures if it fails.
func (m *backlogMeter) estimate(ctx context.Context, job Job) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	begun := time.Now()
	if all, collectable, err := job.Estimate(ctx); err == nil {
		m.size = all
		m.observe(collectable)
	}
	m.nextEstimateAt = time.Now().Add(min(max(longRound, estimateCostShare*time.Since(begun)), lowPriorityJobInterval))
}

// observe records an estimate of the collectable backlog. The first one after a catch-up is normally no growth, because
// many records may expire at once. An overloaded job, however, has caught up only because clients were slowed down. Their
// next burst must count as growth, or the writer would keep the backlog at that size.
func (m *backlogMeter) observe(size int) {
	previous := m.collectable.Size
	if previous == 0 && size <= maxBurst && time.Now().Before(m.overloadedUntil) {
		m.trend.Observe(0)
	}
	m.collectable = m.trend.Observe(size)
	if previous > 0 && size > previous && m.collectable.Growth >= overloadGrowth {
		m.overloadedUntil = time.Now().Add(overloadDuration)
	}
}

// estimator returns a Job.Estimate for garbage that can be collected once every region has applied it.
func (c *Collector) estimator(kind store.GarbageKind) func(context.Context) (all, collectable int, err error) {
	return func(ctx context.Context) (all, collectable int, err error) {
		view := c.Tracker.View()
		return c.Store.EstimateGarbage(ctx, store.GarbageQuery{Kind: kind, Cutoff: view.SlowestClockTime(), Stable: view.StableVector()})
	}
}

// Backlog returns the work of the kind schedule.Garbage or schedule.IndexBuilds that could be done now. It does not query
// the database.
func (c *Collector) Backlog(kind schedule.Kind) (sum schedule.Backlog) {
	c.scheduler.mu.Lock()
	defer c.scheduler.mu.Unlock()
	for name, p := range c.scheduler.lastProgress {
		if (name == schedule.IndexBuilds.String()) == (kind == schedule.IndexBuilds) {
			sum = sum.Plus(p.collectable)
		}
	}
	return sum
}
