package position

import (
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// headHistory records when a log was known to have reached each position. It is used to compute the age of the oldest
// unapplied entry. Samples are never overwritten, because immutable Views share the slice.
type headHistory struct{ points []headSample }

type headSample struct {
	origin crdt.Origin
	seq    uint64
	at     time.Time
}

// maxHeadSamples bounds a headHistory. At ten reports a second it covers several minutes.
const maxHeadSamples = 4096

func (m *headHistory) add(origin crdt.Origin, seq uint64, at time.Time) {
	last := len(m.points) - 1
	if last >= 0 && m.points[last].origin == origin && m.points[last].seq >= seq {
		return
	}
	if len(m.points) == maxHeadSamples {
		m.points = slices.Concat(m.points[:1], m.points[maxHeadSamples/16:]) // The oldest sample is kept, because it determines the lag.
	}
	m.points = append(m.points, headSample{origin, seq, at})
}

// after returns the history from the first sample at which the log origin had grown past entry seq.
func (m headHistory) after(origin crdt.Origin, seq uint64) headHistory {
	for len(m.points) > 0 && (m.points[0].origin != origin || m.points[0].seq <= seq) {
		m.points = m.points[1:]
	}
	return m
}

// firstBeyond returns when the log origin was first known to go beyond seq, or zero if it does not.
func (m headHistory) firstBeyond(origin crdt.Origin, seq uint64) time.Time {
	if m = m.after(origin, seq); len(m.points) > 0 {
		return m.points[0].at
	}
	return time.Time{}
}

// Lag returns how far this region is behind each log of the other regions. For an unreachable peer, the end of its log
// is taken from other peers that still reach it. If no region reaches that peer, its writes are unknown, and the lag's
// age is the time since the last contact.
func (v View) Lag() map[crdt.Origin]region.Lag {
	lags := map[crdt.Origin]region.Lag{}
	for o, head := range v.remoteHeads() {
		lags[o] = v.lag(o, head)
	}
	for _, p := range v.peers {
		if p.lastSeen.IsZero() && v.local != nil && v.sinceReport(p) > FailoverTimeout { // The peer has been unreachable since this process started.
			o := crdt.Origin{Region: p.name, Epoch: max(1, lastEpoch(p.name, v.local.Stored), lastEpoch(p.name, v.storedByPeers()))}
			lags[o] = v.lagOfUnreachable(lags[o], p)
		}
	}
	return lags
}

func (v View) lag(o crdt.Origin, head region.LogHead) region.Lag {
	lag := v.unapplied(o, head)
	if f, measured := v.rates[o]; lag.Entries > 0 && measured {
		lag.TimeToCatchUp = f.timeToCatchUp(lag.Writes, v.at)
		if since := f.missing.firstBeyond(o, v.local.Applied[o]); !since.IsZero() {
			lag.Age = v.at.Sub(since)
		}
	}
	p := v.peer(o.Region)
	if p == nil || p.report.Origin != o {
		return lag
	}
	if since := p.heads.firstBeyond(o, v.local.Applied[o]); !since.IsZero() {
		lag.Age = max(lag.Age, v.clock.Sub(since)+v.clockOffset(p))
	}
	if v.sinceReport(p) <= FailoverTimeout {
		return lag
	}
	return v.lagOfUnreachable(lag, p)
}

// lagOfUnreachable adjusts lag for a peer p whose reports do not reach this region.
func (v View) lagOfUnreachable(lag region.Lag, p *peer) region.Lag {
	if near := v.intermediaries(p.name); len(near) > 0 {
		lag.RelayPeer = near[0]
	} else if unreported := v.sinceContact(p); unreported > lag.Age {
		lag.Age, lag.OriginUnreachable = unreported, true
	}
	return lag
}

// sinceContact returns the time since any region is known to have received a report from p.
func (v View) sinceContact(p *peer) time.Duration {
	least := v.sinceReport(p)
	for _, other := range v.peers {
		if echo, received := other.report.Echoes[p.name]; received && other != p {
			least = min(least, v.sinceReport(other)+max(0, other.report.SentAt.Sub(echo.ReceivedAt)))
		}
	}
	return least
}

// unapplied counts the entries and writes of log o up to head that are not applied here. An entry of unknown size
// counts as one write.
func (v View) unapplied(o crdt.Origin, head region.LogHead) region.Lag {
	applied := v.local.Applied[o]
	if head.Seq <= applied {
		return region.Lag{}
	}
	entries := head.Seq - applied
	return region.Lag{Entries: entries, Writes: max(entries, head.Ordinal-min(head.Ordinal, v.local.Ordinals[o]))}
}

// remoteHeads returns the head of each log other than this region's current one, according to the peers' reports.
func (v View) remoteHeads() map[crdt.Origin]region.LogHead {
	heads := map[crdt.Origin]region.LogHead{}
	if v.local == nil {
		return heads
	}
	for _, p := range v.peers {
		if v.reachable(p) {
			for o := range p.report.Stored {
				heads[o] = region.LogHead{}
			}
		}
	}
	for _, p := range v.peers {
		if !p.lastSeen.IsZero() {
			heads[p.report.Origin] = p.report.Head
		}
	}
	delete(heads, v.local.Origin)
	for o, head := range heads {
		for _, p := range v.peers {
			head.Seq = max(head.Seq, p.report.Stored[o])
			head.Ordinal = max(head.Ordinal, p.report.AppliedEventCounts[o])
		}
		heads[o] = head
	}
	return heads
}

// timeLeft returns a message suffix such as ", about 3s left", which estimates the time to apply the given number of
// entries of log o. It returns "" if the apply rate is unknown.
func (v View) timeLeft(o crdt.Origin, entries uint64) string {
	lag, f, now := v.unapplied(o, v.remoteHeads()[o]), v.rates[o], v.at
	if lag.Entries == 0 {
		return ""
	}
	left := durationAtRate(entries*lag.Writes/lag.Entries, f.applyRate(now))
	if left < 0 {
		return ""
	}
	return fmt.Sprintf(", about %s left", max(left.Round(time.Second), time.Second))
}
