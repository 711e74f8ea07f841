package audit

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/request"
)

// reservedHandles returns the handles (unique names) that batches still reserve after ConvergenceTimeout. Call it
// before reading the final state, because its reads make leaders resolve abandoned reservations.
func (a *stateReader) reservedHandles(ctx context.Context) ([]string, error) {
	left := a.handlesUsedByBatches()
	if len(left) == 0 {
		return nil, nil
	}
	if _, err := a.awaitConvergence(ctx, time.Now()); err != nil {
		return nil, err
	}
	if err := a.checkRunMarker(); err != nil {
		return nil, err
	}
	for begun := time.Now(); ; time.Sleep(pollInterval) {
		left = a.handlesStillReserved(left)
		if len(left) == 0 || time.Since(begun) >= a.ConvergenceTimeout || ctx.Err() != nil {
			return left, ctx.Err()
		}
	}
}

// handlesUsedByBatches returns the handles that batches in the history claim or release, sorted.
func (a *stateReader) handlesUsedByBatches() []string {
	names := map[string]bool{}
	for i := range a.History.Records {
		for _, l := range a.History.Records[i].BatchLines {
			if l.UsesHandle() {
				names[l.Key] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// handlesStillReserved returns the handles in names that their leaders report as reserved for an unfinished batch.
func (a *stateReader) handlesStillReserved(names []string) []string {
	left := make([]string, len(names))
	var group errgroup.Group
	group.SetLimit(a.Concurrency)
	for i, name := range names {
		group.Go(func() error {
			if _, err := a.regions[0].Call(request.Read(workload.Handle.String(), name)); errors.Is(err, request.Reason("reserved")) {
				left[i] = name
			}
			return nil
		})
	}
	_ = group.Wait() // the goroutines return no errors
	return slices.DeleteFunc(left, func(name string) bool { return name == "" })
}
