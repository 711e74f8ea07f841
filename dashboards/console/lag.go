package console

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// logHead is the length of a log at some moment, in entries (seq) and in writes. One entry can hold many writes.
type logHead struct{ seq, writeCount uint64 }

// logHeadHistory holds the past lengths of one replication log, oldest first. It is used to convert a lag in log
// entries into a lag in client writes.
type logHeadHistory struct {
	origin crdt.Origin
	heads  []logHead
}

// maxLogHeadHistory is the maximum number of past log positions kept per region: half an hour at one per second.
const maxLogHeadHistory = 1800

func (h *logHeadHistory) add(o crdt.Origin, now logHead) {
	if o != h.origin || len(h.heads) == 0 {
		*h = logHeadHistory{origin: o, heads: []logHead{{}}}
	}
	if now.seq <= h.heads[len(h.heads)-1].seq {
		return
	}
	if len(h.heads) == maxLogHeadHistory {
		h.heads = append(h.heads[:1], h.heads[2:]...)
	}
	h.heads = append(h.heads, now)
}

// estimateWritesAfter estimates the number of writes in the log entries after seq, by interpolating between recorded log
// lengths.
func (h *logHeadHistory) estimateWritesAfter(seq uint64) uint64 {
	if len(h.heads) == 0 {
		return 0
	}
	last := h.heads[len(h.heads)-1]
	for i := len(h.heads) - 1; i > 0; i-- {
		a, b := h.heads[i-1], h.heads[i]
		if seq >= b.seq {
			return last.writeCount - b.writeCount
		}
		if seq >= a.seq {
			share := float64(seq-a.seq) / float64(b.seq-a.seq)
			return last.writeCount - a.writeCount - uint64(share*float64(b.writeCount-a.writeCount))
		}
	}
	return last.writeCount
}

// logGrowth is how much a log has grown between the last two snapshots.
type logGrowth struct {
	at              time.Time
	seq, newEntries uint64
	intervalSeconds float64
}

func (p *logGrowth) observeHead(at time.Time, seq uint64) {
	*p = logGrowth{at: at, seq: seq, newEntries: seq - min(seq, p.seq), intervalSeconds: at.Sub(p.at).Seconds()}
}

// estimateBacklogSeconds converts a backlog of n log entries into seconds, using the recent write rate. The receiver
// cannot report this lag for entries that are still in transit.
func (p logGrowth) estimateBacklogSeconds(n uint64) float64 {
	if p.intervalSeconds > lagThresholdSeconds { // The last two polls are too far apart for a useful write rate.
		return 0
	}
	return p.intervalSeconds * min(1, float64(n)/float64(p.newEntries+1))
}

// countMissingEntries returns how many of sourceRegion's log entries a receiver has not applied.
func countMissingEntries(logHeads, applied crdt.Vector, sourceRegion string) (entries uint64) {
	for o, seq := range logHeads {
		if have := applied[o]; o.Region == sourceRegion && have < seq {
			entries += seq - have
		}
	}
	return entries
}

// setLag sets the link's replication lag and relay state from the receiving region's status.
func (l *Link) setLag(to region.Status, relay topology.Relay) {
	l.LagSeconds = new(0.0)
	for origin, lag := range to.Lag {
		if name, _, _ := strings.Cut(origin, "."); name != l.From {
			continue
		}
		l.ViaRegion = cmp.Or(l.ViaRegion, lag.RelayPeer)
		if lag.Seconds > *l.LagSeconds {
			*l.LagSeconds, l.SourceUnreachable = lag.Seconds, lag.OriginUnreachable
		}
	}
	for _, p := range to.Peers {
		if p.Region == l.From && l.ViaRegion != "" {
			l.Relayed = relay.Enabled && p.SecondsSinceLastReport >= relay.AfterUnreachableFor.Seconds()
		}
	}
}

// lagThresholdSeconds is the lag above which a region counts as behind, rather than as having writes in transit.
const lagThresholdSeconds = 2

// isLagging reports whether the receiving region has lacked writes for more than lagThresholdSeconds.
func (l Link) isLagging() bool {
	return l.UnappliedEntries > 0 && l.LagSeconds != nil && *l.LagSeconds > lagThresholdSeconds
}

// markLinksOfDownRegions returns a copy of links in which each link from or to an unreachable region has the state
// LinkRegionDown. A link with an injected network fault keeps its state.
func markLinksOfDownRegions(links []Link, regions []Region) []Link {
	marked := slices.Clone(links)
	for i, l := range marked {
		down := slices.ContainsFunc(regions, func(r Region) bool { return r.Error != "" && (r.Name == l.From || r.Name == l.To) })
		if down && (l.State == LinkHealthy || l.State == "unknown") {
			marked[i].State = LinkRegionDown
		}
	}
	return marked
}
