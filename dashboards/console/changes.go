package console

import (
	"fmt"
	"slices"
)

// The values of Event.Kind.
const (
	EventLinkCut        = "cut"    // a link no longer carries data
	EventLinkHealed     = "healed" // a link carries data again
	EventLatencyChanged = "slowed" // a link's round-trip time has changed
	EventProcessDown    = "gone"   // a region or a router stopped responding or serving
	EventProcessUp      = "back"   // a region or a router responds or serves again
	EventRerouted       = "moved"  // a router switched its clients to another region
	EventConverged      = "agreed" // all regions hold the same data again
	EventDiverged       = "wrong"  // regions hold different data although they have applied the same writes
)

// changeDetector compares successive snapshots of the cluster and produces events, such as "link cut". If a snapshot
// lacks a value, the detector keeps the last known one.
type changeDetector struct {
	regions                []Region
	routers                []Router
	links                  []Link
	lastConvergenceVerdict string // the last conclusive result of comparing the regions' data
}

// detect returns an event for each difference between the last known state and the given snapshot, and remembers the
// new state.
func (l *changeDetector) detect(now *Snapshot) []Event {
	events := []Event{}
	emit := func(kind, format string, args ...any) {
		events = append(events, Event{At: now.At, Kind: kind, Text: fmt.Sprintf(format, args...)})
	}
	if now.LinksError == "" {
		emitLinkChanges(l.links, now.Links, emit)
		l.links = now.Links
	}
	for i, was := range l.regions {
		emitRegionChange(was, now.Regions[i], emit)
	}
	for i, was := range l.routers {
		emitRouterChange(was, now.Routers[i], emit)
	}
	l.regions, l.routers = now.Regions, now.Routers
	if is := now.Convergence.Verdict; is == VerdictEqual || is == VerdictBehind || is == VerdictDiverged {
		emitConvergenceChange(l.lastConvergenceVerdict, now.Convergence, emit)
		l.lastConvergenceVerdict = is
	}
	return events
}

// emitLinkChanges emits an event for each changed link, or one for a pair of regions if both directions changed in the same
// way.
func emitLinkChanges(before, after []Link, emit func(kind, format string, args ...any)) {
	for i, was := range before {
		l := after[i]
		back := slices.IndexFunc(after, func(m Link) bool { return m.From == l.To && m.To == l.From })
		both := after[back].State == l.State && before[back].State == was.State
		switch {
		case both && back < i:
		case was.State == l.State:
		case l.State == LinkHealthy && both:
			emit(EventLinkHealed, "%s and %s reach each other", l.From, l.To)
		case l.State == LinkHealthy:
			emit(EventLinkHealed, "%s's data reaches %s", l.From, l.To)
		case both:
			emit(EventLinkCut, "%s and %s cannot reach each other (%s)", l.From, l.To, l.State)
		default:
			emit(EventLinkCut, "%s's data does not reach %s (%s)", l.From, l.To, l.State)
		}
		if was.RTT != nil && l.RTT != nil && *was.RTT != *l.RTT && i < back {
			emit(EventLatencyChanged, "the round trip between %s and %s is %.0f ms, before %.0f ms", l.From, l.To, 1000**l.RTT, 1000**was.RTT)
		}
	}
}

func emitConvergenceChange(was string, now Convergence, emit func(kind, format string, args ...any)) {
	switch is := now.Verdict; {
	case is == VerdictEqual && (was == VerdictBehind || was == VerdictDiverged):
		emit(EventConverged, "all regions hold the same data again")
	case is == VerdictDiverged && was != VerdictDiverged:
		emit(EventDiverged, "regions differ in %s: run pangea verify", now.Differences[0])
	}
}

func emitRegionChange(was, is Region, emit func(kind, format string, args ...any)) {
	serves := func(r Region) bool { return r.Error == "" && r.Ready }
	switch {
	case is.Error != "" && was.Error == "":
		emit(EventProcessDown, "%s is unreachable: %s", is.Name, is.Error)
	case serves(is) && !serves(was):
		emit(EventProcessUp, "%s serves", is.Name)
	case serves(was) && !serves(is):
		emit(EventProcessDown, "%s does not serve: %s", is.Name, is.NotReadyReason)
	case is.Error == "" && was.Error != "":
		emit(EventProcessUp, "%s responds, but does not serve yet: %s", is.Name, is.NotReadyReason)
	}
}

func emitRouterChange(was, is Router, emit func(kind, format string, args ...any)) {
	switch {
	case is.Error != "" && was.Error == "":
		emit(EventProcessDown, "the router of %s is unreachable: %s", is.Region, is.Error)
	case is.Error == "" && was.Error != "":
		emit(EventProcessUp, "the router of %s responds, and sends its clients to %s", is.Region, is.CurrentRegion)
	case is.CurrentRegion != was.CurrentRegion && is.Error == "":
		emit(EventRerouted, "clients near %s go to %s, before to %s", is.Region, is.CurrentRegion, was.CurrentRegion)
	}
}
