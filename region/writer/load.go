package writer

import (
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/schedule"
)

// loadMeter measures how the writer spends its time between two ticks.
type loadMeter struct {
	since  time.Time
	kinds  [schedule.NumKinds]kindLoad
	status atomic.Pointer[[]region.WorkStatus]

	logsAwaitingDeps []crdt.Origin // during the previous tick
}

type kindLoad struct {
	busy, queued time.Duration
	begun        int
}

// Status returns the load of each kind of work in the last second. It does not wait for the writer.
func (w *Writer) Status() []region.WorkStatus {
	if status := w.load.status.Load(); status != nil {
		return *status
	}
	return nil
}

// recordTransaction passes t, which ends now, to the scheduler and the metrics. It returns the time of t beyond the
// fixed cost of a commit.
func (w *Writer) recordTransaction(t schedule.Transaction) time.Duration {
	t.End = time.Now()
	w.load.kinds[t.Kind].busy += t.End.Sub(t.Start)
	w.metrics.work[t.Kind].busySeconds.Add(t.End.Sub(t.Start).Seconds())
	return w.scheduler.Record(t)
}

// recordQueueTime records how long a request or delivery has waited for its first transaction.
func (w *Writer) recordQueueTime(kind schedule.Kind, waited time.Duration) {
	w.load.kinds[kind].queued += waited
	w.load.kinds[kind].begun++
	w.metrics.work[kind].queueSeconds.Observe(waited.Seconds())
}

// measureLoad updates the scheduler's backlogs, the logs that await dependencies, and the result of Status.
func (w *Writer) measureLoad(now time.Time) {
	w.load.logsAwaitingDeps = logsAwaitingDeps(now.Sub(w.load.since), w.unappliedQueues)
	var status []region.WorkStatus
	for kind := range schedule.NumKinds {
		backlog, load := w.backlog(kind, now), w.load.kinds[kind]
		w.scheduler.Backlogs[kind] = backlog
		w.metrics.work[kind].backlog.Set(float64(backlog.Size))
		status = append(status, region.WorkStatus{
			Kind: kind.String(), Share: min(1, float64(load.busy)/float64(max(1, now.Sub(w.load.since)))),
			QueueSeconds: load.queued.Seconds() / float64(max(1, load.begun)), Backlog: backlog.Size,
		})
	}
	w.load.since, w.load.kinds = now, [schedule.NumKinds]kindLoad{}
	w.load.status.Store(&status)
}

func (w *Writer) backlog(kind schedule.Kind, now time.Time) schedule.Backlog {
	switch kind {
	case schedule.Requests, schedule.Batches:
		return schedule.Backlog{Size: w.queues.waitingWrites(kind)}
	case schedule.Merges:
		return mergeBacklog(w.load.since, now, w.tracker.View().Lag(), w.unappliedQueues)
	}
	return w.cfg.BackgroundBacklog(kind)
}
