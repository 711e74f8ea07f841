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

// reserved asks the owners for all names of batches, and returns those that are still reserved when Wait is over. An owner that is
// asked settles what was left behind, so this comes before the regions are read.
func (a *reader) reserved(ctx context.Context) ([]string, error) {
	left := a.names()
	if len(left) == 0 {
		return nil, nil
	}
	if _, err := a.settle(ctx, time.Now()); err != nil {
		return nil, err
	}
	if err := a.recognise(); err != nil {
		return nil, err
	}
	for begun := time.Now(); ; time.Sleep(pause) {
		left = a.stillReserved(left)
		if len(left) == 0 || time.Since(begun) >= a.Wait || ctx.Err() != nil {
			return left, ctx.Err()
		}
	}
}

// names are those that batches of the history claim or release, in order.
func (a *reader) names() []string {
	names := map[string]bool{}
	for i := range a.History.Records {
		for _, l := range a.History.Records[i].Lines {
			if l.Names() {
				names[l.Key] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// stillReserved returns those of the names whose owners say so.
func (a *reader) stillReserved(names []string) []string {
	left := make([]string, len(names))
	var group errgroup.Group
	group.SetLimit(a.Concurrency)
	for i, name := range names {
		group.Go(func() error {
			if _, err := a.regions[0].Ask(request.Read(workload.Handle.String(), name)); errors.Is(err, request.Reason("reserved")) {
				left[i] = name
			}
			return nil
		})
	}
	_ = group.Wait() // none fails
	return slices.DeleteFunc(left, func(name string) bool { return name == "" })
}
