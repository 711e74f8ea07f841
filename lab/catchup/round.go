package catchup

import (
	"context"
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
	// waitTimeout limits the wait for the log to stop growing, and the wait for the catch-up. If the load lasted longer
	// than waitTimeout, the catch-up may take as long as the load.
	waitTimeout = 2 * time.Minute
)

// round holds the measurements of one partition and the catch-up that follows.
type round struct {
	Load    load.ResponseStats `json:"load"`
	Entries uint64             `json:"backlog_entries"`
	Events  uint64             `json:"backlog_events"`
	Missing []trend.Point      `json:"missing"` // time series of the backlog in events, from the healing of the link until the backlog is 0
}

// catchUpSeconds returns the time from healing until the backlog was empty.
func (r *round) catchUpSeconds() float64 { return r.Missing[len(r.Missing)-1].At }

// idleSeconds returns the time from healing until the last sample that showed no progress.
func (r *round) idleSeconds() (last float64) {
	for _, p := range r.Missing {
		if p.Value < r.Missing[0].Value {
			break
		}
		last = p.At
	}
	return last
}

// overallRate returns the events applied per second, measured from the moment the link was healed.
func (r *round) overallRate() float64 { return float64(r.Events) / r.catchUpSeconds() }

// transferRate returns the events applied per second, excluding the idle time before the first event arrived.
func (r *round) transferRate() float64 {
	return float64(r.Events) / (r.catchUpSeconds() - r.idleSeconds())
}

// runRound cuts the link, builds up a backlog, heals the link, and measures the catch-up.
func (f *finding) runRound(ctx context.Context, w *experiment.World, log *logMonitor) (*round, error) {
	had, err := log.positionIn(ctx, f.To)
	if err != nil {
		return nil, err
	}
	network := links.Open(w.Topology)
	if err := network.Partition(ctx, f.From, f.To, links.OneWay, links.Refuse); err != nil {
		return nil, err
	}
	from, err := w.Topology.Region(f.From)
	if err != nil {
		return nil, err
	}
	r := &round{}
	end := progress.StartTimed(w.Out(), f.Load.DescribeRate(), f.Load.Duration)
	r.Load, err = f.Load.Send(ctx, from)
	end()
	if err != nil {
		return nil, err
	}
	head, err := f.awaitQuiescence(ctx, w, log)
	if err != nil {
		return nil, err
	}
	at, err := log.positionIn(ctx, f.To)
	switch {
	case err != nil:
		return nil, err
	case head == had:
		return nil, fmt.Errorf("%s has committed nothing of the load", f.From)
	case at != had:
		return nil, fmt.Errorf("%d events of %s reached %s while the link was cut: the figure would not be of one link", at.events-had.events, f.From, f.To)
	}
	r.Entries, r.Events = head.entries-had.entries, head.events-had.events
	w.Logf("%s lacks %d events in %d entries; healing the link", f.To, r.Events, r.Entries)
	return r, f.drain(ctx, network, log, head, r)
}

// awaitQuiescence waits until the log has stopped growing and every region except the partitioned one has applied it.
// It returns the head of the log.
func (f *finding) awaitQuiescence(ctx context.Context, w *experiment.World, log *logMonitor) (head logPosition, err error) {
	var since time.Time
	err = experiment.PollUntil(ctx, waitTimeout, pollInterval, func() (bool, error) {
		now, err := log.positionIn(ctx, f.From)
		if err != nil || now != head {
			head, since = now, time.Now()
			return false, err
		}
		for _, name := range w.Topology.Peers(f.From) {
			if at, err := log.positionIn(ctx, name); name != f.To && (err != nil || at != head) {
				return false, err
			}
		}
		return time.Since(since) >= quietPeriod, nil
	})
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("the log of %s is not at rest, or not everywhere else, %v after the load", f.From, waitTimeout)
	}
	return head, err
}

// drain heals the link and samples the backlog until it is empty.
func (f *finding) drain(ctx context.Context, network *links.Network, log *logMonitor, head logPosition, r *round) error {
	healed, missing := time.Now(), r.Events
	r.Missing = []trend.Point{{Value: float64(missing)}}
	if err := network.Heal(ctx, f.From, f.To); err != nil {
		return err
	}
	limit := max(waitTimeout, f.Load.Duration)
	err := experiment.PollUntil(ctx, limit, pollInterval, func() (bool, error) {
		at, err := log.positionIn(ctx, f.To)
		if err != nil {
			return false, err
		}
		missing = head.events - min(head.events, at.events)
		r.Missing = append(r.Missing, trend.Point{At: time.Since(healed).Seconds(), Value: float64(missing)})
		return missing == 0, nil
	})
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("%s still lacks %d of %d events %v after the link was healed", f.To, missing, r.Events, limit)
	}
	return err
}
