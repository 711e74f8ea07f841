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
type Convergence struct {
	Verdict string          `json:"verdict"`
	At      time.Time       `json:"at"`      // when the digests were requested
	Digests []region.Digest `json:"digests"` // the digests of the regions that responded; only these regions are compared
	// ComparedFraction is the fraction of all keys that were compared, from 0 to 1. Keys are skipped if they share a
	// hash bucket with a key that was being written.
	Compared    float64      `json:"compared"`
	Differences []Difference `json:"differences"`
	Skipped     []string     `json:"skipped,omitempty"` // the record classes (data types) that could not be compared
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

// The possible results of comparing the regions' data.
const (
	VerdictUnknown  = "unknown" // fewer than two regions responded
	VerdictEqual    = "equal"   // all regions responded, and hold the same data apart from writes in transit
	VerdictPartial  = "partly"  // the regions that responded hold the same data, but not all responded
	VerdictBehind   = "behind"  // no difference was found, but a region is lagging or a class could not be compared
	VerdictDiverged = "broken"  // regions differ although they applied the same writes, which violates convergence (I7)
)

// verdict summarizes the comparison. regions is the total number of regions, and late reports whether any of them is
// lagging.
func (a Convergence) verdict(regions int, late bool) string {
	switch {
	case len(a.Digests) < 2:
		return VerdictUnknown
	case len(a.Differences) > 0:
		return VerdictDiverged
	case late || a.Compared == 0 || len(a.Skipped) > 0:
		return VerdictBehind
	case len(a.Digests) < regions:
		return VerdictPartial
	}
	return VerdictEqual
}

// comparer compares the regions' digests in the background, one comparison at a time.
type comparer struct {
	minInterval, maxInterval time.Duration
	sources                  []*regionPoller

	running sync.WaitGroup
	done    chan comparisonResult // nil unless a comparison is running
	nextRun time.Time             // when the next comparison may start
	round   int
	latest  Convergence
}

type comparisonResult struct {
	convergence Convergence
	took        time.Duration // the duration of the comparison, without the wait for regions that did not respond
}

// digestTimeout limits each of the two phases of a comparison: the scan of all classes, and the search for differing
// keys.
const digestTimeout = time.Minute

// poll returns the result of the latest comparison of the regions' data. If the next comparison is due, poll starts it
// in the background for the regions that are responding.
func (c *comparer) poll(ctx context.Context, responding []bool, late bool) Convergence {
	select {
	case last := <-c.done:
		c.latest, c.done = last.convergence, nil
		c.nextRun = last.convergence.At.Add(max(c.minInterval, min(10*last.took, c.maxInterval))) // back off after a slow comparison, because each one scans all rows
	default:
	}
	if c.done == nil && !time.Now().Before(c.nextRun) {
		c.done = make(chan comparisonResult, 1)
		c.round++
		run := comparison{round: c.round, previousDifferences: c.latest.Differences}
		c.running.Go(func() { c.done <- c.compare(ctx, run, responding, late) })
	}
	return c.latest
}

// compare fetches each region's data digests, and searches for the differing records wherever the digests disagree.
func (c *comparer) compare(ctx context.Context, run comparison, responding []bool, late bool) comparisonResult {
	a := Convergence{At: time.Now(), Digests: []region.Digest{}, Differences: []Difference{}} // empty slices, so that they encode as [] and not as null
	digests, took := c.fetchDigests(ctx, responding)
	for i, d := range digests {
		if d != nil {
			a.Digests, run.sources = append(a.Digests, *d), append(run.sources, c.sources[i])
		}
	}
	ctx, cancel := context.WithTimeout(ctx, digestTimeout)
	defer cancel()
	if begun := time.Now(); len(a.Digests) > 1 {
		run.compareAll(ctx, &a)
		took += time.Since(begun)
	}
	a.Verdict = a.verdict(len(c.sources), late)
	return comparisonResult{a, took}
}

// fetchDigests fetches the digest of each responding region, and returns the duration of the slowest successful
// request. Failed requests are not timed, so that a timeout does not postpone the next comparison.
func (c *comparer) fetchDigests(ctx context.Context, responding []bool) ([]*region.Digest, time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, digestTimeout)
	defer cancel()
	at, digests, took := time.Now(), make([]*region.Digest, len(c.sources)), make([]time.Duration, len(c.sources))
	var wg sync.WaitGroup
	for i, s := range c.sources {
		if responding[i] {
			wg.Go(func() {
				if digests[i] = s.digest(ctx, ""); digests[i] != nil {
					took[i] = time.Since(at)
				}
			})
		}
	}
	wg.Wait()
	return digests, slices.Max(took)
}
