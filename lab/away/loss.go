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
	"github.com/pangea-db/pangea/internal/progress"
	"github.com/pangea-db/pangea/lab/experiment"
)

const lossHelp = `Starts a fresh stack for each fault below .pangea/bench (yours must be down; its data stays).
In each round a region fails under load at a random moment, and restarts a few seconds later.
A killed region keeps its disks, and a destroyed one loses its database and log. For each of
the seven classes, the record counts the acknowledged writes that were lost, and has the age
of the oldest.

It exits with 1 if regions differ after a round, if a killed region loses a write, or if a
destroyed one loses a handle, a write with X-Ack: peer, or a write that is 1 s old.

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
		EstimatedDuration:    13 * time.Minute, EstimatedShortDuration: 2 * time.Minute,
		Run: func(ctx context.Context, l *experiment.Lab) error {
			if err := validateLossFlags(l); err != nil {
				return err
			}
			return measureEachFault(ctx, l)
		},
	}
}

// measureEachFault uses a new world for each fault, because a wait for a version vector during one would make regions
// ship immediately in the first minute of the next.
func measureEachFault(ctx context.Context, l *experiment.Lab) error {
	var findings []*DataLossResult
	for i, fault := range l.StringSlice("fault") {
		err := l.WithWorld(ctx, l.BaseTopology(), func(w *experiment.World) error {
			f, err := measureLosses(ctx, w, fault)
			findings = append(findings, f)
			return err
		})
		if err != nil {
			return err
		}
		if findings[i].HistoryCheck.StateDifference != "" {
			break
		}
	}
	return l.SaveRecord(buildDataLossReport(findings))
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

	Load      lossLoad                      `json:"load"`
	byKind    map[WriteKind]AckedWriteStats // the parts of AckedWrites
	sequences []*writeSequence
}

func measureLosses(ctx context.Context, w *experiment.World, fault string) (f *DataLossResult, err error) {
	f = &DataLossResult{Fault: fault, Rounds: make([]DataLossRound, w.Int("rounds")), AckedWrites: map[WriteKind]AckedWriteStats{}}
	regions := w.Topology.RegionNames()
	if region := w.String("region"); region != "" {
		regions = []string{region}
	}
	w.RegionsLosingDisks, w.UnrecordedClass = map[string]bool{}, textClass
	if fault == faultDestroyed {
		w.RegionsLosingDisks = nil
	}
	f.HistoryCheck, err = w.RecordAndCheckHistory(ctx, mixedLoad.configs(w, fault)[0], func(recording experiment.HistoryRecording) error {
		bar := progress.Start(w.Out(), fault+": rounds", len(f.Rounds))
		defer bar.End()
		for i := range f.Rounds {
			f.Rounds[i].Outage = randomOutage(w.Seed(), i, strings.TrimSuffix(fault, "ed"), regions...)
			f.Rounds[i].Load = loadOfRound(fault, i, len(f.Rounds))
			if err := f.Rounds[i].run(ctx, w, recording, i, f.Rounds[i].Load.configs(w, fault)); err != nil {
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

// run injects and heals the round's fault under load. It then checks that all regions have the log entries that the
// surviving regions had stored during the outage.
func (r *DataLossRound) run(ctx context.Context, w *experiment.World, recording experiment.HistoryRecording, i int, loads []gen.Config) error {
	ctx, cancel := context.WithTimeout(ctx, w.Duration("limit"))
	defer cancel()
	if err := r.prepareSequences(ctx, w, i); err != nil {
		return err
	}
	stopSequences := r.startSequences(ctx, w)
	defer stopSequences()
	var had survivingLogEntries
	err := r.runUnderLoad(ctx, w, recording, i, func() (err error) {
		stopSequences()
		if had, err = readSurvivingLogEntries(w, r.Region); err == nil { // test the comparison on corrupted entries now, while the peers still retain the failed region's whole log
			r.CorruptedLogComparison, err = had.corruptedCopy().compareWithRegions(w, w.Topology.Peers(r.Region))
		}
		return err
	}, loads...)
	if err != nil {
		return err
	}
	// A comparison that had to wait for a version vector would make the regions ship immediately in the next rounds.
	_, _ = w.AwaitReplication(ctx) // StateDifference reports a region that does not catch up.
	r.StateDifference = w.StateDifference(ctx)
	r.ConvergenceTime = time.Since(r.HealedAt)
	r.LogComparison, err = had.compareWithRegions(w, w.Topology.RegionNames())
	for _, s := range r.sequences {
		err = errors.Join(err, s.countSurvivors(ctx, w.Regions[r.Region]))
	}
	return err
}
