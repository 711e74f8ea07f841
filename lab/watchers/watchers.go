package watchers

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/report"
)

const help = `Starts a fresh stack below .pangea/bench (yours must be down; its data stays), and sends -rate writes
a second to its first region, by turns without and with -watchers of GET /changes there. Each has
a prefix of its own, and each write is for one of them. It measures how long writes take, how long until
they are delivered, and the processor time and memory of the region's process.

Then all watchers leave while the writes go on, and resume at the same moment. In the end a reader
stops reading until the region has cut it off, and resumes. It exits with 1 if a change is not delivered.

This process and the region each need a file for each watcher: see ulimit -Hn.

For example: pangea exp feed, or pangea exp feed -short`

// Experiment returns the experiment that measures the change feed.
func Experiment() experiment.Experiment {
	return experiment.Experiment{
		Name:  "feed",
		Usage: "write with and without thousands of watchers, and cut off a slow one",
		Help:  help,
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "watchers", Value: 10_000, Usage: "of the first region", Validator: experiment.AtLeast(1)},
			&cli.FloatFlag{Name: "rate", Value: 2000, Usage: "writes per second", Validator: experiment.AtLeast(1.0)},
			&cli.IntFlag{Name: "rounds", Value: 3, Usage: "of a turn without watchers and one with them", Validator: experiment.AtLeast(1)},
			&cli.DurationFlag{Name: "duration", Value: 20 * time.Second, Usage: "of a turn", Validator: experiment.AtLeast(time.Second)},
		},
		ShortRunFlags:     map[string]string{"watchers": "200", "rate": "100", "rounds": "1", "duration": "3s"},
		EstimatedDuration: 4 * time.Minute, EstimatedShortDuration: time.Minute,
		Run: experiment.InOneWorld(measure),
	}
}

// experimentResults holds the measurements of one run.
type experimentResults struct {
	Phases                []phaseResult    `json:"turns"`
	CoresWithIdleWatchers float64          `json:"idle_cores"`    // cores that the region uses with watchers and no writes
	BaselineCores         float64          `json:"empty_cores"`   // cores that the region uses with neither watchers nor writes
	DisconnectedFor       time.Duration    `json:"away_ns"`       // how long the watchers were disconnected under load
	ResumeTime            time.Duration    `json:"back_ns"`       // time until all resumed watchers had caught up
	CoresWhileResuming    float64          `json:"back_cores"`    // cores that the region used while the watchers resumed
	ResumePhase           phaseResult      `json:"while_resumed"` // writes sent while the watchers disconnected and resumed
	ExpectedDeliveries    int64            `json:"written"`       // acknowledged writes that a watcher should have received
	MissedDeliveries      int64            `json:"missed"`
	SlowReader            slowReaderResult `json:"slow_reader"`
}

// experimentRun is the state of one run of the experiment.
type experimentRun struct {
	*experiment.World
	experimentResults
	region string
	pool   *watcherPool
}

func measure(ctx context.Context, w *experiment.World) (*report.Record, error) {
	region := w.Topology.RegionNames()[0]
	t := &experimentRun{World: w, region: region, pool: newWatcherPool(w, region)}
	defer t.pool.disconnect()
	t.Logf("warming up")
	t.pool.sendWrites(ctx, 5*time.Second)
	for round := range t.Int("rounds") {
		t.Logf("round %d of %d", round+1, t.Int("rounds"))
		if err := t.runRound(ctx, round == t.Int("rounds")-1); err != nil {
			return nil, err
		}
	}
	t.Logf("a reader stalls")
	if err := t.testSlowReader(ctx); err != nil {
		return nil, err
	}
	return t.buildRecord(), nil
}

// runRound runs one phase without watchers and one with them. The last round also measures idle CPU use and resumption.
func (t *experimentRun) runRound(ctx context.Context, isLastRound bool) (err error) {
	if err := t.runPhase(ctx, false); err != nil {
		return err
	}
	if isLastRound {
		if t.BaselineCores, err = t.measureIdleCPU(ctx); err != nil {
			return err
		}
	}
	if err := t.pool.connect(ctx, false); err != nil {
		return err
	}
	if err := t.runPhase(ctx, true); err != nil {
		return err
	}
	if isLastRound {
		if t.CoresWithIdleWatchers, err = t.measureIdleCPU(ctx); err != nil {
			return err
		}
		if err := t.measureResumption(ctx); err != nil {
			return err
		}
	}
	written, missed := t.pool.awaitDelivery(ctx)
	t.ExpectedDeliveries, t.MissedDeliveries = t.ExpectedDeliveries+written, t.MissedDeliveries+missed
	return t.disconnectWatchers(ctx)
}

// disconnectWatchers disconnects all watchers, and waits until the region's metrics count none.
func (t *experimentRun) disconnectWatchers(ctx context.Context) error {
	t.pool.disconnect()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); {
		if u, err := t.readUsage(); err != nil || u.watchers == 0 {
			return err
		}
		if err := chaos.Sleep(ctx, 200*time.Millisecond); err != nil {
			return err
		}
	}
	return fmt.Errorf("%s still counts watchers a minute after they have left", t.region)
}

// measureResumption disconnects the watchers under load, and reconnects them with their last event IDs.
func (t *experimentRun) measureResumption(ctx context.Context) error {
	t.Logf("the watchers leave, and resume")
	writing, stop := context.WithCancel(ctx)
	done := make(chan phaseResult)
	go func() { done <- t.pool.sendWrites(writing, time.Hour) }()
	defer func() { stop(); t.ResumePhase = <-done }()
	begun := time.Now()
	if err := t.disconnectWatchers(ctx); err != nil {
		return err
	}
	t.DisconnectedFor = time.Since(begun)
	before, err := t.readUsage()
	resumed := t.pool.connect(ctx, true)
	after, failed := t.readUsage()
	t.ResumeTime, t.CoresWhileResuming = after.at.Sub(before.at), after.coresUsedSince(before)
	return errors.Join(err, resumed, failed)
}
