package console

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/pangea-db/pangea/region"
)

// Agreement is whether the regions hold the same (I7).
type Agreement struct {
	Verdict string          `json:"verdict"`
	At      time.Time       `json:"at"`      // when the digests were asked for
	Digests []region.Digest `json:"digests"` // of the regions that answered: only they are compared
	// Compared is the share of the keys that were compared, from 0 to 1. The others hash alike with one that was being written.
	Compared    float64      `json:"compared"`
	Differences []Difference `json:"differences"`
	Skipped     []string     `json:"skipped,omitempty"` // classes that could not be compared
}

// Difference is a record that regions hold differently, although each has applied all writes to it.
type Difference struct {
	Class string `json:"class"`
	Key   string `json:"key,omitempty"` // empty if it was not found
}

func (d Difference) String() string {
	if d.Key == "" {
		return d.Class
	}
	return fmt.Sprintf("%s %q", d.Class, d.Key)
}

// The verdicts of a comparison.
const (
	Unknown = "unknown" // fewer than two regions answered
	Equal   = "equal"   // all answered, and hold the same at their common vector
	Partly  = "partly"  // the same of those that answered, and not all did
	Behind  = "behind"  // no difference was found, but a region has lacked writes for long, or a class could not be compared
	Broken  = "broken"  // they differ at their common vector: I7 does not hold
)

// verdict sums a comparison up, in a world of so many regions. late means that one has lacked writes for long.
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

// comparer asks for digests in the background, one comparison at a time.
type comparer struct {
	every, atMost time.Duration
	sources       []*source

	running sync.WaitGroup
	done    chan compared // nil unless a comparison is running
	due     time.Time     // of the next one
	round   int
	latest  Agreement
}

type compared struct {
	agreement Agreement
	took      time.Duration // without the wait for regions that did not answer
}

// digestTimeout bounds the first scan, and all that follows it.
const digestTimeout = time.Minute

// poll returns the last result. When the next comparison is due, it starts it for those sources
// that are answering.
func (c *comparer) poll(ctx context.Context, answering []bool, late bool) Agreement {
	select {
	case last := <-c.done:
		c.latest, c.done = last.agreement, nil
		c.due = last.agreement.At.Add(max(c.every, min(10*last.took, c.atMost))) // it costs the regions a scan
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

// compare asks for the digests of all classes, and looks closer at those that differ.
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

// scan ignores how long a region took that did not answer: it must not delay the next comparison.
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
