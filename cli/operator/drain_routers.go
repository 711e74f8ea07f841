package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
)

// awaitDrained waits until no router uses the region, and prints what it waits for every two seconds.
func (r routerSet) awaitDrained(ctx context.Context, out io.Writer, region string) error {
	waiting, cancel := context.WithTimeout(ctx, drainTimeout)
	defer cancel()
	last, noted := "the routers have not responded", time.Now()
	err := poll.Until(waiting, 100*time.Millisecond, func() (bool, error) {
		uses, err := r.describeUses(waiting, region)
		if err != nil || len(uses) == 0 {
			return true, err
		}
		if last = strings.Join(uses, "; "); time.Since(noted) > 2*time.Second {
			fmt.Fprintln(out, last)
			noted = time.Now()
		}
		return false, nil
	})
	if err != nil && errors.Is(err, waiting.Err()) {
		return fmt.Errorf("%s is drained, but %s; repeat the command before you stop the region: %w", region, last, err)
	}
	return err
}

// describeUses returns a clause for each router that still sends new requests to region, and one for the requests in
// progress, if there are any.
func (r routerSet) describeUses(ctx context.Context, region string) (uses []string, err error) {
	responses, errs := r.broadcast(ctx, http.MethodGet, "/router/status")
	active := 0
	for i, status := range responses {
		if status.CurrentUpstreamRegion == region {
			uses = append(uses, fmt.Sprintf("router-%s uses %s until another region is ready and has what its clients have seen", r.regions[i].Name, region))
		}
		active += status.forRegion(region).ActiveRequests
	}
	if active > 0 {
		uses = append(uses, fmt.Sprintf("%s has %s in progress", region, pluralize(active, "request", "requests")))
	}
	return uses, errors.Join(errs...)
}
