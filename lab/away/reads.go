package away

import (
	"fmt"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/lab/experiment"
)

// RecoveryReadStats counts the reads sent to a recovering region. A read is stale if that region serves it and omits a write that
// the other regions had applied before the restart. Later writes need not be visible yet.
type RecoveryReadStats struct {
	TimeToFirstRead time.Duration              `json:"first_ns"` // time from the restart until the region first served a read
	DuringCatchUp   ReadCounts                 `json:"before"`   // reads while the region was still applying its backlog
	AfterCatchUp    ReadCounts                 `json:"after"`
	StaleByClass    map[workload.DataClass]int `json:"stale"`
}

// ReadCounts counts reads by outcome.
type ReadCounts struct {
	Served          int `json:"served"`             // reads served by the recovering region
	Stale           int `json:"stale"`              // served reads that were stale
	Refused         int `json:"refused"`            // reads that the recovering region refused because it was not ready
	ServedElsewhere int `json:"answered_elsewhere"` // reads that the router sent to another region
	NoResponse      int `json:"unanswered"`         // reads to which no region responded
}

// Names of the two endpoints for reading from the recovering region: its own address and its nearest router.
const directEndpoint, routerEndpoint = victimRegion + " itself", "the router near " + victimRegion

// readOnlyLoadConfig returns a load that reads from the recovering region, both directly and through its router.
func readOnlyLoadConfig(w *experiment.World) gen.Config {
	load := overwriteLoadConfig(w, 3, 800, time.Second)
	load.Workload.ReadPercent, load.Duration = 100, time.Hour // the caller cancels the load long before Duration
	if r, err := w.Topology.Region(victimRegion); err == nil {
		load.Targets = []gen.Endpoint{{Name: directEndpoint, URL: "http://" + r.HTTP}, {Name: routerEndpoint, URL: "http://" + r.Router}}
	}
	return load
}

// countReads counts the reads in the client history h that were sent to the recovering region, by outcome and
// staleness.
func (f *FailbackResult) countReads(h *history.History) (RecoveryReadStats, error) {
	r := RecoveryReadStats{StaleByClass: map[workload.DataClass]int{}}
	since := func(x *history.Record) time.Duration { return time.Duration(x.EndNanos) - f.HealedAt.Sub(h.StartedAt) }
	at := func(x *history.Record) *ReadCounts {
		if since(x) > f.CatchUpTime {
			return &r.AfterCatchUp
		}
		return &r.DuringCatchUp
	}
	reader := func(x *history.Record) bool { return x.Target == directEndpoint || x.Target == routerEndpoint }
	for i := range h.Records {
		x := &h.Records[i]
		if !reader(x) {
			continue
		}
		switch good := x.Outcome == measure.OK; {
		case x.ServedBy == victimRegion && good:
			if at(x).Served++; r.TimeToFirstRead == 0 || since(x) < r.TimeToFirstRead {
				r.TimeToFirstRead = since(x)
			}
		case x.ServedBy == victimRegion:
			at(x).Refused++
		case good:
			at(x).ServedElsewhere++
		default:
			at(x).NoResponse++
		}
	}
	stale, err := audit.StaleReads(h, f.catchUpTarget, func(x *history.Record) bool { return reader(x) && x.ServedBy == victimRegion })
	for _, x := range stale {
		at(x).Stale++
		r.StaleByClass[x.Class]++
	}
	return r, err
}

func (r RecoveryReadStats) staleCount() int { return r.DuringCatchUp.Stale + r.AfterCatchUp.Stale }

// consistentWithReadinessGuard checks the effect of the guard that makes a region refuse reads until it has caught up.
// With the guard on, reads must have arrived during the catch-up and none may be stale. With it off, some must be
// stale.
func (r RecoveryReadStats) consistentWithReadinessGuard(guardEnabled bool) bool {
	if !guardEnabled {
		return r.staleCount() > 0
	}
	return r.staleCount() == 0 && r.DuringCatchUp.Served+r.DuringCatchUp.Refused > 0 && r.DuringCatchUp.Served+r.AfterCatchUp.Served > 0
}

// String summarises the numbers of stale, served and refused reads in one line.
func (r RecoveryReadStats) String() string {
	return fmt.Sprintf("%d stale; while catching up it served %d and refused %d, and served %d after", r.staleCount(), r.DuringCatchUp.Served, r.DuringCatchUp.Refused, r.AfterCatchUp.Served)
}
