package console

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/pangea-db/pangea/region"
)

// Convergence is the result of checking that all regions hold the same data (I7).
type Agreement struct {
	Verdict string          `json:"verdict"`
	At      time.Time       `json:"at"`      // when the digests were requested
	Digests []region.Digest `json:"digests"` // the digests of the regions that responded; only these regions are compared
	// Compared is the fraction of the keys that were compared, from 0 to 1. The other keys share a hash bucket with a
	// key that was being written.
	Compared    float64      `json:"compared"`
	Differences []Difference `json:"differences"`
	Skipped     []string     `json:"skipped,omitempty"` // classes that could not be compared
}

// Difference is a record that regions hold differently, although each has applied all writes to it.
type Difference struct {
	Class string `json:"class"`
	Key   string `json:"key,omitempty"` // empty if the differing key could not be identified
}

func (d Difference) String() string {
	if d.Key == "" {
		return d.Class
	}
	return fmt.Sprintf("%s %q", d.Class, d.Key)
}

// The verdicts of a comparison.
const (
	Unknown = "unknown" // fewer than two regions responded
	Equal   = "equal"   // all regions responded, and hold the same data at their common version vector
	Partly  = "partly"  // the regions that responded hold the same data, but not all responded
	Behind  = "behind"  // no difference was found, but a region is lagging or a class could not be compared
	Broken  = "broken"  // regions differ at their common version vector, which violates I7
)

// verdict summarizes the comparison. regions is the total number of regions, and late reports whether any of them is
// lagging.
func (a Agreement) verdict(regions int, late bool) string {
	switch {
	case len(a.Digests) < 2:
		return Unknown
	case len(a.Differences) > 0:
		return Broken
	case late || a.Compared == 0 || len(a.Skipped) > 0:
		return Behind
	case len(a.Digests) < regions:
		return Partly
	}
	return Equal
}

// comparer compares the regions' digests in the background, one comparison at a time.
type comparer struct {
	every, atMost time.Duration
	sources       []*source

	running sync.WaitGroup
	done    chan compared // nil unless a comparison is running
	due     time.Time     // when the next comparison may start
	round   int
	latest  Agreement
}

type compared struct {
	agreement Agreement
	took      time.Duration // excludes the wait for regions that did not respond
}

// digestTimeout limits each of the two phases of a comparison: the scan of all classes, and the search for differing
// keys.
const digestTimeout = time.Minute

// poll returns the latest result. If the next comparison is due, poll starts it for the sources that are responding.
func (c *comparer) poll(ctx context.Context, answering []bool, late bool) Agreement {
	select {
	case last := <-c.done:
		c.latest, c.done = last.agreement, nil
		c.due = last.agreement.At.Add(max(c.every, min(10*last.took, c.atMost))) // back off after a slow comparison, because each one scans all rows
	default:
	}
	if c.done == nil && !time.Now().Before(c.due) {
		c.done = make(chan compared, 1)
		c.round++
		run := comparison{round: c.round, suspects: c.latest.Differences}
		c.running.Go(func() { c.done <- c.compare(ctx, run, answering, late) })
	}
	return c.latest
}

// compare fetches the digests of all classes, and examines the classes that differ.
func (c *comparer) compare(ctx context.Context, run comparison, answering []bool, late bool) compared {
	a := Agreement{At: time.Now(), Digests: []region.Digest{}, Differences: []Difference{}} // never null in JSON
	digests, took := c.scan(ctx, answering)
	for i, d := range digests {
		if d != nil {
			a.Digests, run.sources = append(a.Digests, *d), append(run.sources, c.sources[i])
		}
	}
	ctx, cancel := context.WithTimeout(ctx, digestTimeout)
	defer cancel()
	if begun := time.Now(); len(a.Digests) > 1 {
		run.all(ctx, &a)
		took += time.Since(begun)
	}
	a.Verdict = a.verdict(len(c.sources), late)
	return compared{a, took}
}

// fetchDigests fetches the digest of each responding region, and returns the duration of the slowest successful
// request. Failed requests are not timed, so that a timeout does not postpone the next comparison.
func (c *comparer) scan(ctx context.Context, answering []bool) ([]*region.Digest, time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, digestTimeout)
	defer cancel()
	at, digests, took := time.Now(), make([]*region.Digest, len(c.sources)), make([]time.Duration, len(c.sources))
	var asking sync.WaitGroup
	for i, s := range c.sources {
		if answering[i] {
			asking.Go(func() {
				if digests[i] = s.digest(ctx, ""); digests[i] != nil {
					took[i] = time.Since(at)
				}
			})
		}
	}
	asking.Wait()
	return digests, slices.Max(took)
}
