package position

import (
	"cmp"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region/recovery"
)

// Silence is how long a peer may send no report before it counts as unreachable, and
// how long the writer may be blocked before the region is no longer fresh (I13).
const Silence = recovery.Timeout

// Absent is the silence after which others may decide about the handles of a region.
const Absent = 2 * time.Second

// Reachable reports whether a peer was heard of within Silence.
func (v View) Reachable(name string) bool {
	p := v.peer(name)
	return p == nil || v.reachable(p)
}

func (v View) reachable(p *peer) bool { return v.silent(p) < Silence }

// silent is the time since a peer's last report or, if it never sent one, since the region
// began to wait for it.
func (v View) silent(p *peer) time.Duration {
	if p.lastSeen.IsZero() {
		return max(0, min(v.at.Sub(v.data.RoundBegan), v.at.Sub(p.added)))
	}
	return max(0, v.at.Sub(p.lastSeen)) // a report may arrive while Look runs
}

// hears reports whether a peer has sent a report, and lately.
func (v View) hears(p *peer) bool { return !p.lastSeen.IsZero() && v.reachable(p) }

// HearsRegistered reports whether each registered peer has answered this process, and is in reach.
func (v View) HearsRegistered() bool {
	return !v.missesPeer() && !slices.ContainsFunc(v.registered(), func(p *peer) bool { return !v.answers(p) })
}

// missesPeer reports whether a registered peer is unreachable, or has not reported yet.
func (v View) missesPeer() bool {
	return slices.ContainsFunc(v.peers, func(p *peer) bool { return p.registered && !v.hears(p) })
}

// answers reports whether the peer made its last report after the wait began: it echoes a
// report that this process has sent since. Old reports may have queued up while this process
// was blocked, and another process may use this region's name.
func (v View) answers(p *peer) bool {
	echo := p.report.Echoes[v.self]
	return echo.Instance == v.instance && echo.Round >= v.data.Round
}

// unheard lists the registered peers that have not answered since the wait began. If none is registered, this region was
// the one that was cut off, and any may be back.
func (v View) unheard() []string {
	none := len(v.registered()) == 0
	return names(v.which(func(p *peer) bool { return (p.registered || none) && !v.answers(p) }))
}

// heardEnough reports whether every registered peer has answered, or had enough time to.
func (v View) heardEnough() bool { return !v.data.AwaitsPeers(v.unheard(), v.at) }

// RoutesTo lists the regions to which a request for another one can be sent, the best first: that one itself, unless it has been
// silent for long, and peers that hear it. One that hears it can connect to it.
func (v View) RoutesTo(name string) []string {
	p, ways := v.peer(name), v.between(name)
	switch {
	case p == nil: // topology.yaml has no address of it
	case v.silent(p) < Absent:
		ways = slices.Insert(ways, 0, name)
	case v.reachable(p):
		ways = append(ways, name)
	}
	return ways
}

// between lists the peers that have heard a region lately, the nearest first.
func (v View) between(name string) []string {
	near := v.which(func(p *peer) bool {
		echo, heard := p.report.Echoes[name]
		return p.name != name && v.hears(p) && v.silent(p) < Absent && heard && p.report.SentAt.Sub(echo.ReceivedAt) < Absent
	})
	slices.SortStableFunc(near, func(a, b *peer) int { return cmp.Compare(a.clock.rtt, b.clock.rtt) })
	return names(near)
}
