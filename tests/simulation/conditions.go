package simulation

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"github.com/pangea-db/pangea/region"
)

// check counts a check of the named promise, and records a violation unless ok. The caller must hold w.mu.
func (w *World) check(promise string, ok bool, format string, args ...any) {
	if w.checkCounts[promise]++; !ok {
		w.recordViolation(promise, format, args...)
	}
}

func (t *tables) readItem(ref region.Ref) region.Item {
	return t.rows.Read([]region.Ref{ref}, nil, math.MaxInt, nil).Items[0]
}

// checkETags checks that two states with the same vector give equal ETags, whatever garbage each has collected.
func (w *World) checkETags(a, b observedState) {
	checked := map[region.Ref]bool{}
	for id := range a.tables.rows {
		if ref := (region.Ref{Class: id.Class, Key: id.Key}); (id.Class == region.Profile || id.Class == region.Prefs) && !checked[ref] && pinnedRegionOf(id.Key) == "" {
			checked[ref] = true
			ours, theirs := a.tables.readItem(ref), b.tables.readItem(ref)
			w.check("ETag at a vector", ours.ETag == theirs.ETag, "at one vector %s has %+v and %s had %+v", a.region, ours, b.region, theirs)
		}
	}
}

// checkConditions checks that each conditional write in entries replaces the value that its client read. It skips them
// unless t is the state just before them, which is not so if the same commit merges entries of peers.
func (w *World) checkConditions(t *tables, entries []*region.Entry) {
	var events []region.Event
	for _, e := range entries {
		events = append(events, e.Events...)
	}
	e := entries[0]
	for i, ev := range events {
		if want, conditional := w.expectedValues[strings.Trim(ev.Value, `"`)]; conditional && t != nil && t.logHead.Seq+1 == e.Seq && t.appliedVector().Covers(e.Deps) {
			got := valueAfter(t.readItem(region.Ref{Class: ev.Class(), Key: ev.Key}), events[:i])
			w.check("condition", got == want, "%s writes %s over %s, on the condition that the record is %s", e.Origin, ev.Value, got, want)
		}
	}
}

// valueAfter returns the value of a profile or prefs after some local events, as fmt prints decoded JSON.
func valueAfter(item region.Item, events []region.Event) string {
	fields := map[string]string{}
	for _, field := range item.Members {
		fields[field.Name] = strings.Trim(field.Value, `"`)
	}
	for _, ev := range events {
		switch {
		case ev.Class() != item.Class || ev.Key != item.Key || ev.Kind == region.ExpirySet:
		case ev.Kind == region.RecordDelete:
			item.Exists, fields = false, map[string]string{}
		case ev.Null:
			item.Exists = true
			delete(fields, ev.Member)
		default:
			item.Exists, fields[ev.Member] = true, strings.Trim(ev.Value, `"`)
		}
	}
	if !item.Exists {
		return fmt.Sprint(nil)
	}
	return cmp.Or(fields[""], fmt.Sprint(fields)) // a profile is one field without a name
}
