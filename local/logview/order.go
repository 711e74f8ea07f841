package logview

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trace"
)

// sortableLine is a log line with the time used to sort it, which may be later than its timestamp.
type sortableLine struct {
	logLine
	sortTime time.Time
}

// ensureSortsAfter advances the line's sort time, if necessary, so that it is later than time t.
func (p *sortableLine) ensureSortsAfter(t time.Time) {
	if !p.sortTime.After(t) {
		p.sortTime = t.Add(time.Nanosecond)
	}
}

// sortCausally sorts the log lines of a request trace by time. Timestamps are coarse and clocks differ, so it enforces
// two more rules. Lines of one process keep their order. A replicated write appears as committed, shipped, received and
// merged, in that order.
func sortCausally(lines []logLine) []logLine {
	slices.SortStableFunc(lines, func(a, b logLine) int { return a.time.Compare(b.time) })
	all, last := make([]sortableLine, len(lines)), map[string]time.Time{}
	for i, l := range lines {
		all[i] = sortableLine{l, l.time.Add(time.Duration(l.requestStageRank()) * time.Microsecond)}
		if l.attr(trace.IDAttrKey) != "" {
			all[i].ensureSortsAfter(last[l.processName])
			last[l.processName] = all[i].sortTime
		}
	}
	orderReplicationStages(all)
	slices.SortStableFunc(all, func(a, b sortableLine) int { return a.sortTime.Compare(b.sortTime) })
	for i := range all {
		lines[i] = all[i].logLine
	}
	return lines
}

// requestStageRank returns the position of the line's message in the normal course of a request. It breaks ties between equal
// timestamps.
func (l logLine) requestStageRank() int {
	const routerResponded = "the router has responded"
	text := l.text
	if text == trace.MsgResponseSent && l.attr("router") != "" {
		text = routerResponded
	}
	return slices.Index([]string{trace.MsgRequestRouted, trace.MsgRequestReceived, region.EntryCommitted, trace.MsgResponseSent, routerResponded, region.EntryShipped, region.EntryReceived, region.EntryMerged}, text)
}

// orderReplicationStages adjusts sort times so that each replication log entry appears as committed, shipped, received and merged,
// in that order. The given lines must already be sorted by time.
func orderReplicationStages(all []sortableLine) {
	type reached struct{ entry, stage, part string }
	first := map[reached]time.Time{}
	for _, stage := range []string{region.EntryCommitted, region.EntryShipped, region.EntryReceived, region.EntryMerged} {
		for i := range all {
			p := &all[i]
			if p.text != stage {
				continue
			}
			entry, origin := p.replicationEntryID(), "region-"+p.attr("origin")
			p.ensureSortsAfter(first[reached{entry, region.EntryCommitted, origin}])
			p.ensureSortsAfter(first[reached{entry, region.EntryShipped, origin}])
			p.ensureSortsAfter(first[reached{entry, region.EntryReceived, p.processName}])
			if here := (reached{entry, stage, p.processName}); first[here].IsZero() {
				first[here] = p.sortTime
			}
		}
	}
}
