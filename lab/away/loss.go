package away

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/progress"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/report"
)

const lossHelp = `Starts a fresh stack below .pangea/bench (yours must be down; its data stays). Then, in
each round: load on the routers and on each region; at a random moment one region is
killed, in other rounds destroyed, database and log and all; a few seconds later it is
brought back. Then the digests of all regions are compared, and the entries that survivors
had stored at the loss. In the end the client history is compared with what the
regions hold. It exits with 1 if a write is missing that was acknowledged with X-Ack: peer,
or by a region alone that was not destroyed after, or if a round had none of a kind.
Writes that a destroyed region had acknowledged by itself may be: how many of each
class, and from how long before the loss, is measured.

The same seed takes the same regions at the same moments. A round takes about 20 s, and
at most -limit.

For example: pangea exp loss -rounds 20 -seed 1, or pangea exp loss -short`

// The values of the flag -fault. A killed region keeps its disks and must lose nothing; a destroyed region loses its
// disks.
const faultKilled, faultDestroyed = "killed", "destroyed"

// DataLossExperiment returns the experiment that measures data loss when regions fail, with and without losing their disks.
func DataLossExperiment() experiment.Experiment {
	return experiment.Experiment{
		Name:  "loss",
		Usage: "kill and destroy regions under load, and check that nothing promised is missing",
		Help:  lossHelp,
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "rounds", Value: 20, Usage: "how many of each fault", Validator: experiment.AtLeast(1)},
			&cli.StringSliceFlag{Name: "fault", Value: []string{faultKilled, faultDestroyed}, Usage: "what happens to a region: killed or destroyed; repeatable"},
			&cli.FloatFlag{Name: "rate", Value: 1000, Usage: "operations per second on the routers"},
			&cli.StringFlag{Name: "region", Usage: "the `REGION` that it happens to", DefaultText: "any"},
			&cli.DurationFlag{Name: "limit", Value: 5 * time.Minute, Usage: "how long a round may take", Validator: experiment.AtLeast(maxFaultDelay + maxDowntime)},
		},
		ShortRunFlags:        map[string]string{"rounds": "2", "rate": "300"},
		SupportsRunningWorld: true,
		EstimatedDuration:    16 * time.Minute, EstimatedShortDuration: 2 * time.Minute,
		Run: func(ctx context.Context, l *experiment.Lab) error {
			if err := validateLossFlags(l); err != nil {
				return err
			}
			return l.MeasureAndSave(ctx, measureEachFault)
		},
	}
}

func measureEachFault(ctx context.Context, w *experiment.World) (*report.Record, error) {
	var findings []*DataLossResult
	for _, fault := range w.StringSlice("fault") {
		f, err := measureLosses(ctx, w, fault)
		if err != nil {
			return nil, err
		}
		if findings = append(findings, f); f.HistoryCheck.StateDifference != "" {
			break
		}
	}
	return buildDataLossReport(findings), nil
}

func validateLossFlags(l *experiment.Lab) error {
	names, region := l.BaseTopology().RegionNames(), l.String("region")
	for _, fault := range l.StringSlice("fault") {
		if fault != faultKilled && fault != faultDestroyed {
			return fmt.Errorf("fault: %q: want %s or %s", fault, faultKilled, faultDestroyed)
		}
	}
	switch {
	case !(l.Float("rate") > 0):
		return fmt.Errorf("rate: %v operations per second: want more than 0", l.Float("rate"))
	case region != "" && !slices.Contains(names, region):
		return fmt.Errorf("unknown region %q: the regions are %s", region, strings.Join(names, ", "))
	case len(names) < 2:
		return errors.New("it needs at least two regions")
	}
	return nil
}

// DataLossResult holds the results of all rounds with one kind of fault.
type DataLossResult struct {
	Fault        string                         `json:"fault"`
	Rounds       []DataLossRound                `json:"rounds"`
	AckedWrites  map[WriteKind]AckedWriteStats  `json:"own_acks"` // writes that the failed regions acknowledged before their faults
	HistoryCheck *experiment.HistoryCheckResult `json:"told"`

	CasesWithoutPeerAckedWrite int `json:"unchecked"` // number of (round, region, data class) combinations that had no peer-acknowledged write to check
}

// DataLossRound holds the results of one outage in the loss experiment.
type DataLossRound struct {
	Outage
	ConvergenceTime        time.Duration   `json:"whole_ns"`   // time from healing until the load had ended and all regions were equal
	StateDifference        string          `json:"difference"` // how the regions differ after the round; empty if they are equal
	LogComparison          EntryComparison `json:"entries"`
	CorruptedLogComparison EntryComparison `json:"planted"`  // comparison with deliberately corrupted entries, which must find errors
	AckedWrites            AckedWriteStats `json:"own_acks"` // writes that the region acknowledged before the fault
}

func measureLosses(ctx context.Context, w *experiment.World, fault string) (f *DataLossResult, err error) {
	f = &DataLossResult{Fault: fault, Rounds: make([]DataLossRound, w.Int("rounds")), AckedWrites: map[WriteKind]AckedWriteStats{}}
	regions := w.Topology.RegionNames()
	if region := w.String("region"); region != "" {
		regions = []string{region}
	}
	w.RegionsLosingDisks = map[string]bool{}
	if fault == faultDestroyed {
		w.RegionsLosingDisks = nil
	}
	loads := dataLossLoadConfigs(w, fault)
	f.HistoryCheck, err = w.RecordAndCheckHistory(ctx, loads[0], func(recording experiment.HistoryRecording) error {
		bar := progress.Start(w.Out(), fault+": rounds", len(f.Rounds))
		defer bar.End()
		for i := range f.Rounds {
			f.Rounds[i].Outage = randomOutage(w.Seed(), i, strings.TrimSuffix(fault, "ed"), regions...)
			if err := f.Rounds[i].run(ctx, w, recording, i, loads); err != nil {
				return err
			}
			bar.Step()
			if f.Rounds[i].StateDifference != "" { // inject no more faults once the regions have diverged
				f.Rounds = f.Rounds[:i+1]
				break
			}
		}
		return nil
	})
	if err == nil {
		f.countAckedAndLostWrites(f.HistoryCheck.History, f.HistoryCheck.LostWrites)
	}
	return f, err
}

// dataLossLoadConfigs returns one load through the routers and two loads sent directly to the regions, with X-Ack: local and
// X-Ack: peer. Each direct load sends 50 writes per second to each region.
func dataLossLoadConfigs(w *experiment.World, fault string) []gen.Config {
	routers := w.NewLoadConfig("loss-"+fault, workload.MixWithHandles)
	alone := w.NewLoadConfig("loss-"+fault, workload.DefaultMix)
	alone.Targets, alone.Regions, alone.Workload.ReadPercent = gen.RegionEndpoints(w.Topology), nil, 0
	alone.OpsPerSecond, alone.AckLevel = float64(50*len(alone.Targets)), ackLocal
	both := alone
	both.Workload.Mix, both.AckLevel = w.NewLoadConfig("", "counter=20,profile=20,tags=20,prefs=20,handle=20").Workload.Mix, ackPeer
	return []gen.Config{routers, alone, both}
}

// run injects and heals the round's fault under load. It then checks that all regions have the log entries that the
// surviving regions had stored during the outage.
func (r *DataLossRound) run(ctx context.Context, w *experiment.World, recording experiment.HistoryRecording, i int, loads []gen.Config) error {
	ctx, cancel := context.WithTimeout(ctx, w.Duration("limit"))
	defer cancel()
	var had survivingLogEntries
	err := r.runUnderLoad(ctx, w, recording, i, func() (err error) {
		if had, err = readSurvivingLogEntries(w, r.Region); err == nil { // test the comparison on corrupted entries now, while the peers still retain the failed region's whole log
			r.CorruptedLogComparison, err = had.corruptedCopy().compareWithRegions(w, w.Topology.Peers(r.Region))
		}
		return err
	}, loads...)
	if err != nil {
		return err
	}
	r.StateDifference = w.StateDifference(ctx)
	r.ConvergenceTime = time.Since(r.HealedAt)
	r.LogComparison, err = had.compareWithRegions(w, w.Topology.RegionNames())
	return err
}
