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
	// minBlockedShare is the share of a tick for which a log is blocked if another log's link limits its rate.
	minBlockedShare = 0.5
)

// logMeter measures what limits the rate at which a peer's log is merged.
//
// The log is busy while it has stored entries that are ready to be applied, or a full delivery that is being prefetched
// or waits for the writer. It is blocked while its next entry is stored, but depends on an unapplied entry of another
// log. Behind a slow link of its own, it is mostly neither.
type logMeter struct {
	isBusy, isBlocked     bool          // at the last step of the writer
	lastActiveAt          time.Time     // the last step that began or ended a busy or blocked period
	busyTime, blockedTime time.Duration // since the last tick
	lastBusyAt            time.Time     // the last tick at which busyTime had reached minBusyShare
	trend                 *schedule.Trend
}

// measureMergeWaits adds the time since the last step to the meter of each log.
func (w *Writer) measureMergeWaits(now time.Time) {
	for log, q := range w.unappliedQueues {
		p := w.session.Positions()[log]
		q.meter.recordStep(now, p.Stored > p.Applied, !q.blockedSince.IsZero())
	}
	for _, d := range w.pendingDeliveries {
		if d.isFull && w.mayStore(d) {
			w.unappliedQueueOf(d.entries[0].Origin).meter.recordFullDelivery(now, d.receivedAt)
		}
	}
}

// recordStep counts the time since the last step for the state that the log was in, and notes its new state.
func (m *logMeter) recordStep(now time.Time, hasUnappliedEntries, isBlocked bool) {
	if m.isBusy {
		m.busyTime += now.Sub(m.lastActiveAt)
	} else if m.isBlocked {
		m.blockedTime += now.Sub(m.lastActiveAt)
	}
	if m.isBusy || m.isBlocked || hasUnappliedEntries {
		m.lastActiveAt = now
	}
	m.isBusy, m.isBlocked = hasUnappliedEntries && !isBlocked, isBlocked
}

// recordFullDelivery counts the wait of a delivery as busy time, except for the part that recordStep has counted.
func (m *logMeter) recordFullDelivery(now, receivedAt time.Time) {
	m.busyTime += max(0, min(now.Sub(receivedAt), now.Sub(m.lastActiveAt)))
	m.isBusy, m.lastActiveAt = true, now
}

// logsAwaitingDeps returns the logs that have spent most of a tick waiting for entries of another log to arrive. It must
// precede mergeBacklog.
func logsAwaitingDeps(tick time.Duration, queues map[crdt.Origin]*unappliedQueue) (logs []crdt.Origin) {
	for log, q := range queues {
		waited := q.meter.blockedTime
		if awaited := queues[q.lastAwaitedLog]; awaited != nil {
			if awaited.isImporting() {
				continue // Of two imports over slow links, one always waits for the other, but both must pause.
			}
			waited -= awaited.meter.busyTime // The entries of a busy log have arrived.
		}
		if float64(waited) > minBlockedShare*float64(tick) {
			logs = append(logs, log)
		}
	}
	return logs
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
	m.busyTime, m.blockedTime = 0, 0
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
