// Package members adds and removes regions under load. It checks which writes are lost, and measures the effect on
// clients of the other regions.
//
//	us, eu ─▶ ap, sa and af are added ─▶ ap is lost with its disks, and taken out ─▶ sa is removed ─▶ us, eu, af
//	then all five for as long, with the clients of all, and nothing changes; and both again
//	after each: the history of all loads against what the regions hold (gen/audit)
//
// Clients near us and eu use the routers. Clients of a new region write directly to that region until it is gone,
// because writes that it acknowledges during decommissioning must survive too.
//
// Failure handling: a membership change that cannot be completed ends the experiment with an error. A failed assertion
// is saved as a result.
package members

import (
	"context"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/region/topology"
)

const help = `Starts a fresh stack of two regions below .pangea/bench (yours must be down; its data stays), and
has three more join under load, one after the other. One of them is lost with its disks and taken
out, another one is removed. Then all five stay as they are under the same load, for as long. It
exits with 1 if the client history has a violation, apart from what only the lost region
had acknowledged; if the regions that are left differ, or one does not serve; if claims of handles
get no response for 10 s; or if the p99 of local writes at the first two regions is more than 1.5
times that of the five that do not change.

For example: pangea exp members, or pangea exp members -short`

// Experiment returns the experiment that changes the membership under load.
func Experiment() experiment.Experiment {
	return experiment.Experiment{
		Name:  "members",
		Usage: "add, lose and remove regions under load, and look what is lost and who notices",
		Help:  help,
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "rounds", Value: 2, Usage: "how often each world is measured", Validator: experiment.AtLeast(1)},
			&cli.DurationFlag{Name: "pause", Value: 5 * time.Second, Usage: "between two changes", Validator: experiment.AtLeast(time.Second)},
			&cli.FloatFlag{Name: "rate", Value: 200, Usage: "operations per second on the routers of the first two regions", Validator: experiment.AtLeast(10.0)},
		},
		ShortRunFlags:     map[string]string{"rounds": "1", "pause": "2s"},
		EstimatedDuration: 5 * time.Minute, EstimatedShortDuration: 100 * time.Second,
		Run: run,
	}
}

func run(ctx context.Context, l *experiment.Lab) error {
	world, err := initialTopology(ctx, l.BaseTopology())
	if err != nil {
		return err
	}
	var rounds []*Round
	joining := world.RegionNames()[initialRegionCount:]
	for range l.Int("rounds") {
		changing, err := runRound(ctx, l, world, &Round{ChangesMembership: true, steadyStageDuration: l.Duration("pause"), joiningRegions: joining})
		if err != nil {
			return err
		}
		still, err := runRound(ctx, l, topologyWithAllRegions(world), &Round{steadyStageDuration: changing.duration(), joiningRegions: joining})
		if err != nil {
			return err
		}
		rounds = append(rounds, changing, still)
	}
	return l.SaveRecord(buildRecord(rounds, l.Float("rate"), report.NetworkOf(world)))
}

// Round is one run of the load on a fresh world, with or without membership changes.
type Round struct {
	ChangesMembership       bool                           `json:"changes"`
	Stages                  []*Stage                       `json:"stages"`
	LostRegion              string                         `json:"lost,omitempty"` // name of the destroyed region
	WritesAckedByLostRegion int                            `json:"taken"`          // writes that the destroyed region had acknowledged
	FinalStageWrites        map[string]int                 `json:"served"`         // writes that each region acknowledged in the last stage
	HistoryCheck            *experiment.HistoryCheckResult `json:"told"`

	steadyStageDuration time.Duration // duration of each stage without a membership change
	joiningRegions      []string
}

// workloadMix is the share of each data class in the workload. Writes to handles (unique names) are unrealistically frequent,
// so that even a short outage of handles shows in the results.
const workloadMix = "counter=35,profile=15,tags=15,prefs=15,handle=20"

// keyPrefix is the prefix of all keys that the experiment writes.
const keyPrefix = "members"

// runRound runs the round r on a new cluster and checks the recorded client history.
func runRound(ctx context.Context, l *experiment.Lab, world *topology.Topology, r *Round) (*Round, error) {
	return r, l.WithWorld(ctx, world, func(w *experiment.World) (err error) {
		load, stay := w.NewLoadConfig(keyPrefix, workloadMix), w.Topology.RegionNames()[:initialRegionCount]
		load.Targets = load.Targets[:initialRegionCount]
		r.HistoryCheck, err = w.RecordAndCheckHistory(ctx, load, func(recording experiment.HistoryRecording) error {
			return recording.SendLoadsDuring(ctx, func(ctx context.Context) error {
				n := &addedRegionClients{World: w, recording: recording, stopFuncByRegion: map[string]func() error{}}
				defer n.stopAll()
				if r.ChangesMembership {
					return r.changeMembership(ctx, n)
				}
				for _, name := range r.joiningRegions {
					n.start(ctx, name)
				}
				return r.runSteadyStage(ctx, w)
			}, load)
		})
		if err == nil {
			r.analyseHistory(r.HistoryCheck.History, stay, w.Topology.RegionNames())
		}
		return err
	})
}

// duration returns the time from the start of the first stage to the end of the last.
func (r *Round) duration() time.Duration { return r.Stages[len(r.Stages)-1].End.Sub(r.Stages[0].Begin) }
