//go:build web && linux

package web

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// stallThreshold is the shortest wait that counts as a stall.
const stallThreshold = time.Second

type period struct{ start, end time.Time }

func (p period) length() time.Duration { return p.end.Sub(p.start) }

func (p period) overlaps(q period) bool { return p.start.Before(q.end) && q.start.Before(p.end) }

// longest returns the full length of the longest period that overlaps the window.
func longest(periods []period, window period) (length time.Duration) {
	for _, p := range periods {
		if p.overlaps(window) {
			length = max(length, p.length())
		}
	}
	return length
}

// gaps returns the parts of the window between successful responses.
func gaps(pages []response, window period) (between []period) {
	times := []time.Time{window.start, window.end}
	for _, r := range pages {
		if r.succeeded() && r.end.After(window.start) && r.end.Before(window.end) {
			times = append(times, r.end)
		}
	}
	slices.SortFunc(times, time.Time.Compare)
	for i := range times[1:] {
		between = append(between, period{times[i], times[i+1]})
	}
	return between
}

// findStalls returns the waits that exceed the threshold, and joins those that overlap.
func findStalls(waits []period) (stalls []period) {
	slices.SortFunc(waits, func(a, b period) int { return a.start.Compare(b.start) })
	for _, wait := range waits {
		switch last := len(stalls) - 1; {
		case wait.length() <= stallThreshold:
		case last < 0 || !wait.overlaps(stalls[last]):
			stalls = append(stalls, wait)
		case wait.end.After(stalls[last].end):
			stalls[last].end = wait.end
		}
	}
	return stalls
}

// usualLogIn returns the time of the slowest log-in before the window.
func (l *load) usualLogIn(window period) (usual time.Duration) {
	for _, p := range l.logIns {
		if p.end.Before(window.start) {
			usual = max(usual, p.length())
		}
	}
	if usual == 0 {
		l.t.Errorf("%s: no log-in ended before the fault", l.site.framework)
	}
	return usual
}

// figures is what the users of a site saw during a window.
type figures struct {
	outage                                   time.Duration // the longest time without a successful page
	longestStall                             time.Duration
	slowestPage, slowestLogIn, slowestLogOut time.Duration
	stalls, pages, failed, loggedOut         int
}

// measure also counts a slow page as a stall, since a server may serve some users while others wait.
func (l *load) measure(window period) figures {
	f := figures{slowestLogIn: longest(l.logIns, window), slowestLogOut: longest(l.logOuts, window), loggedOut: len(l.loggedOut)}
	waits := gaps(l.pages, window)
	f.outage = longest(waits, window)
	for _, r := range l.pages {
		if !r.overlaps(window) {
			continue
		}
		f.pages++
		if !r.succeeded() {
			f.failed++
		}
		f.slowestPage = max(f.slowestPage, r.length())
		waits = append(waits, r.period)
	}
	stalls := findStalls(waits)
	f.stalls, f.longestStall = len(stalls), longest(stalls, window)
	return f
}

const tableHeader = `| fault | site | outage | stalls | slowest page | failed pages | slowest log-in | slowest log-out | logged out |
|---|---|---|---|---|---|---|---|---|
`

// row formats the figures for the table in docs/web.md.
func (f figures) row(fault, framework string) string {
	return fmt.Sprintf("| %s | %s | %.1f s | %d | %.1f s | %d of %d | %.1f s | %.1f s | %d |\n", fault, framework, f.outage.Seconds(),
		f.stalls, f.slowestPage.Seconds(), f.failed, f.pages, f.slowestLogIn.Seconds(), f.slowestLogOut.Seconds(), f.loggedOut)
}

func TestMeasure_CountsSlowPagesAndAnOutageAtTheEnd(t *testing.T) {
	seconds := func(start, end int64) period { return period{time.Unix(start, 0), time.Unix(end, 0)} }
	l := &load{pages: []response{
		{period: seconds(0, 1), status: 200},
		{period: seconds(0, 2), status: 200},
		{period: seconds(1, 3), status: 200},
		{period: seconds(3, 4), status: 200},
		{period: seconds(5, 6), status: 503},
	}}
	want := figures{outage: 4 * time.Second, longestStall: 4 * time.Second, slowestPage: 2 * time.Second, stalls: 2, pages: 5, failed: 1}
	if got := l.measure(seconds(0, 8)); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
