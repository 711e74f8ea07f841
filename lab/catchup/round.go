package catchup

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/internal/progress"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/trend"
)

const (
	pollInterval = 100 * time.Millisecond
	// quietPeriod is how long a log must stop growing to count as quiescent.
	quietPeriod = time.Second
	// waitTimeout limits each wait for replication. The catch-up may take longer if the load lasted longer.
	waitTimeout = 2 * time.Minute
)

// roundResult holds the measurements of one partition and the catch-up that follows.
type roundResult struct {
	LoadStats       load.ResponseStats `json:"load"`
	BacklogEntries  uint64             `json:"backlog_entries"`
	BacklogEvents   uint64             `json:"backlog_events"`
	BacklogOverTime []trend.Point      `json:"missing"` // time series of the backlog in events, from the healing of the link until the backlog is 0
}

// catchUpSeconds returns the time from healing until the backlog was empty.
func (r *roundResult) catchUpSeconds() float64 {
	return r.BacklogOverTime[len(r.BacklogOverTime)-1].AtSeconds
}

// secondsBeforeProgress returns the time from healing until the last sample that showed no progress.
func (r *roundResult) secondsBeforeProgress() (last float64) {
	for _, p := range r.BacklogOverTime {
		if p.Value < r.BacklogOverTime[0].Value {
			break
		}
		last = p.AtSeconds
	}
	return last
}

// eventRateSinceHeal returns the events applied per second, measured from the moment the link was healed.
func (r *roundResult) eventRateSinceHeal() float64 {
	return float64(r.BacklogEvents) / r.catchUpSeconds()
}

// eventRateSinceFirstProgress returns the events applied per second, excluding the idle time before the first event arrived.
func (r *roundResult) eventRateSinceFirstProgress() float64 {
	return float64(r.BacklogEvents) / (r.catchUpSeconds() - r.secondsBeforeProgress())
}

// runRound cuts the link, builds up a backlog, heals the link, and measures the catch-up.
func (f *catchUpResults) runRound(ctx context.Context, w *experiment.World, log *logMonitor) (*roundResult, error) {
	had, err := log.appliedPositionIn(ctx, f.ToRegion)
	if err != nil {
		return nil, err
	}
	network := links.Open(w.Topology)
	if err := network.Partition(ctx, f.FromRegion, f.ToRegion, links.OneWay, links.Refuse); err != nil {
		return nil, err
	}
	from, err := w.Topology.Region(f.FromRegion)
	if err != nil {
		return nil, err
	}
	r := &roundResult{}
	end := progress.StartTimed(w.Out(), f.Load.DescribeRate(), f.Load.Duration)
	r.LoadStats, err = f.Load.Send(ctx, from)
	end()
	if err != nil {
		return nil, err
	}
	head, err := f.awaitQuiescence(ctx, w, log)
	if err != nil {
		return nil, err
	}
	at, err := log.appliedPositionIn(ctx, f.ToRegion)
	switch {
	case err != nil:
		return nil, err
	case head == had:
		return nil, fmt.Errorf("%s has committed nothing of the load", f.FromRegion)
	case at != had:
		return nil, fmt.Errorf("%d events of %s reached %s while the link was cut: the figure would not be of one link", at.events-had.events, f.FromRegion, f.ToRegion)
	}
	r.BacklogEntries, r.BacklogEvents = head.entries-had.entries, head.events-had.events
	w.Logf("%s lacks %d events in %d entries; healing the link", f.ToRegion, r.BacklogEvents, r.BacklogEntries)
	return r, f.healAndTrackBacklog(ctx, network, log, head, r)
}

// awaitQuiescence waits until the log has stopped growing and every region except the partitioned one has applied it.
// It returns the head of the log.
func (f *catchUpResults) awaitQuiescence(ctx context.Context, w *experiment.World, log *logMonitor) (head logPosition, err error) {
	var since time.Time
	err = experiment.PollUntil(ctx, waitTimeout, pollInterval, func() (bool, error) {
		now, err := log.appliedPositionIn(ctx, f.FromRegion)
		if err != nil || now != head {
			head, since = now, time.Now()
			return false, err
		}
		for _, name := range w.Topology.Peers(f.FromRegion) {
			if at, err := log.appliedPositionIn(ctx, name); name != f.ToRegion && (err != nil || at != head) {
				return false, err
			}
		}
		return time.Since(since) >= quietPeriod, nil
	})
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("the log of %s is not at rest, or not everywhere else, %v after the load", f.FromRegion, waitTimeout)
	}
	return head, err
}

// healAndTrackBacklog heals the link and samples the backlog until it is empty.
func (f *catchUpResults) healAndTrackBacklog(ctx context.Context, network *links.Network, log *logMonitor, head logPosition, r *roundResult) error {
	healed, missing := time.Now(), r.BacklogEvents
	r.BacklogOverTime = []trend.Point{{Value: float64(missing)}}
	if err := network.Heal(ctx, f.FromRegion, f.ToRegion); err != nil {
		return err
	}
	limit := max(waitTimeout, f.Load.Duration)
	err := experiment.PollUntil(ctx, limit, pollInterval, func() (bool, error) {
		at, err := log.appliedPositionIn(ctx, f.ToRegion)
		if err != nil {
			return false, err
		}
		missing = head.events - min(head.events, at.events)
		r.BacklogOverTime = append(r.BacklogOverTime, trend.Point{AtSeconds: time.Since(healed).Seconds(), Value: float64(missing)})
		return missing == 0, nil
	})
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("%s still lacks %d of %d events %v after the link was healed", f.ToRegion, missing, r.BacklogEvents, limit)
	}
	return err
}

// logMonitor reads from each region's database how far the log of origin has been applied.
type logMonitor struct {
	origin    string
	databases map[string]*sql.DB
}

// logPosition is how far a log has been applied.
type logPosition struct{ entries, events uint64 }

func openLogMonitor(w *experiment.World, origin string) (*logMonitor, error) {
	l := &logMonitor{origin: origin, databases: map[string]*sql.DB{}}
	for _, region := range w.Topology.RegionNames() {
		db, err := w.Databases.OpenDatabase(region)
		if err != nil {
			l.close()
			return nil, err
		}
		l.databases[region] = db
	}
	return l, nil
}

func (l *logMonitor) close() {
	for _, db := range l.databases {
		_ = db.Close() // ignore the error: the connection was used only for reads
	}
}

// appliedPositionIn returns how much of the monitored log region has applied, summed over all epochs of the log.
func (l *logMonitor) appliedPositionIn(ctx context.Context, region string) (r logPosition, err error) {
	const reached = `SELECT coalesce(sum(applied), 0), coalesce(sum(writes), 0) FROM vector WHERE split_part(origin, '.', 1) = $1`
	if err := l.databases[region].QueryRowContext(ctx, reached, l.origin).Scan(&r.entries, &r.events); err != nil {
		return logPosition{}, fmt.Errorf("read how far the log of %s is in %s: %w", l.origin, region, err)
	}
	return r, nil
}
