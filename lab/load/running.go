package load

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/region/topology"
)

// Running is a load that is being sent.
type Running struct {
	// Ended is closed when all requests are sent, or the load has failed.
	Ended <-chan struct{}
	// Wait returns the statistics, which follow up to some seconds later.
	Wait func() (ResponseStats, error)
}

// SendFunc loads the region with index i. It calls onLoadEnd once, when it has sent its last request.
type SendFunc func(ctx context.Context, i int, onLoadEnd func()) (ResponseStats, error)

// StartPerRegion starts the named program against all regions concurrently. The first error cancels the others.
func StartPerRegion(ctx context.Context, program string, to []topology.Region, send SendFunc) Running {
	ended := make(chan struct{})
	end := sync.OnceFunc(func() { close(ended) })
	var finished atomic.Int64
	onLoadEnd := func() {
		if finished.Add(1) == int64(len(to)) {
			end()
		}
	}
	responses := make([]ResponseStats, len(to))
	sending, one := errgroup.WithContext(ctx)
	for i, region := range to {
		sending.Go(func() (err error) {
			if responses[i], err = send(one, i, onLoadEnd); err != nil {
				return fmt.Errorf("%s on %s: %w", program, region.Name, err)
			}
			return nil
		})
	}
	wait := sync.OnceValues(func() (ResponseStats, error) {
		defer end()
		if err := sending.Wait(); err != nil {
			return ResponseStats{}, errors.Join(ctx.Err(), err)
		}
		return SumResponseStats(responses), nil
	})
	go wait()
	return Running{ended, wait}
}
