package pglogical

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/cli/verify"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// pangeaSystem returns the Pangea side of the comparison: a fresh world whose regions are loaded directly by wrk.
func pangeaSystem(l *experiment.Lab, world *topology.Topology) systemUnderTest {
	return systemUnderTest{
		name: pangeaName,
		withInstance: func(ctx context.Context, do func(runningSystem) error) error {
			return l.WithWorld(ctx, world, func(w *experiment.World) error {
				client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: maxIdleConns}, Timeout: 10 * time.Second}
				defer client.CloseIdleConnections()
				return do(runningPangea{w, client})
			})
		},
	}
}

// maxIdleConns is the number of idle connections that the client keeps to each region or node.
const maxIdleConns = 64

type runningPangea struct {
	*experiment.World
	client *http.Client
}

func (w runningPangea) startLoad(ctx context.Context, l load.Load) load.Running {
	return l.Start(ctx, w.Topology.Regions...)
}

func (w runningPangea) processes() (meter.ProcessSet, []string) {
	return w.Processes, []string{"region", "postgres"}
}

func (w runningPangea) put(ctx context.Context, region, key, value string) error {
	_, err := request.Do(ctx, w.client, w.Topology.URLs()[region], request.PutProfile(key, []byte(value)))
	return err
}

func (w runningPangea) get(ctx context.Context, region, key string) (string, error) {
	response, err := request.Do(ctx, w.client, w.Topology.URLs()[region], request.Read("profile", key))
	if errors.Is(err, request.Reason("absent")) {
		return "", nil
	}
	return string(response.Value), err
}

func (w runningPangea) countDifferingKeys(ctx context.Context) (int, error) {
	found, err := verify.Compare(ctx, trust.NewCLIAccess(w.Topology), w.Topology.URLs(), 5*time.Minute, w.Out())
	return len(found.Differences), err
}
