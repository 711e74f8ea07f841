package meter

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/parallel"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// visibilityTimeout is how long a write may take to become visible in another region. It must be whole seconds, as the
// Prefer header requires.
const visibilityTimeout = 20 * time.Second

// visibilityProber measures visibility lag by writing to one region and reading the write from each peer.
type visibilityProber struct {
	world      *topology.Topology
	origin     string
	keyPrefix  string // key prefix of the probe counters
	http       *http.Client
	results    *probeResults
	probeCount atomic.Uint64
}

func newVisibilityProber(world *topology.Topology, origin string, t *probeResults) *visibilityProber {
	via := trust.NewCLIAccess(world).Client(&http.Transport{MaxIdleConnsPerHost: 1000})
	via.Timeout = visibilityTimeout + time.Second
	return &visibilityProber{
		world: world, origin: origin, results: t,
		keyPrefix: fmt.Sprintf("meter-%s-%x", origin, time.Now().UnixMilli()),
		http:      via,
	}
}

// maxProbeKeys limits the number of counters that a prober creates.
const maxProbeKeys = 1000

// probe increments a counter and records how long each peer takes to show the write. It records nothing if the write
// fails.
func (w *visibilityProber) probe(ctx context.Context) {
	urls, key := w.world.URLs(), fmt.Sprintf("%s-%d", w.keyPrefix, w.probeCount.Add(1)%maxProbeKeys)
	response, err := request.Do(ctx, w.http, urls[w.origin], request.AddToCounter(key, 1))
	if err != nil {
		return
	}
	acknowledged := time.Now()
	vector, err := crdt.ParseVector(response.Vector)
	if err != nil {
		return
	}
	read := request.Read("counter", key)
	read.MinVector, read.WaitSeconds = FilterByRegion(vector, w.origin).String(), int(visibilityTimeout.Seconds())
	parallel.ForEach(w.world.Peers(w.origin), func(_ int, region string) {
		_, err := request.Do(ctx, w.http, urls[region], read)
		if ctx.Err() == nil {
			w.results.add(linkID{w.origin, region}, probeResult{at: acknowledged, elapsed: time.Since(acknowledged), timedOut: err != nil})
		}
	})
}
