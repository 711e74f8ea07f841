package gen

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/jedib0t/go-pretty/v6/table"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/measure"
)

// Lag summarizes the replication lag between all regions during a load run.
type Lag struct {
	Links []Link `json:"links"`
}

// Link summarizes how far one region lagged in applying another region's replication log.
type Link struct {
	Origin     string  `json:"origin"`
	Region     string  `json:"region"`
	Samples    int     `json:"samples"`
	FirstThird Backlog `json:"first_third"` // mean backlog over the first third of the samples
	LastThird  Backlog `json:"last_third"`
	Max        Backlog `json:"most"` // maximum of each field over all samples
	Rising     bool    `json:"rising"`
}

// Backlog measures the part of a replication log that a region has not applied yet.
type Backlog struct {
	Entries float64 `json:"entries"`
	Writes  float64 `json:"writes"`
	Seconds float64 `json:"seconds"`
}

// riseThresholdSeconds is how far the lag in the last third of a run must exceed that in the first third to count as
// rising. Smaller differences are noise.
const riseThresholdSeconds = 0.25

// sampler polls each region for its lag once a second. An unreachable region yields no sample and no error, because
// experiments kill regions.
type sampler struct {
	regions map[string]*client.Client

	mu      sync.Mutex
	samples map[[2]string][]Backlog // lag samples, keyed by the name of the replication log and the region that applies it
}

func newSampler(regions []Endpoint) (*sampler, error) {
	s := &sampler{regions: map[string]*client.Client{}, samples: map[[2]string][]Backlog{}}
	for _, r := range regions {
		c, err := r.Client(900 * time.Millisecond) // time out before the next poll
		if err != nil {
			return nil, fmt.Errorf("regions: %w", err)
		}
		s.regions[r.Name] = c
	}
	return s, nil
}

// run samples the replication lag once a second until ctx is done.
func (s *sampler) run(ctx context.Context) {
	Every(ctx, time.Second, s.sample)
	for _, c := range s.regions {
		c.Close()
	}
}

// sample polls all regions concurrently, so that a hanging region does not delay the others.
func (s *sampler) sample() {
	var asking sync.WaitGroup
	for region, c := range s.regions {
		asking.Go(func() {
			var status struct{ Lag map[string]Backlog }
			if c.Get("/status", &status) != nil {
				return
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			for origin, b := range status.Lag {
				if origin != region {
					s.samples[[2]string{origin, region}] = append(s.samples[[2]string{origin, region}], b)
				}
			}
		})
	}
	asking.Wait()
}

// report summarizes the lag samples of each replication link. Call it only after the run method has returned.
func (s *sampler) report() *Lag {
	l := &Lag{}
	for of, samples := range s.samples {
		third := len(samples) / 3
		if third == 0 {
			continue
		}
		link := Link{Origin: of[0], Region: of[1], Samples: len(samples), FirstThird: mean(samples[:third]), LastThird: mean(samples[len(samples)-third:])}
		for _, b := range samples {
			link.Max = Backlog{max(link.Max.Entries, b.Entries), max(link.Max.Writes, b.Writes), max(link.Max.Seconds, b.Seconds)}
		}
		link.Rising = link.LastThird.Seconds-link.FirstThird.Seconds > riseThresholdSeconds
		l.Links = append(l.Links, link)
	}
	slices.SortFunc(l.Links, func(a, b Link) int {
		return cmp.Or(cmp.Compare(a.Origin, b.Origin), cmp.Compare(a.Region, b.Region))
	})
	return l
}

func mean(samples []Backlog) (m Backlog) {
	n := float64(len(samples))
	for _, s := range samples {
		m = Backlog{m.Entries + s.Entries/n, m.Writes + s.Writes/n, m.Seconds + s.Seconds/n}
	}
	return m
}

// Print writes the lag as a table, or nothing if no link was sampled.
func (l *Lag) Print(out io.Writer) {
	if len(l.Links) == 0 {
		return
	}
	t := measure.NewTable("lag", "samples", "first third", "last third", "most", "verdict")
	for _, link := range l.Links {
		verdict := "flat"
		if link.Rising {
			verdict = "RISING"
		}
		t.AppendRow(table.Row{link.Origin + " → " + link.Region, link.Samples, link.FirstThird, link.LastThird, link.Max, verdict})
	}
	fmt.Fprintln(out, t.Render())
}

func (b Backlog) String() string {
	return fmt.Sprintf("%.3f s, %.0f writes, %.0f entries", b.Seconds, b.Writes, b.Entries)
}
