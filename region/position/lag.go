package position

import (
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// marks records when a peer's log had reached which entry, by its own clock. They tell the
// age of a missing entry. Views share the points, so none is overwritten.
type marks struct{ points []mark }

type mark struct {
	origin crdt.Origin
	seq    uint64
	at     time.Time
}

// maxMarks bounds the memory: at ten reports a second it is several minutes.
const maxMarks = 4096

func (m *marks) add(r region.Report) {
	last := len(m.points) - 1
	if last >= 0 && m.points[last].origin == r.Origin && m.points[last].seq >= r.Head.Seq {
		return
	}
	if len(m.points) == maxMarks {
		m.points = slices.Concat(m.points[:1], m.points[maxMarks/16:]) // the oldest missing one matters most
	}
	m.points = append(m.points, mark{r.Origin, r.Head.Seq, r.SentAt})
}

// after returns the marks of a log beyond seq.
func (m marks) after(origin crdt.Origin, seq uint64) marks {
	for len(m.points) > 0 && (m.points[0].origin != origin || m.points[0].seq <= seq) {
		m.points = m.points[1:]
	}
	return m
}

// since is when the log was first known to go beyond seq; zero if it does not.
func (m marks) since(origin crdt.Origin, seq uint64) time.Time {
	if m = m.after(origin, seq); len(m.points) > 0 {
		return m.points[0].at
	}
	return time.Time{}
}

// Lag is how far this region is behind each log of the others. A silent peer may have written
// anything since its last report, so its silence counts as age.
func (v View) Lag() map[crdt.Origin]region.Lag {
	lags := map[crdt.Origin]region.Lag{}
	for o, head := range v.heads() {
		lags[o] = v.lag(o, head)
	}
	return lags
}

func (v View) lag(o crdt.Origin, head region.Head) region.Lag {
	lag, now := v.missing(o, head), v.at
	if f, measured := v.flows[o]; lag.Entries > 0 && measured {
		lag.Left = f.left(lag.Writes, now)
		lag.Age = now.Sub(f.behind)
	}
	p := v.peer(o.Region)
	if p == nil || p.report.Origin != o {
		return lag
	}
	if since := p.marks.since(o, v.local.Applied[o]); !since.IsZero() {
		lag.Age = max(0, v.clock.Sub(since)+v.offset(p))
	}
	if silent := v.silent(p); silent > 2*time.Second {
		lag.Age = max(lag.Age, silent)
	}
	return lag
}

// missing is what of a log is not applied. An entry whose events are not known counts as one.
func (v View) missing(o crdt.Origin, head region.Head) region.Lag {
	applied := v.local.Applied[o]
	if head.Seq <= applied {
		return region.Lag{}
	}
	entries := head.Seq - applied
	return region.Lag{Entries: entries, Writes: max(entries, head.Ordinal-min(head.Ordinal, v.local.Ordinals[o]))}
}

// heads is where the logs of others end, as far as peers report.
func (v View) heads() map[crdt.Origin]region.Head {
	heads := map[crdt.Origin]region.Head{}
	if v.local == nil {
		return heads
	}
	for _, p := range v.peers {
		if v.reachable(p) {
			for o := range p.report.Stored {
				heads[o] = region.Head{}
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
			head.Ordinal = max(head.Ordinal, p.report.Ordinals[o])
		}
		heads[o] = head
	}
	return heads
}

// timeLeft says how long it will take to apply the next entries of a log; "" if that is unknown.
func (v View) timeLeft(o crdt.Origin, entries uint64) string {
	lag, f, now := v.missing(o, v.heads()[o]), v.flows[o], v.at
	if lag.Entries == 0 {
		return ""
	}
	left := lasting(entries*lag.Writes/lag.Entries, f.applying(now))
	if left < 0 {
		return ""
	}
	return fmt.Sprintf(", about %s left", max(left.Round(time.Second), time.Second))
}
