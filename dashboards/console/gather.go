package console

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// gatherer builds snapshots by polling regions, routers and toxiproxy. It is not safe for concurrent use.
type gatherer struct {
	cfg      Config
	top      *topology.Topology
	client   *http.Client
	sources  []*source // one source per region, in the order of the topology
	heads    []heads   // the recent heads of each region's current log
	paces    []pace    // the recent growth of each region's current log
	comparer *comparer
	last     last
}

func newGatherer(cfg Config, top *topology.Topology) *gatherer {
	g := &gatherer{cfg: cfg, top: top, heads: make([]heads, len(top.Regions)), paces: make([]pace, len(top.Regions))}
	g.client = &http.Client{Transport: &http.Transport{DialContext: cfg.dial(top), MaxIdleConnsPerHost: 4, IdleConnTimeout: 30 * time.Second}}
	for _, r := range top.Regions {
		g.sources = append(g.sources, &source{region: r, client: g.client, window: cfg.Window, lost: -1})
	}
	g.comparer = &comparer{every: cfg.DigestInterval, atMost: cfg.MaxDigestInterval, sources: g.sources, latest: Agreement{Verdict: Unknown, Digests: []region.Digest{}, Differences: []Difference{}}}
	return g
}

// close waits for a running comparison, whose context must have been canceled, and closes idle connections.
func (g *gatherer) close() {
	g.comparer.running.Wait()
	g.client.CloseIdleConnections()
}

// gatherTimeout is how long regions, routers and toxiproxy may take to respond.
const askTimeout = time.Second

// gather polls all regions, routers and toxiproxy concurrently, and returns a snapshot.
func (g *gatherer) gather(ctx context.Context) *Snapshot {
	asked, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	s := &Snapshot{At: time.Now()}
	var wires []Wire
	var asking sync.WaitGroup
	asking.Go(func() { wires, s.LinksError = g.askLinks(asked) })
	answers := inEach(g.sources, func(from *source) answer { return from.ask(asked) })
	asking.Wait()
	answering := make([]bool, len(answers))
	for i, a := range answers {
		s.Regions = append(s.Regions, g.sources[i].show(a))
		s.Routers = append(s.Routers, a.router)
		s.Conflicts = append(s.Conflicts, a.conflicts...)
		answering[i] = a.err == nil
	}
	s.Conflicts = newest(s.Conflicts)
	s.Links = g.links(s.At, answers, wires)
	s.Agreement = g.comparer.poll(ctx, answering, slices.ContainsFunc(s.Links, Link.overdue))
	s.Events = g.last.changes(s)
	s.Links = markDown(s.Links, s.Regions) // after detecting events, so that a dead region is not reported as a cut link
	return s
}

func (g *gatherer) askLinks(ctx context.Context) ([]Wire, string) {
	if g.cfg.Links == nil {
		return nil, ""
	}
	wires, err := g.cfg.Links(ctx)
	if err != nil {
		return nil, err.Error()
	}
	return wires, ""
}

func (s *source) show(a answer) Region {
	r := Region{Name: s.region.Name, Peers: []Peer{}}
	if a.err != nil {
		r.Error = reason(a.err)
		return r
	}
	r.Ready, r.Reason, r.Isolated, r.Recovery = a.status.Ready, a.status.Reason, a.status.Isolated, a.status.Recovery
	r.Vector, r.BlockedOn, r.Problems = a.status.Vector, a.status.BlockedOn, a.status.Problems
	for _, p := range a.status.Peers {
		behind := a.status.Head.Seq - min(p.Applied, a.status.Head.Seq)
		r.Peers = append(r.Peers, Peer{Region: p.Region, Reachable: p.Reachable, Entries: behind, HeldBytes: p.HeldBytes})
	}
	if a.counted {
		s.samples.traffic(&r)
	}
	return r
}

// buildLinks returns the state and lag of every directed link, by comparing the head of each log with what the other
// regions have applied.
func (g *gatherer) links(at time.Time, answers []answer, wires []Wire) []Link {
	ends := crdt.Vector{}
	for i, a := range answers {
		if a.err == nil {
			o := crdt.Origin{Region: a.status.Region, Epoch: a.status.Epoch}
			ends.Join(a.vector)
			ends[o] = max(ends[o], a.status.Head.Seq)
			g.paces[i].add(at, a.status.Head.Seq)
			g.heads[i].add(o, head{a.status.Head.Seq, a.status.Head.Ordinal})
		}
	}
	all := []Link{}
	for i, from := range g.top.Names() {
		for j, to := range g.top.Names() {
			if i != j {
				l := Link{From: from, To: to, State: "unknown"}
				l.wired(wires)
				l.late(ends, &g.heads[i], answers[i], answers[j])
				if answers[j].err == nil {
					l.aged(answers[j].status, g.top.Relay)
					*l.Seconds = max(*l.Seconds, g.paces[i].age(l.Entries))
				}
				all = append(all, l)
			}
		}
	}
	return all
}

// setNetworkState sets the link's state, RTT and jitter to the worst values among its proxy links, of which there is
// one per protocol.
func (l *Link) wired(wires []Wire) {
	var rtt, jitter time.Duration
	for _, w := range wires {
		if w.From != l.From || w.To != l.To {
			continue
		}
		if l.RTT == nil || w.State != Healthy {
			l.State = w.State
		}
		rtt, jitter = max(rtt, w.RTT), max(jitter, w.Jitter)
		l.RTT, l.Jitter = new(rtt.Seconds()), new(jitter.Seconds())
	}
}

// setBacklog sets the numbers of entries and writes that the receiving region has not applied. If that region did not
// respond, it uses the region's last report to the sender.
func (l *Link) late(ends crdt.Vector, written *heads, from, to answer) {
	switch {
	case to.err == nil:
		for _, up := range to.status.Links {
			l.Up = l.Up || up.Region == l.From && up.Up
		}
		l.Entries = lacks(ends, to.vector, l.From)
		l.Writes = max(l.Entries, written.writesAfter(to.vector[written.origin]))
	case from.err == nil:
		for _, p := range from.status.Peers {
			if p.Region == l.To {
				l.Entries = from.status.Head.Seq - min(p.Applied, from.status.Head.Seq)
				l.Writes = max(l.Entries, written.writesAfter(p.Applied))
			}
		}
	}
}
