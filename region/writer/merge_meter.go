package writer

import (
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
)

const (
	// toleratedMergeLag is the age of a log's backlog from which its growth counts. It exceeds the lag at which a peer
	// slows its own batches.
	toleratedMergeLag = 3 * time.Second
	// logOutageAfter is the time without an applied entry after which a log's trend is forgotten. It spans several ticks,
	// because a saturated region may apply a log only every few seconds.
	logOutageAfter = 5 * time.Second
	// minBusyShare is the share of a tick for which large merges must be busy if this region is what delays them. Beside
	// batches that do not pause, they are busy for at least half of the time.
	minBusyShare = 0.25
)

// mergeMeter measures the backlog of merges and its growth. Only addBusyTime is safe for concurrent use.
type mergeMeter struct {
	trends     map[crdt.Origin]schedule.Trend
	busyTime   atomic.Int64 // the nanoseconds passed to addBusyTime since the last tick
	lastBusyAt time.Time    // the last tick at which busyTime had reached minBusyShare
}

// addBusyTime records that a large merge was being prefetched, waiting for the writer or being committed, from start
// until now.
func (m *mergeMeter) addBusyTime(start time.Time) { m.busyTime.Add(int64(time.Since(start))) }

// backlog returns the writes of peers that are not applied here. Growth counts only while more of the writer's time could
// stop it: the log is being applied, and merges are busy instead of waiting for a slow link. It must be called once for
// each tick.
func (m *mergeMeter) backlog(lastTick, now time.Time, lags map[crdt.Origin]region.Lag, queues map[crdt.Origin]*unappliedQueue) (sum schedule.Backlog) {
	if float64(m.busyTime.Swap(0)) >= minBusyShare*float64(now.Sub(lastTick)) {
		m.lastBusyAt = now
	}
	trends := map[crdt.Origin]schedule.Trend{}
	for log, lag := range lags {
		backlog := schedule.Backlog{Size: int(lag.Writes)}
		trend, hasTrend := m.trends[log]
		since := lastTick // A trend that began during an outage would count the whole backlog as growth.
		if hasTrend {
			since = lastTick.Add(-logOutageAfter)
		}
		if q := queues[log]; lag.Age > toleratedMergeLag && q != nil && q.lastAppliedAt.After(since) && m.lastBusyAt.After(since) {
			backlog = trend.Observe(backlog.Size)
			trends[log] = trend
		}
		sum = sum.Plus(backlog)
	}
	m.trends = trends
	return sum
}
