package records

import (
	"context"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// phaseResult holds the statistics of the write load while one background activity ran.
type phaseResult struct {
	BackgroundActivity         string             `json:"beside"`
	BackgroundRecordsPerSecond float64            `json:"rate"` // records listed or deleted per second
	WriteStats                 measure.LatencyRow `json:"writes"`
}

// The background activities that run concurrently with the write load.
const noBackgroundActivity, backgroundListing, backgroundDeletion = "alone", "beside a reader of pages", "beside deletions"

func (t *experimentRun) runPhases(ctx context.Context) error {
	after := ""
	steps := map[string]func() error{
		noBackgroundActivity: func() error { time.Sleep(100 * time.Millisecond); return nil },
		backgroundListing: func() error {
			a, err := t.readPage(after)
			after = a.NextCursor
			return err
		},
		backgroundDeletion: func() error {
			t.deletedCount += 100
			return t.sendBatches(ctx, 100, 100, func(i int) string {
				return fmt.Sprintf(`{"op":"profile.delete","key":%q}`, listingTestKey(t.Listing.KeysWritten-t.deletedCount+i))
			})
		},
	}
	for round := range t.Int("rounds") {
		for _, beside := range []string{noBackgroundActivity, backgroundListing, backgroundDeletion} {
			t.Logf("round %d: writes %s", round+1, beside)
			if err := t.runPhase(ctx, beside, steps[beside]); err != nil {
				return err
			}
		}
	}
	return nil
}

// runPhase repeats step, which handles 100 records, under the write load. It then waits until the regions have
// garbage-collected the tombstones.
func (t *experimentRun) runPhase(ctx context.Context, activity string, step func() error) error {
	records, lasts := 0, t.Duration("duration")
	writes, err := t.runUnderLoad(ctx, func() (err error) {
		for begun := time.Now(); time.Since(begun) < lasts && err == nil && ctx.Err() == nil; records += 100 {
			err = step()
		}
		return err
	})
	if err != nil {
		return err
	}
	if activity == noBackgroundActivity {
		records = 0
	}
	t.Phases = append(t.Phases, phaseResult{activity, float64(records) / lasts.Seconds(), writes})
	if _, err := t.AwaitReplication(ctx); err != nil {
		return err
	}
	_, err = t.awaitNoRows(ctx, "listed", "life")
	return err
}

// runUnderLoad calls do while writes are sent directly to all regions, and returns the statistics of those writes.
func (t *experimentRun) runUnderLoad(ctx context.Context, do func() error) (measure.LatencyRow, error) {
	cfg := t.NewLoadConfig("load", workload.DefaultMix)
	cfg.Workload.ReadPercent, cfg.Targets, cfg.Regions = 0, gen.RegionEndpoints(t.Topology), nil
	load, err := gen.New(cfg)
	if err != nil {
		return measure.LatencyRow{}, err
	}
	ctx, stop := context.WithCancel(ctx)
	result := make(chan *gen.Result)
	go func() { result <- load.Run(ctx) }()
	err = do()
	stop()
	return (<-result).Report.Writes, err
}
