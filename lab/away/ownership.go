package away

import (
	"context"
	"slices"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/progress"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/report"
	"github.com/pangea-db/pangea/lab/trend"
	"github.com/pangea-db/pangea/region/topology"
)

const ownershipHelp = `Starts a fresh stack below .pangea/bench (yours must be down; its data stays), and takes away
the region that owns some handles, again and again: killed, cut off, suspended, without its
database, destroyed with its disks, and stopped. Meanwhile clients of the other regions claim, release and
read these handles. It measures when they are served again, and looks for an order of all operations on
each handle that explains the responses. It exits with 1 if they are not served within 3 s (p50) or 10 s, if
somebody waits for 1 s when a region is stopped, or if a history is not linearizable.

For example: pangea exp ownership, or pangea exp ownership -rounds 6`

// OwnerFailoverExperiment returns the experiment that measures how long handles (unique names) are unavailable when the region that
// owns them fails.
func OwnerFailoverExperiment() experiment.Experiment {
	return experiment.Experiment{
		Name:  "ownership",
		Usage: "fail the regions that own handles, and measure the failover",
		Help:  ownershipHelp,
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "rounds", Value: 48, Usage: "how many regions are taken away, in turn by each fault", Validator: experiment.AtLeast(1)},
		},
		ShortRunFlags:     map[string]string{"rounds": "6"},
		EstimatedDuration: 15 * time.Minute, EstimatedShortDuration: 2 * time.Minute,
		Run: experiment.InOneWorld(measureOwnerFailover),
	}
}

// OwnershipResult holds the results of all rounds of the ownership experiment.
type OwnershipResult struct {
	Rounds       []OwnershipRound               `json:"rounds"`
	HandleCount  int                            `json:"handles"`
	Writes       uint64                         `json:"writes"` // number of successful claims and releases of handles (unique names)
	HistoryCheck *experiment.HistoryCheckResult `json:"told"`
}

// OwnershipRound is one outage of a region that owns handles (unique names), and its effect on clients in other
// regions.
type OwnershipRound struct {
	Outage
	LongestResponseGap time.Duration `json:"silent_ns"` // longest time in which no request succeeded for a handle (unique name) of the failed region
	MaxLatency         time.Duration `json:"waited_ns"` // highest latency of a successful request
}

// The fault comes a second after the load starts, and outlasts failure detection and the election of a successor.
const delayBeforeOwnerFault, ownerDowntime = time.Second, 6 * time.Second

// ownerOutage returns the outage of a round. Each time that a fault recurs, it goes to the next region.
func ownerOutage(round int, regions []string) Outage {
	faults := faultNames()
	fault, recurrence := round%len(faults), round/len(faults)
	return Outage{Fault: faults[fault], Region: regions[(fault+recurrence)%len(regions)], FaultDelay: delayBeforeOwnerFault, Downtime: ownerDowntime}
}

func measureOwnerFailover(ctx context.Context, w *experiment.World) (_ *report.Record, err error) {
	f := &OwnershipResult{Rounds: make([]OwnershipRound, w.Int("rounds"))}
	load := w.NewLoadConfig("ownership", "handle=9,counter=1") // the history checker needs counter writes to find out how much of a destroyed region's log survived
	load.OpsPerSecond, load.Workload.ReleaseHandles = 150, true
	f.HistoryCheck, err = w.RecordAndCheckHistory(ctx, load, func(recording experiment.HistoryRecording) error {
		bar := progress.Start(w.Out(), "outages", len(f.Rounds))
		defer bar.End()
		for i := range f.Rounds {
			f.Rounds[i].Outage = ownerOutage(i, w.Topology.RegionNames())
			home := f.Rounds[i].Region
			w.RegionsLosingDisks[home] = w.RegionsLosingDisks[home] || f.Rounds[i].Fault == "destroy"
			if err := w.AwaitHandleOwners(ctx, home); err != nil {
				return err
			}
			load.Targets = slices.DeleteFunc(gen.RegionEndpoints(w.Topology), func(r gen.Endpoint) bool { return r.Name == home })
			if err := f.Rounds[i].runUnderLoad(ctx, w, recording, i, nil, load); err != nil {
				return err
			}
			bar.Step()
		}
		_, err := w.AwaitReplication(ctx)
		return err
	})
	if err != nil {
		return nil, err
	}
	f.analyseHistory(f.HistoryCheck.History, w.Topology.Handles)
	return buildOwnershipReport(f), nil
}

// analyseHistory computes from the client history h how long each failed region's handles (unique names) were
// unavailable. It also counts the distinct handles and the successful writes.
func (f *OwnershipResult) analyseHistory(h *history.History, handles topology.HandleSharding) {
	for i := range f.Rounds {
		o := &f.Rounds[i]
		o.LongestResponseGap, o.MaxLatency = o.longestResponseGap(h, func(r *history.Record) bool { return r.Class == workload.Handle && handles.Owner(r.Key) == o.Region })
	}
	asked := map[string]bool{}
	for i := range h.Records {
		r := &h.Records[i]
		if r.Class != workload.Handle {
			continue
		}
		asked[r.Key] = true
		if r.Status == 201 || r.Kind == workload.ReleaseHandle && r.Status == 200 {
			f.Writes++
		}
	}
	f.HandleCount = len(asked)
}

func buildOwnershipReport(f *OwnershipResult) *report.Record {
	r := &report.Record{
		Title: "Failover of handles when their owner fails",
		Description: "In turn each region is killed, cut off, suspended, left without its database, destroyed with its disks, and stopped, " +
			"while clients of the other regions claim, release and read the handles of which it is the home. The outage is the longest time in " +
			"which none of these clients got a response. Another region leads meanwhile, and returns the handles before their home fails again.",
		RawData: f, AcknowledgedWrites: f.Writes,
	}
	times := report.Table{Header: []string{"fault", "regions", "outage: min s", "p50 s", "max s", "longest wait of a client s"}}
	for _, fault := range faultNames() {
		if silent, waited := f.summarise(fault); silent.Count > 0 {
			times.Add(fault, silent.Count, formatSeconds(silent.Min, silent.Median, silent.Max, waited.Max))
		}
	}
	r.Tables = []report.Table{times}
	f.addAssertions(r.AssertionGroup(""))
	return r
}

func (f *OwnershipResult) addAssertions(of report.AssertionGroup) {
	all, _ := f.summarise("")
	of.AssertSpeed(all.Count > 0 && all.Median <= 3, "handles of a lost region fail over within 3 s (median)", "%.2f s", all.Median)
	of.AssertSpeed(all.Count > 0 && all.Max <= 10, "they fail over within 10 s in every round", "%.2f s", all.Max)
	if _, waited := f.summarise("stop"); waited.Count > 0 {
		of.AssertSpeed(waited.Max <= 1, "when a region is stopped, no client waits for more than 1 s", "%.2f s", waited.Max)
	}
	handles := f.HistoryCheck.SumCheckCounts("handles")
	of.Assert(handles.NumChecked > handles.NumUnknownOutcome && handles.NumViolations == 0, "the history of every handle is linearizable, and none has two claimants",
		"%d of %d handles are wrong or inconclusive, after %d operations, %d with unknown outcome", handles.NumViolations, f.HandleCount, handles.NumChecked, handles.NumUnknownOutcome)
	of.AssertConverged(f.HistoryCheck.StateDifference)
}

// summarise returns statistics, in seconds, of the rounds with the given fault. An empty fault selects all rounds.
func (f *OwnershipResult) summarise(fault string) (responseGaps, maxLatencies trend.Summary) {
	rounds := slices.DeleteFunc(slices.Clone(f.Rounds), func(o OwnershipRound) bool { return fault != "" && o.Fault != fault })
	return trend.SummariseBy(rounds, func(o OwnershipRound) float64 { return o.LongestResponseGap.Seconds() }), trend.SummariseBy(rounds, func(o OwnershipRound) float64 { return o.MaxLatency.Seconds() })
}
