package watchers

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/lab/experiment"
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
		Run: func(ctx context.Context, l *experiment.Lab) error {
			return l.WithWorld(ctx, l.BaseTopology(), func(w *experiment.World) error {
				t := newTrial(w)
				if err := t.run(ctx); err != nil {
					return err
				}
				return l.SaveRecord(t.record())
			})
		},
	}
}

// findings holds the measurements of one run.
type findings struct {
	Phases          []phase       `json:"turns"`
	IdleCores       float64       `json:"idle_cores"`    // cores that the region uses with watchers and no writes
	BaselineCores   float64       `json:"empty_cores"`   // cores that the region uses with neither watchers nor writes
	DisconnectedFor time.Duration `json:"away_ns"`       // how long the watchers were disconnected under load
	ResumeTime      time.Duration `json:"back_ns"`       // time until all resumed watchers had caught up
	ResumeCores     float64       `json:"back_cores"`    // cores that the region used while the watchers resumed
	WhileResuming   phase         `json:"while_resumed"` // writes sent while the watchers disconnected and resumed
	Written         int64         `json:"written"`       // acknowledged writes that a watcher should have received
	Missed          int64         `json:"missed"`
	Slow            slowReader    `json:"slow_reader"`
}

// trial is the state of one run of the experiment.
type trial struct {
	*experiment.World
	findings
	region string
	pool   *watcherPool
}

func newTrial(w *experiment.World) *trial {
	region := w.Topology.RegionNames()[0]
	return &trial{World: w, region: region, pool: newWatcherPool(w, region)}
}

func (t *trial) run(ctx context.Context) error {
	defer t.pool.disconnect()
	t.Logf("warming up")
	t.pool.write(ctx, 5*time.Second)
	for round := range t.Int("rounds") {
		t.Logf("round %d of %d", round+1, t.Int("rounds"))
		if err := t.runRound(ctx, round == t.Int("rounds")-1); err != nil {
			return err
		}
	}
	t.Logf("a reader stalls")
	return t.testSlowReader(ctx)
}

// runRound runs one phase without watchers and one with them. The last round also measures idle CPU use and resumption.
func (t *trial) runRound(ctx context.Context, last bool) (err error) {
	if err := t.runPhase(ctx, false); err != nil {
		return err
	}
	if last {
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
	if last {
		if t.IdleCores, err = t.measureIdleCPU(ctx); err != nil {
			return err
		}
		if err := t.resume(ctx); err != nil {
			return err
		}
	}
	written, missed := t.pool.awaitDelivery(ctx)
	t.Written, t.Missed = t.Written+written, t.Missed+missed
	return t.disconnectWatchers(ctx)
}

// disconnectWatchers disconnects all watchers, and waits until the region's metrics count none.
func (t *trial) disconnectWatchers(ctx context.Context) error {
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

// resume disconnects the watchers under load, and reconnects them with their last event IDs.
func (t *trial) resume(ctx context.Context) error {
	t.Logf("the watchers leave, and resume")
	writing, stop := context.WithCancel(ctx)
	done := make(chan phase)
	go func() { done <- t.pool.write(writing, time.Hour) }()
	defer func() { stop(); t.WhileResuming = <-done }()
	begun := time.Now()
	if err := t.disconnectWatchers(ctx); err != nil {
		return err
	}
	t.DisconnectedFor = time.Since(begun)
	before, err := t.readUsage()
	resumed := t.pool.connect(ctx, true)
	after, failed := t.readUsage()
	t.ResumeTime, t.ResumeCores = after.at.Sub(before.at), after.cores(before)
	return errors.Join(err, resumed, failed)
}
