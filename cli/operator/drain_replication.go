package operator

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// awaitReplicated waits until the ready peers of a drained region have applied what it has written so far. The region
// can then be killed without losing a conditional update. A region that does not respond at first is not waited for.
func awaitReplicated(ctx context.Context, out io.Writer, via *http.Client, r topology.Region) error {
	ctx, cancel := context.WithTimeout(ctx, drainTimeout)
	defer cancel()
	status, err := readRegionStatus(ctx, via, r)
	if err != nil {
		return ctx.Err()
	}
	applied, _ := crdt.ParseVector(status.Vector) // A region without its database has no vector.
	head := applied[crdt.Origin{Region: r.Name, Epoch: status.Epoch}]
	lags := func(p region.PeerStatus) bool { return p.Reachable && p.Ready && p.AppliedSeq < head }
	for noted := time.Now(); slices.ContainsFunc(status.Peers, lags); {
		peer := status.Peers[slices.IndexFunc(status.Peers, lags)]
		lag := fmt.Sprintf("%s has yet to apply %d entries of %s", peer.Region, head-peer.AppliedSeq, r.Name)
		if time.Since(noted) > 2*time.Second {
			fmt.Fprintln(out, lag)
			noted = time.Now()
		}
		poll.Sleep(ctx, 100*time.Millisecond)
		if status, err = readRegionStatus(ctx, via, r); err != nil {
			return fmt.Errorf("%s is drained, but %s; repeat the command before you stop the region: %w", r.Name, lag, err)
		}
	}
	return nil
}

func readRegionStatus(ctx context.Context, via *http.Client, r topology.Region) (status region.Status, err error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	err = request.GetJSON(ctx, via, "http://"+r.HTTP, "/status", &status)
	return status, err
}
