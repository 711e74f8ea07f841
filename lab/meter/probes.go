package meter

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/parallel"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/trend"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// linkID identifies the one-way link that carries the log of origin to region.
type linkID struct{ origin, region string }

// probeResult is the latency of one probe, or records that the probe timed out.
type probeResult struct {
	at       time.Time // start time of the probe
	elapsed  time.Duration
	timedOut bool
}

// probeResults collects the results of one kind of probe for each link. It is safe for concurrent use.
type probeResults struct {
	mu     sync.Mutex
	byLink map[linkID][]probeResult
}

func (t *probeResults) add(w linkID, one probeResult) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.byLink == nil {
		t.byLink = map[linkID][]probeResult{}
	}
	t.byLink[w] = append(t.byLink[w], one)
}

// distribution summarises the probes on link w that started between from and to.
func (t *probeResults) distribution(w linkID, from, to time.Time) (s Distribution) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var took []float64
	for _, one := range t.byLink[w] {
		switch {
		case one.at.Before(from) || one.at.After(to):
		case one.timedOut:
			s.TimedOut++
		default:
			took = append(took, float64(one.elapsed))
		}
	}
	sum := trend.Summarise(took)
	s.Count, s.P50, s.P99 = uint64(sum.Count), time.Duration(sum.Median), time.Duration(sum.P99)
	return s
}

// linkProber measures raw link latency. It publishes directly to one region's NATS server, and subscribes through the
// link of each peer.
type linkProber struct {
	started time.Time // base time of the timestamps in the messages
	sender  *nats.Conn
	readers []*nats.Conn
}

const probeSubject = "meter.probe"

func newLinkProber(world *topology.Topology, origin string, t *probeResults) (*linkProber, error) {
	m := &linkProber{started: time.Now()}
	var err error
	if m.sender, err = connect(world, origin, origin); err != nil {
		return nil, err
	}
	for _, region := range world.Peers(origin) {
		reader, err := connect(world, region, origin)
		if err == nil {
			m.readers = append(m.readers, reader)
			_, err = reader.Subscribe(probeSubject, func(msg *nats.Msg) {
				if sent, err := strconv.ParseInt(string(msg.Data), 10, 64); err == nil {
					at := m.started.Add(time.Duration(sent))
					t.add(linkID{origin, region}, probeResult{at: at, elapsed: time.Since(at)})
				}
			})
		}
		if err != nil {
			m.close()
			return nil, err
		}
	}
	return m, nil
}

// connect connects to the NATS server of origin at the address that region uses.
func connect(world *topology.Topology, region, origin string) (*nats.Conn, error) {
	conn, err := nats.Connect("nats://"+world.Address(region, origin, topology.NATS), nats.Name("meter"), nats.MaxReconnects(-1),
		nats.RetryOnFailedConnect(true), nats.ReconnectWait(time.Second))
	if err != nil {
		return nil, fmt.Errorf("NATS of %s, from %s: %w", origin, region, err)
	}
	return conn, nil
}

// send publishes one timestamp, which probes the links to all peers.
func (m *linkProber) send(context.Context) {
	sent := strconv.AppendInt(nil, int64(time.Since(m.started)), 10)
	_ = m.sender.Publish(probeSubject, sent) // a failed publish just yields no sample
}

func (m *linkProber) close() {
	m.sender.Close()
	for _, conn := range m.readers {
		conn.Close()
	}
}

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
