package gc

import (
	"context"
	"errors"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/position"
)

const (
	// shortLogRetentionThreshold is the log retention below which logs are trimmed in every round, not only every tenth.
	shortLogRetentionThreshold = 100 * time.Second
	// maxEntriesPerTrim bounds the entries that one statement deletes.
	maxEntriesPerTrim = 1000
)

// logTrimJob deletes log entries once all peers for which they are retained have applied them (I4). It reports the
// first remaining entry of each log to the position tracker.
type logTrimJob struct {
	*Collector
	retention             Retention
	history               appliedVectorHistory
	completedRounds       int
	firstRetained         crdt.Vector          // the first retained entry of each log
	localStateAtLastQuery *position.LocalState // used to skip reloading firstRetained while the region's state is unchanged
}

// step trims the logs and refreshes their first retained entries. It continues after an error, because on a full disk
// the remaining deletions free space.
func (j *logTrimJob) step(ctx context.Context) (Progress, error) {
	view := j.Tracker.View()
	p, trim := unreachablePeerBacklog(view), j.completedRounds%10 == 0 || j.retention.LogAgeOrDefault() < shortLogRetentionThreshold
	var err error
	if trim {
		p.HasMoreSteps, err = j.trim(ctx, view)
	}
	if p.HasMoreSteps {
		p.Backlog += maxEntriesPerTrim
	} else if err == nil {
		j.completedRounds++
	}
	if !trim && view.Local() == j.localStateAtLastQuery {
		return p, nil
	}
	floors, failure := j.Store.FirstRetainedSeqs(ctx)
	if failure == nil {
		j.firstRetained, j.localStateAtLastQuery = floors, view.Local()
		j.Tracker.SetFirstRetained(floors)
	} else {
		j.localStateAtLastQuery = nil // The next step must retry, or it would report a success.
	}
	return p, errors.Join(err, failure)
}

// trim deletes log entries that no peer needs any more, and reports whether more remain.
//
// It keeps such entries for a grace period of log_age/10, unless disk space is short. It then drops whole table
// partitions. The remaining entries are deleted row by row once they are log_age/2 old.
func (j *logTrimJob) trim(ctx context.Context, view position.View) (more bool, err error) {
	deletable, full := j.retention.DeletableEntries()
	age, now, applied := j.retention.LogAgeOrDefault(), view.MedianClockTime(), position.VectorMin(view.AppliedByAll(), deletable)
	settled := j.history.addAndGetSampleOlderThan(applied, time.Now(), age/10)
	for log, seq := range applied {
		if !full && !view.Local().DiskFull {
			seq = min(seq, settled[log])
		}
		if ended := view.LogEnded(log); ended || j.firstRetained[log] <= seq {
			_, failure := j.Store.DropLogPartitionsBelow(ctx, log, seq+1, ended)
			err = errors.Join(err, failure)
		}
		if j.firstRetained[log] <= seq {
			n, failure := j.Store.DeleteOldLogEntries(ctx, log, seq+1, now.Add(-age/2), now.Add(age/4), maxEntriesPerTrim)
			more, err = more || n >= maxEntriesPerTrim, errors.Join(err, failure)
		}
	}
	return more, err
}

// unreachablePeerBacklog returns the number of log entries that cannot be trimmed because unreachable peers still need
// them, and names these peers.
func unreachablePeerBacklog(view position.View) (p Progress) {
	var names []string
	for _, peer := range view.Peers() {
		lacks := 0
		for log, seq := range view.Local().Applied {
			lacks += int(seq - min(seq, peer.Applied[log]))
		}
		if peer.Registered && !peer.Reachable && lacks > 0 {
			names, p.Backlog = append(names, peer.Region), max(p.Backlog, lacks)
		}
	}
	p.WaitsFor = DescribeRegions(names)
	return p
}

// appliedVectorHistory holds samples of the vector that all regions had applied, oldest first.
type appliedVectorHistory []appliedVectorSample

type appliedVectorSample struct {
	at      time.Time
	applied crdt.Vector
}

// addAndGetSampleOlderThan records the current version vector, and returns the newest recorded vector that has at least the given
// age. It returns nil if none is that old.
func (m *appliedVectorHistory) addAndGetSampleOlderThan(applied crdt.Vector, now time.Time, age time.Duration) crdt.Vector {
	if last := len(*m) - 1; last < 0 || now.Sub((*m)[last].at) >= age/20 {
		*m = append(*m, appliedVectorSample{now, applied})
	}
	for len(*m) > 1 && now.Sub((*m)[1].at) >= age {
		*m = (*m)[1:]
	}
	if now.Sub((*m)[0].at) < age {
		return nil
	}
	return (*m)[0].applied
}
