package writer

import (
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
	// minBusyShare is the share of a tick for which a log is busy if this region, and not the link, limits its rate.
	minBusyShare = 0.25
)

// logMeter measures whether this region merges a peer's log too slowly. The log is busy while it has stored entries
// that are ready to be applied, or a full delivery that is being prefetched or waits for the writer. Behind a slow link,
// it is mostly idle.
type logMeter struct {
	isBusy     bool          // at the last step of the writer
	countedTo  time.Time     // the end of the time that has been added to busyTime, or that must not be
	busyTime   time.Duration // since the last tick
	lastBusyAt time.Time     // the last tick at which busyTime had reached minBusyShare
	trend      *schedule.Trend
}

// measureMergeWaits adds the time since the last step to the meter of each log that was busy.
func (w *Writer) measureMergeWaits(now time.Time) {
	for log, q := range w.unappliedQueues {
		if q.meter.isBusy {
			q.meter.addBusyTime(q.meter.countedTo, now)
		}
		p := w.session.Positions()[log]
		if q.meter.isBusy = p.Stored > p.Applied && q.blockedSince.IsZero(); p.Stored > p.Applied {
			q.meter.countedTo = now // The deliveries of a blocked log wait for another log.
		}
	}
	for _, d := range w.pendingDeliveries {
		if m := &w.unappliedQueueOf(d.entries[0].Origin).meter; d.isFull && w.mayStore(d) {
			m.addBusyTime(d.receivedAt, now)
			m.isBusy = true
		}
	}
}

// addBusyTime counts the part of the given period that is not counted yet.
func (m *logMeter) addBusyTime(from, to time.Time) {
	m.busyTime += max(0, min(to.Sub(from), to.Sub(m.countedTo)))
	m.countedTo = to
}

// mergeBacklog returns the writes of peers that are not applied here. It must be called once for each tick.
func mergeBacklog(lastTick, now time.Time, lags map[crdt.Origin]region.Lag, queues map[crdt.Origin]*unappliedQueue) (sum schedule.Backlog) {
	for log, q := range queues {
		sum.Growth += q.meter.growth(lastTick, now, lags[log], q.lastAppliedAt)
	}
	for _, lag := range lags {
		sum.Size += int(lag.Writes)
	}
	return sum
}

// growth ends a tick, and returns by how much the log's backlog has grown. It is 0 unless more of the writer's time could
// stop that: the log must be making progress, and be busy.
func (m *logMeter) growth(lastTick, now time.Time, lag region.Lag, lastAppliedAt time.Time) int {
	if float64(m.busyTime) >= minBusyShare*float64(now.Sub(lastTick)) {
		m.lastBusyAt = now
	}
	m.busyTime = 0
	since := lastTick // A trend that began during an outage would count the whole backlog as growth.
	if m.trend != nil {
		since = lastTick.Add(-logOutageAfter)
	}
	if lag.Age <= toleratedMergeLag || !lastAppliedAt.After(since) || !m.lastBusyAt.After(since) {
		m.trend = nil
		return 0
	}
	if m.trend == nil {
		m.trend = new(schedule.Trend)
	}
	return m.trend.Observe(int(lag.Writes)).Growth
}
