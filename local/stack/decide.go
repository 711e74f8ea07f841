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

// decideWithin bounds the wait until the regions, which all serve, have agreed on who decides about handles.
// While links are cut they may be unable to.
const decideWithin = 10 * time.Second

// UntilDecided returns when claims of all handles can be decided in all regions, which serve, or says why some cannot.
func (s *Stack) UntilDecided(ctx context.Context, report Report) error {
	waiting, cancel := context.WithTimeout(ctx, decideWithin)
	defer cancel()
	said := ""
	err := poll.Until(waiting, 50*time.Millisecond, func() (bool, error) {
		why := s.undecided(waiting)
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

// undecided says why a claim may be refused now. Regions do not agree while one has a build that does not tell.
func (s *Stack) undecided(ctx context.Context) error {
	var said []region.WorldStatus
	for _, r := range s.topo.Regions {
		var w region.WorldStatus
		err := request.Page(ctx, trust.Direct(s.topo), "http://"+r.HTTP, "/world", &w)
		if problem := (*request.Problem)(nil); errors.As(err, &problem) && problem.Status == http.StatusNotFound {
			return nil
		}
		if err != nil {
			return fmt.Errorf("%s does not answer: %w", r.Name, err)
		}
		if !w.Decides {
			return fmt.Errorf("claims in %s get 503: %s", r.Name, w.Reason)
		}
		said = append(said, w)
	}
	world := s.topo.World()
	for _, w := range said {
		if w.Topology != world.Digest || w.Version != said[0].Version || w.Agreed != (len(world.Voters()) > 2) || !maps.Equal(shards(w), world.Owners) {
			return errors.New("the regions have not yet agreed on the owners of handles")
		}
	}
	return nil
}

// shards are those of each home.
func shards(w region.WorldStatus) map[string]string {
	homes := map[string]string{}
	for _, h := range w.Homes {
		homes[h.Home] = h.Shards
	}
	return homes
}
