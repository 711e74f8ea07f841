package logview

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trace"
)

// placed is a line with the time at which it is shown, which may be later than its own.
type placed struct {
	line
	at time.Time
}

// after moves p behind a time.
func (p *placed) after(t time.Time) {
	if !p.at.After(t) {
		p.at = t.Add(time.Nanosecond)
	}
}

// inOrder sorts the lines of a trace by time. Logs have milliseconds and clocks differ, so it also keeps the order in which each
// process has logged the request, and the order of the stages of each entry.
func inOrder(lines []line) []line {
	slices.SortStableFunc(lines, func(a, b line) int { return a.time.Compare(b.time) })
	all, last := make([]placed, len(lines)), map[string]time.Time{}
	for i, l := range lines {
		all[i] = placed{l, l.time.Add(time.Duration(l.step()) * time.Microsecond)}
		if l.attr(trace.Key) != "" {
			all[i].after(last[l.part])
			last[l.part] = all[i].at
		}
	}
	orderStages(all)
	slices.SortStableFunc(all, func(a, b placed) int { return a.at.Compare(b.at) })
	for i := range all {
		lines[i] = all[i].line
	}
	return lines
}

// step is the usual place of a line among those of one millisecond.
func (l line) step() int {
	const routerAnswered = "the router has answered"
	text := l.text
	if text == trace.Answered && l.attr("router") != "" {
		text = routerAnswered
	}
	return slices.Index([]string{trace.Routed, trace.Requested, region.Committed, trace.Answered, routerAnswered, region.Shipped, region.Received, region.Merged}, text)
}

// orderStages moves each stage of an entry behind the first line of the stages before it. all is sorted by time.
func orderStages(all []placed) {
	type reached struct{ entry, stage, part string }
	first := map[reached]time.Time{}
	for _, stage := range []string{region.Committed, region.Shipped, region.Received, region.Merged} {
		for i := range all {
			p := &all[i]
			if p.text != stage {
				continue
			}
			entry, origin := p.entry(), "region-"+p.attr("origin")
			p.after(first[reached{entry, region.Committed, origin}])
			p.after(first[reached{entry, region.Shipped, origin}])
			p.after(first[reached{entry, region.Received, p.part}])
			if here := (reached{entry, stage, p.part}); first[here].IsZero() {
				first[here] = p.at
			}
		}
	}
}
