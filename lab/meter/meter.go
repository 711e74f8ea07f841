// Package meter measures, from outside, what a world costs and how far behind its regions are.
//
//	a second ─▶ CPU and memory of each process (the system's count)
//	         ─▶ WAL position of each Postgres, if asked for
//	         ─▶ /metrics of each region: events committed, bytes to the stream, lag
//	10 times a second, of each region:
//	         ─▶ a message on its NATS, received over each link to it: the path of the log
//	         ─▶ a write to it, read from each other region: when it is visible there
//
// The messages travel through the same proxies as the log, under the same load, on one machine with
// one clock: what they take is what distance costs today, and the rest of the visibility lag is
// Pangea's. The writes are counters with keys of their own.
//
// What is counted since the start of a process is told as the difference over a window of time, and
// any number of windows can be had of one run. A figure that could not be had is absent, never zero:
// a part that does not answer leaves no sample, and is asked again.
package meter

import (
	"context"
	"database/sql"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pangea-db/pangea/region/topology"
)

// Parts are the processes of what is watched.
type Parts interface {
	// PartNames lists them in the order of reports.
	PartNames() []string

	// Pids are those of the parts that are alive, by name, as far as they are on this
	// machine.
	Pids() (map[string]int, error)
}

// Meter watches a world, and the processes that it is made of. It is safe for concurrent use.
type Meter struct {
	world             *topology.Topology
	parts             Parts
	every             time.Duration
	database          func(region string) (*sql.DB, error)
	messages, visible trips

	mu      sync.Mutex
	names   []string         // of the processes, in the order of reports
	added   map[int32]string // what is no part
	samples []sample
}

// New is a meter that reads counters so often. database opens that of a region, for the position of
// its WAL; without it nothing is told of WAL.
func New(world *topology.Topology, parts Parts, every time.Duration, database func(region string) (*sql.DB, error)) *Meter {
	return &Meter{world: world, parts: parts, every: every, database: database, names: slices.Clone(parts.PartNames()), added: map[int32]string{}}
}

// Watch adds a process that is no part, such as one that makes load. Of several with one
// name the sum is told.
func (m *Meter) Watch(name string, pid int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !slices.Contains(m.names, name) {
		m.names = append(m.names, name)
	}
	m.added[int32(pid)] = name
}

// probeEvery is how often each region is probed.
const probeEvery = 100 * time.Millisecond

// Run watches until ctx is done, and then returns nil. Reports can be had meanwhile
// and after.
func (m *Meter) Run(ctx context.Context) error {
	s, err := newSampler(m)
	if err != nil {
		return err
	}
	defer s.close()
	var probes sync.WaitGroup
	defer probes.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for _, r := range m.world.Regions {
		witness := newWitness(m.world, r.Name, &m.visible)
		defer witness.http.CloseIdleConnections()
		probes.Go(func() { onTime(ctx, witness.look) })
		if m.world.Trust != "" && !m.world.Insecure {
			continue // its NATS takes nobody's messages
		}
		sender, err := newMessenger(m.world, r.Name, &m.messages)
		if err != nil {
			return err
		}
		defer sender.close()
		probes.Go(func() { onTime(ctx, sender.send) })
	}
	tick := time.NewTicker(m.every)
	defer tick.Stop()
	for {
		one := s.look(ctx, m.watched())
		if ctx.Err() != nil {
			return nil
		}
		m.mu.Lock()
		m.samples = append(m.samples, one)
		m.mu.Unlock()
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

func (m *Meter) watched() map[int32]string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.added)
}

// onTime probes when it is due, however long that takes, and waits for those under way.
func onTime(ctx context.Context, probe func(context.Context)) {
	var underWay sync.WaitGroup
	defer underWay.Wait()
	tick := time.NewTicker(probeEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			underWay.Go(func() { probe(ctx) })
		}
	}
}
