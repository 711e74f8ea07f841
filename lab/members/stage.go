package members

import (
	"slices"
	"time"

	"github.com/shirou/gopsutil/v4/cpu"

	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/lab/experiment"
)

// Stage is a period of a round: either one membership change or the steady time between changes. Its statistics cover
// only clients of the initial regions.
type Stage struct {
	Name                    string        `json:"what"`
	ChangesMembership       bool          `json:"changes"`
	Begin                   time.Time     `json:"begin"`
	End                     time.Time     `json:"end"`
	ServingRegionCount      int           `json:"regions"`   // number of regions serving at the end of the stage
	CPUPercent              float64       `json:"busy"`      // utilisation of all processors
	FailedWrites            int           `json:"failed"`    // local writes that did not succeed
	LongestUniqueNameOutage time.Duration `json:"silent_ns"` // longest period overlapping the stage in which no write to a handle (unique name) succeeded

	writes []writeTiming
}

// writeTiming is the timing of one successful local write.
type writeTiming struct {
	sentAt        time.Time
	latencyMillis float64
}

func (r *Round) runStage(w *experiment.World, name string, changesMembership bool, do func() error) error {
	s := &Stage{Name: name, ChangesMembership: changesMembership, Begin: time.Now()}
	r.Stages = append(r.Stages, s)
	cpuPercent()
	err := do()
	s.CPUPercent = cpuPercent()
	s.ServingRegionCount = countServingRegions(w)
	if s.End = time.Now(); changesMembership && err == nil {
		w.Logf("%s: %.1f s", name, s.seconds())
	}
	return err
}

// cpuPercent returns the machine's CPU utilisation since the previous call, or 0 if it is unavailable.
func cpuPercent() float64 {
	percent, err := cpu.Percent(0, false)
	if err != nil || len(percent) == 0 {
		return 0
	}
	return percent[0]
}

// countServingRegions returns the number of regions in w that have not been destroyed.
func countServingRegions(w *experiment.World) int {
	return len(slices.DeleteFunc(w.Topology.RegionNames(), func(name string) bool { return w.RegionsLosingDisks[name] }))
}

func (s *Stage) seconds() float64 { return s.End.Sub(s.Begin).Seconds() }

// analyseHistory computes each stage's statistics from the client history h. initialNames and remainingNames list the
// regions at the start and at the end of the round.
func (r *Round) analyseHistory(h *history.History, initialNames, remainingNames []string) {
	r.FinalStageWrites = map[string]int{}
	for _, name := range remainingNames {
		r.FinalStageWrites[name] = 0
	}
	var claims []time.Time
	last := r.Stages[len(r.Stages)-1]
	for i := range h.Records {
		o := &h.Records[i]
		sent, completed := h.StartedAt.Add(time.Duration(o.StartNanos)), h.StartedAt.Add(time.Duration(o.EndNanos))
		switch near := slices.Contains(initialNames, o.Target); {
		case o.Kind == workload.Read:
			continue
		case near && o.Class != workload.Handle:
			r.stageAt(sent).recordWrite(o, sent)
		case near && o.Outcome == measure.OK:
			claims = append(claims, completed)
		}
		if o.Outcome == measure.OK && o.ServedBy == r.LostRegion {
			r.WritesAckedByLostRegion++
		}
		if _, ok := r.FinalStageWrites[o.ServedBy]; ok && o.Outcome == measure.OK && !sent.Before(last.Begin) {
			r.FinalStageWrites[o.ServedBy]++
		}
	}
	r.findUniqueNameOutages(claims)
}

// stageAt returns the stage that contains moment. A time outside all stages maps to the first or last stage.
func (r *Round) stageAt(moment time.Time) *Stage {
	for _, s := range r.Stages {
		if moment.Before(s.End) {
			return s
		}
	}
	return r.Stages[len(r.Stages)-1]
}

func (s *Stage) recordWrite(o *history.Record, sent time.Time) {
	if o.Outcome != measure.OK {
		s.FailedWrites++
		return
	}
	s.writes = append(s.writes, writeTiming{sent, float64(o.EndNanos-o.StartNanos) / 1e6})
}

// findUniqueNameOutages sets each stage's LongestUniqueNameOutage, given the times at which writes to handles (unique names) succeeded.
func (r *Round) findUniqueNameOutages(successTimes []time.Time) {
	end := r.Stages[len(r.Stages)-1].End
	successTimes = append(successTimes, end)
	slices.SortFunc(successTimes, time.Time.Compare)
	last := r.Stages[0].Begin
	for _, now := range successTimes {
		for _, s := range r.Stages {
			if last.Before(s.End) && now.After(s.Begin) {
				s.LongestUniqueNameOutage = max(s.LongestUniqueNameOutage, now.Sub(last))
			}
		}
		last = now
	}
}
