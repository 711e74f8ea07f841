// Package residency checks that no part of a pinned record leaves its home region.
//
//	clients ─▶ every region and router: writes with marks, under keys that are pinned to eu
//	eu ─▶ tap on each link ─▶ us, ap
//	after each fault: every table, file, log line and page of each region, and what the taps saw, is searched for marks
//
// Two controls validate the search. Unpinned keys must be found in every region. And at the end eu runs a build that
// replicates pinned events, which must then be found in other regions.
//
// Failure handling: the experiment fails if a region does not recover. A leaked marker is recorded as a result.
package residency

import (
	"context"
	"os"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/lab/experiment"
)

const help = `Starts a fresh stack below .pangea/bench (yours must be down; its data stays), and pins keys that
begin with "gdpr:" to eu while it runs. Clients send writes, reads and mistakes with such keys to every
region and router, while links are cut, eu is killed, restored from a copy of its disks and destroyed,
its disk is full, regions are replaced as in an upgrade, and one joins with empty disks. Each key and
value has a mark that is nowhere else. After each fault it searches all tables, files, log lines and
pages of each region, and what went over the links. It exits with 1 if a mark is found outside of eu,
or one that eu has acknowledged is not found there; if regions differ or ledgers do not balance; or if
it does not find marks elsewhere once eu runs a build that does not withhold them. That build takes
the source, so run it in a checkout.

For example: pangea exp residency, or pangea exp residency -short`

// Experiment returns the experiment that checks the data residency of pinned records.
func Experiment() experiment.Experiment {
	return experiment.Experiment{
		Name:              "residency",
		Usage:             "write records that have to stay in eu, break things, and search the other regions for them",
		Help:              help,
		Flags:             []cli.Flag{&cli.IntFlag{Name: "rounds", Value: 5, Usage: "how often each fault happens", Validator: experiment.AtLeast(1)}},
		ShortRunFlags:     map[string]string{"rounds": "1"},
		EstimatedDuration: 4 * time.Minute, EstimatedShortDuration: 100 * time.Second,
		Run: run,
	}
}

// The pinned key prefix, and the region to which it is pinned.
const pinnedKeyPrefix, homeRegion = "gdpr:", "eu"

// requestTimeout is how long a request may take.
const requestTimeout = 10 * time.Second

func run(ctx context.Context, l *experiment.Lab) error {
	dir, err := os.MkdirTemp("", "pangea-residency-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	leakyBinary, err := buildLeakyRegionBinary(ctx, dir)
	if err != nil {
		return err
	}
	l.UseSmallDisks()
	f := &Results{}
	err = l.WithWorld(ctx, l.BaseTopology(), func(w *experiment.World) error { return f.measure(ctx, w, leakyBinary) })
	if err != nil {
		return err
	}
	return l.SaveRecord(buildRecord(f))
}

// Results holds the results of the residency experiment: where the markers (unique strings in the test data) were
// found.
type Results struct {
	Stages                 []*StageStats  `json:"stages"`
	Locations              []MarkerCounts `json:"places"`
	Leaks                  []string       `json:"leaks"`      // test data found outside the region to which it is pinned
	ExpectedMarkerCount    int            `json:"compared"`   // markers expected in the home region, summed over all stages
	MissingMarkers         []string       `json:"missing"`    // expected markers that were not found in the home region
	CountersWithWrongValue []string       `json:"miscounted"` // counters whose value differs from the acknowledged increments
	SnapshotSources        []string       `json:"donors"`     // regions from which the wiped region "ap" installed a snapshot
	StateDifference        string         `json:"difference"` // how the regions differed before the self-test; empty if they were equal
	CommittedEventCount    int64          `json:"booked"`     // total of committed events in the write accounting (ledgers) of all regions
	UnbalancedLedgerRows   []string       `json:"unbalanced"`
}

// StageStats holds the statistics of one kind of fault and of the writes during and after it.
type StageStats struct {
	Name               string        `json:"name"`
	Repetitions        int           `json:"times"`
	Elapsed            time.Duration `json:"took_ns"` // total duration over all repetitions
	AcknowledgedWrites int           `json:"taken"`   // writes acknowledged by the region to which the keys are pinned
	MarkersSent        int           `json:"sent"`    // number of markers (unique searchable strings) sent
}

// MarkerCounts counts the markers (unique strings in the test data) found in one kind of location, such as tables or
// network links.
type MarkerCounts struct {
	LocationKind             string `json:"what"`
	PinnedFoundAtHome        int    `json:"home"`    // markers of pinned keys that were found in the region to which they are pinned
	PinnedFoundOutsideHome   int    `json:"pinned"`  // markers of pinned keys that were found anywhere else; each is a leak
	UnpinnedFoundOutsideHome int    `json:"shared"`  // markers of unpinned keys found outside the home region, which show that the search works
	LeakedOnPurpose          int    `json:"planted"` // markers that the self-test's broken build leaked from the home region
}
