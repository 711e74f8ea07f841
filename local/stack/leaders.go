package stack

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trust"
)

// electionTimeout bounds the wait for leader election, which may never finish during a partition.
const electionTimeout = 10 * time.Second

// WaitForLeaders waits until all regions agree on the leaders for handles (unique names), so that clients can claim
// handles. The regions must already be ready. On a timeout, the error gives the reason.
func (s *Stack) WaitForLeaders(ctx context.Context, report ProgressFunc) error {
	waiting, cancel := context.WithTimeout(ctx, electionTimeout)
	defer cancel()
	said := ""
	err := poll.Until(waiting, 50*time.Millisecond, func() (bool, error) {
		why := s.checkHandleLeadersElected(waiting)
		if why != nil && waiting.Err() == nil {
			if said == "" {
				report("handles", "waiting for the regions to elect the owners of handles")
			}
			said = why.Error()
		}
		return why == nil, nil
	})
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("not all handles can be claimed yet: %s; see `pangea world show`", said)
	}
	return err
}

// checkHandleLeadersElected returns an error unless all regions agree on the leaders and accept claims of handles
// (unique names). It returns nil if a region's build is too old to hold elections.
func (s *Stack) checkHandleLeadersElected(ctx context.Context) error {
	var said []region.WorldStatus
	for _, r := range s.topo.Regions {
		var w region.WorldStatus
		err := request.GetJSON(ctx, trust.NewUnproxiedClient(s.topo), "http://"+r.HTTP, "/world", &w)
		if problem := (*request.Problem)(nil); errors.As(err, &problem) && problem.Status == http.StatusNotFound {
			return nil
		}
		if err != nil {
			return fmt.Errorf("%s does not respond: %w", r.Name, err)
		}
		if !w.AcceptsClaims {
			return fmt.Errorf("claims in %s get 503: %s", r.Name, w.RejectionReason)
		}
		said = append(said, w)
	}
	world := s.topo.World()
	for _, w := range said {
		if w.TopologyDigest != world.Digest || w.AssignmentVersion != said[0].AssignmentVersion || w.OwnersElected != (len(world.Voters()) > 2) || !maps.Equal(shardsByHomeRegion(w), world.ShardsByHome) {
			return errors.New("the regions have not yet agreed on the owners of handles")
		}
	}
	return nil
}

// shardsByHomeRegion maps each region to the range of shards for which it is the preferred leader.
func shardsByHomeRegion(w region.WorldStatus) map[string]string {
	homes := map[string]string{}
	for _, h := range w.Homes {
		homes[h.Home] = h.Shards
	}
	return homes
}
