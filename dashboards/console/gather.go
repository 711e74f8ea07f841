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

// snapshotGatherer builds snapshots by polling regions, routers and toxiproxy. It is not safe for concurrent use.
type snapshotGatherer struct {
	cfg                Config
	topology           *topology.Topology
	client             *http.Client
	pollers            []*regionPoller  // one poller per region, in the order of the topology
	logHeadHistories   []logHeadHistory // for each region, the end positions of its log at recent polls
	logGrowths         []logGrowth      // the recent growth of each region's current log
	convergenceChecker *convergenceChecker
	detector           changeDetector
	linksTimeout       pollTimeout
}

func newSnapshotGatherer(cfg Config, top *topology.Topology) *snapshotGatherer {
	g := &snapshotGatherer{cfg: cfg, topology: top, logHeadHistories: make([]logHeadHistory, len(top.Regions)), logGrowths: make([]logGrowth, len(top.Regions))}
	g.client = &http.Client{Transport: &http.Transport{DialContext: cfg.dialer(top), MaxIdleConnsPerHost: 4, IdleConnTimeout: 30 * time.Second}}
	for _, r := range top.Regions {
		g.pollers = append(g.pollers, &regionPoller{region: r, client: g.client, metricsWindow: cfg.MetricsWindow, lastConflictCount: -1})
	}
	g.convergenceChecker = &convergenceChecker{minInterval: cfg.DigestInterval, maxInterval: cfg.MaxDigestInterval, pollers: g.pollers, latest: Convergence{Verdict: VerdictUnknown, Digests: []region.Digest{}, Differences: []DivergedRecord{}}}
	return g
}

// close waits for a running comparison, whose context must have been canceled, and closes idle connections.
func (g *snapshotGatherer) close() {
	g.convergenceChecker.running.Wait()
	g.client.CloseIdleConnections()
}

// gather polls all regions, routers and toxiproxy concurrently, and returns a snapshot.
func (g *snapshotGatherer) gather(ctx context.Context) *Snapshot {
	asked, cancel := context.WithTimeout(ctx, snapshotGatherTimeout)
	defer cancel()
	s := &Snapshot{At: time.Now()}
	var proxyLinks []ProxyLink
	var wg sync.WaitGroup
	wg.Go(func() { proxyLinks, s.LinksError = g.fetchProxyLinks(asked) })
	results := forEachRegion(g.pollers, func(from *regionPoller) pollResult { return from.poll(asked) })
	wg.Wait()
	responding := make([]bool, len(results))
	for i, a := range results {
		s.Regions = append(s.Regions, g.pollers[i].summarize(a))
		s.Routers = append(s.Routers, a.router)
		s.Conflicts = append(s.Conflicts, a.conflicts...)
		responding[i] = a.err == nil
	}
	s.Conflicts = newestConflicts(s.Conflicts)
	s.Links = g.buildLinks(s.At, results, proxyLinks)
	s.Convergence = g.convergenceChecker.latestResultAndStartIfDue(ctx, responding, slices.ContainsFunc(s.Links, Link.isLagging))
	s.Events = g.detector.detect(s)
	s.Links = markLinksOfDownRegions(s.Links, s.Regions) // must follow event detection, which would otherwise report these links as cut
	return s
}

func (g *snapshotGatherer) fetchProxyLinks(ctx context.Context) ([]ProxyLink, string) {
	if g.cfg.FetchProxyLinks == nil {
		return nil, ""
	}
	var proxyLinks []ProxyLink
	err := g.linksTimeout.run(ctx, func(ctx context.Context) (err error) {
		proxyLinks, err = g.cfg.FetchProxyLinks(ctx)
		return err
	})
	if err != nil {
		return nil, err.Error()
	}
	return proxyLinks, ""
}

func (s *regionPoller) summarize(a pollResult) Region {
	r := Region{Name: s.region.Name, Peers: []PeerStatus{}}
	if a.err != nil {
		r.Error = shortErrorMessage(a.err)
		return r
	}
	r.Ready, r.NotReadyReason, r.Isolated, r.Recovery = a.status.Ready, a.status.NotReadyReason, a.status.Isolated, a.status.Recovery
	r.VersionVector, r.BlockedOn, r.Problems = a.status.Vector, a.status.BlockedOn, slices.Concat(a.status.Problems, a.status.Warnings)
	r.Indexes, r.Work = a.status.Indexes, a.status.Work
	for _, p := range a.status.Peers {
		behind := a.status.Head.Seq - min(p.AppliedSeq, a.status.Head.Seq)
		r.Peers = append(r.Peers, PeerStatus{Region: p.Region, Reachable: p.Reachable, UnappliedEntries: behind, RetainedLogBytes: p.RetainedLogBytes})
	}
	if a.hasMetrics {
		s.samples.fillTrafficStats(&r)
	}
	return r
}

// buildLinks returns the state and lag of every directed link, by comparing the head of each log with what the other
// regions have applied.
func (g *snapshotGatherer) buildLinks(at time.Time, results []pollResult, proxyLinks []ProxyLink) []Link {
	logHeads := crdt.Vector{}
	for i, a := range results {
		if a.err == nil {
			o := crdt.Origin{Region: a.status.Region, Epoch: a.status.Epoch}
			logHeads.Join(a.vector)
			logHeads[o] = max(logHeads[o], a.status.Head.Seq)
			g.logGrowths[i].observeHead(at, a.status.Head.Seq)
			g.logHeadHistories[i].add(o, logHead{a.status.Head.Seq, a.status.Head.Ordinal})
		}
	}
	all := []Link{}
	for i, from := range g.topology.RegionNames() {
		for j, to := range g.topology.RegionNames() {
			if i != j {
				l := Link{From: from, To: to, State: "unknown"}
				l.setNetworkState(proxyLinks)
				l.setBacklog(logHeads, &g.logHeadHistories[i], results[i], results[j])
				if results[j].err == nil {
					l.setLag(results[j].status, g.topology.Relay)
					*l.LagSeconds = max(*l.LagSeconds, g.logGrowths[i].estimateBacklogSeconds(l.UnappliedEntries))
				}
				all = append(all, l)
			}
		}
	}
	return all
}

// setNetworkState sets the link's state, RTT and jitter from toxiproxy. A link has one proxy per protocol, and the
// worst values are used.
func (l *Link) setNetworkState(proxyLinks []ProxyLink) {
	var rtt, jitter time.Duration
	for _, w := range proxyLinks {
		if w.From != l.From || w.To != l.To {
			continue
		}
		if l.RTT == nil || w.State != LinkHealthy {
			l.State = w.State
		}
		rtt, jitter = max(rtt, w.RTT), max(jitter, w.Jitter)
		l.RTT, l.Jitter = new(rtt.Seconds()), new(jitter.Seconds())
	}
}

// setBacklog sets the numbers of log entries and writes that the receiving region has not applied. If the receiver did
// not respond to the console, the numbers come from the sending region's status.
func (l *Link) setBacklog(logHeads crdt.Vector, history *logHeadHistory, from, to pollResult) {
	switch {
	case to.err == nil:
		l.StreamConnected = slices.ContainsFunc(to.status.Links, func(s region.LinkStatus) bool { return s.Region == l.From && s.Up })
		l.UnappliedEntries = countMissingEntries(logHeads, to.vector, l.From)
		l.UnappliedWrites = max(l.UnappliedEntries, history.estimateWritesAfter(to.vector[history.origin]))
	case from.err == nil:
		for _, p := range from.status.Peers {
			if p.Region == l.To {
				l.UnappliedEntries = from.status.Head.Seq - min(p.AppliedSeq, from.status.Head.Seq)
				l.UnappliedWrites = max(l.UnappliedEntries, history.estimateWritesAfter(p.AppliedSeq))
			}
		}
	}
}
