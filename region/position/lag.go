package position

import (
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// logHeadHistory records when a log was known to have reached each position. It is used to compute the age of the oldest
// unapplied entry. Samples are never overwritten, because immutable Views share the slice.
type logHeadHistory struct{ samples []logHeadSample }

type logHeadSample struct {
	origin     crdt.Origin
	seq        uint64
	observedAt time.Time
}

// maxHeadSamples bounds a logHeadHistory. At ten reports a second it covers several minutes.
const maxHeadSamples = 4096

func (m *logHeadHistory) add(origin crdt.Origin, seq uint64, at time.Time) {
	last := len(m.samples) - 1
	if last >= 0 && m.samples[last].origin == origin && m.samples[last].seq >= seq {
		return
	}
	if len(m.samples) == maxHeadSamples {
		m.samples = slices.Concat(m.samples[:1], m.samples[maxHeadSamples/16:]) // The oldest sample is kept, because it determines the lag.
	}
	m.samples = append(m.samples, logHeadSample{origin, seq, at})
}

// samplesAfter returns the samples taken after the given log grew past seq.
func (m logHeadHistory) samplesAfter(origin crdt.Origin, seq uint64) logHeadHistory {
	for len(m.samples) > 0 && (m.samples[0].origin != origin || m.samples[0].seq <= seq) {
		m.samples = m.samples[1:]
	}
	return m
}

// timeFirstExceeded returns when the given log was first seen to grow past seq, or zero if it has not.
func (m logHeadHistory) timeFirstExceeded(origin crdt.Origin, seq uint64) time.Time {
	if m = m.samplesAfter(origin, seq); len(m.samples) > 0 {
		return m.samples[0].observedAt
	}
	return time.Time{}
}

// Lag returns how far this region is behind each log of the other regions. For an unreachable peer, the end of its log
// is taken from other peers that still reach it. If no region reaches that peer, its writes are unknown, and the lag's
// age is the time since the last contact.
func (v View) Lag() map[crdt.Origin]region.Lag {
	lags := map[crdt.Origin]region.Lag{}
	for o, head := range v.remoteLogHeads() {
		lags[o] = v.lagBehindLog(o, head)
	}
	for _, p := range v.peers {
		if p.lastSeen.IsZero() && v.local != nil && v.sinceReport(p) > FailoverTimeout { // The peer has been unreachable since this process started.
			o := crdt.Origin{Region: p.name, Epoch: max(1, lastEpoch(p.name, v.local.Stored), lastEpoch(p.name, v.storedByPeers()))}
			lags[o] = v.adjustLagForUnreachablePeer(lags[o], p)
		}
	}
	return lags
}

func (v View) lagBehindLog(o crdt.Origin, head region.LogHead) region.Lag {
	lag := v.countUnapplied(o, head)
	if f, measured := v.rates[o]; lag.Entries > 0 && measured {
		lag.TimeToCatchUp = f.timeToCatchUp(lag.Writes, v.monotonicNow)
		if since := f.unappliedHeads.timeFirstExceeded(o, v.local.Applied[o]); !since.IsZero() {
			lag.Age = v.monotonicNow.Sub(since)
		}
	}
	p := v.peer(o.Region)
	if p == nil || p.lastReport.Origin != o {
		return lag
	}
	if since := p.headHistory.timeFirstExceeded(o, v.local.Applied[o]); !since.IsZero() {
		lag.Age = max(lag.Age, v.regionClockNow.Sub(since)+v.clockOffset(p))
	}
	if v.sinceReport(p) <= FailoverTimeout {
		return lag
	}
	return v.adjustLagForUnreachablePeer(lag, p)
}

// adjustLagForUnreachablePeer adds to lag a peer that still reaches p. If none does, the lag dates from the last
// contact.
func (v View) adjustLagForUnreachablePeer(lag region.Lag, p *peer) region.Lag {
	if near := v.peersThatReach(p.name); len(near) > 0 {
		lag.RelayPeer = near[0]
	} else if unreported := v.timeSinceAnyContact(p); unreported > lag.Age {
		lag.Age, lag.OriginUnreachable = unreported, true
	}
	return lag
}

// timeSinceAnyContact returns the time since any region is known to have received a report from p.
func (v View) timeSinceAnyContact(p *peer) time.Duration {
	least := v.sinceReport(p)
	for _, other := range v.peers {
		if echo, received := other.lastReport.Echoes[p.name]; received && other != p {
			least = min(least, v.sinceReport(other)+max(0, other.lastReport.SentAt.Sub(echo.ReceivedAt)))
		}
	}
	return least
}

// countUnapplied counts the entries and writes of log o up to head that are not applied here. An entry of unknown size
// counts as one write.
func (v View) countUnapplied(o crdt.Origin, head region.LogHead) region.Lag {
	applied := v.local.Applied[o]
	if head.Seq <= applied {
		return region.Lag{}
	}
	entries := head.Seq - applied
	return region.Lag{Entries: entries, Writes: max(entries, head.Ordinal-min(head.Ordinal, v.local.AppliedEventCounts[o]))}
}

// remoteLogHeads returns the head of each log other than this region's current one, according to the peers' reports.
func (v View) remoteLogHeads() map[crdt.Origin]region.LogHead {
	heads := map[crdt.Origin]region.LogHead{}
	if v.local == nil {
		return heads
	}
	for _, p := range v.peers {
		if v.reachable(p) {
			for o := range p.lastReport.Stored {
				heads[o] = region.LogHead{}
			}
		}
	}
	for _, p := range v.peers {
		if !p.lastSeen.IsZero() {
			heads[p.lastReport.Origin] = p.lastReport.Head
		}
	}
	delete(heads, v.local.Origin)
	for o, head := range heads {
		for _, p := range v.peers {
			head.Seq = max(head.Seq, p.lastReport.Stored[o])
			head.Ordinal = max(head.Ordinal, p.lastReport.AppliedEventCounts[o])
		}
		heads[o] = head
	}
	return heads
}

// describeTimeToApply returns a message suffix such as ", about 3s left", which estimates the time to apply the given number of
// entries of log o. It returns "" if the apply rate is unknown.
func (v View) describeTimeToApply(o crdt.Origin, entries uint64) string {
	lag, f, now := v.countUnapplied(o, v.remoteLogHeads()[o]), v.rates[o], v.monotonicNow
	if lag.Entries == 0 {
		return ""
	}
	left := durationAtRate(entries*lag.Writes/lag.Entries, f.applyRate(now))
	if left < 0 {
		return ""
	}
	return fmt.Sprintf(", about %s left", max(left.Round(time.Second), time.Second))
}
