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
	"github.com/pangea-db/pangea/internal/parallel"
)

// LagReport summarizes the replication lag between all regions during a load run.
type LagReport struct {
	Links []LinkLag `json:"links"`
}

// LinkLag summarizes how far one region lagged in applying another region's replication log.
type LinkLag struct {
	OriginLog             string             `json:"origin"`
	ReceivingRegion       string             `json:"region"`
	SampleCount           int                `json:"samples"`
	MeanInFirstThirdOfRun ReplicationBacklog `json:"first_third"` // mean backlog over the first third of the samples
	MeanInLastThirdOfRun  ReplicationBacklog `json:"last_third"`
	MaxBacklog            ReplicationBacklog `json:"most"` // maximum of each field over all samples
	IsRising              bool               `json:"rising"`
}

// ReplicationBacklog measures the part of a replication log that a region has not applied yet.
type ReplicationBacklog struct {
	Entries float64 `json:"entries"`
	Writes  float64 `json:"writes"`
	Seconds float64 `json:"seconds"`
}

// risingLagThresholdSeconds is how far the lag in the last third of a run must exceed that in the first third to count as
// rising. Smaller differences are noise.
const risingLagThresholdSeconds = 0.25

// lagSampler polls each region for its lag once a second. An unreachable region yields no sample and no error, because
// experiments kill regions.
type lagSampler struct {
	regions client.Group

	mu      sync.Mutex
	samples map[[2]string][]ReplicationBacklog // lag samples, keyed by the name of the replication log and the region that applies it
}

func newLagSampler(regions []Endpoint) (*lagSampler, error) {
	clients, err := NewClients(regions, 900*time.Millisecond) // time out before the next poll
	if err != nil {
		return nil, fmt.Errorf("regions: %w", err)
	}
	return &lagSampler{regions: clients, samples: map[[2]string][]ReplicationBacklog{}}, nil
}

// run samples the replication lag once a second until ctx is done.
func (s *lagSampler) run(ctx context.Context) {
	RunEvery(ctx, time.Second, s.pollRegions)
	s.regions.Close()
}

// pollRegions polls all regions concurrently, so that a hanging region does not delay the others.
func (s *lagSampler) pollRegions() {
	parallel.ForEach(s.regions, func(_ int, c *client.Client) {
		var status struct{ Lag map[string]ReplicationBacklog }
		if c.Get("/status", &status) != nil {
			return
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		for origin, b := range status.Lag {
			if origin != c.Name {
				s.samples[[2]string{origin, c.Name}] = append(s.samples[[2]string{origin, c.Name}], b)
			}
		}
	})
}

// buildReport summarizes the lag samples of each replication link. Call it only after the run method has returned.
func (s *lagSampler) buildReport() *LagReport {
	l := &LagReport{}
	for of, samples := range s.samples {
		third := len(samples) / 3
		if third == 0 {
			continue
		}
		link := LinkLag{OriginLog: of[0], ReceivingRegion: of[1], SampleCount: len(samples), MeanInFirstThirdOfRun: meanBacklog(samples[:third]), MeanInLastThirdOfRun: meanBacklog(samples[len(samples)-third:])}
		for _, b := range samples {
			link.MaxBacklog = ReplicationBacklog{max(link.MaxBacklog.Entries, b.Entries), max(link.MaxBacklog.Writes, b.Writes), max(link.MaxBacklog.Seconds, b.Seconds)}
		}
		link.IsRising = link.MeanInLastThirdOfRun.Seconds-link.MeanInFirstThirdOfRun.Seconds > risingLagThresholdSeconds
		l.Links = append(l.Links, link)
	}
	slices.SortFunc(l.Links, func(a, b LinkLag) int {
		return cmp.Or(cmp.Compare(a.OriginLog, b.OriginLog), cmp.Compare(a.ReceivingRegion, b.ReceivingRegion))
	})
	return l
}

func meanBacklog(samples []ReplicationBacklog) (m ReplicationBacklog) {
	n := float64(len(samples))
	for _, s := range samples {
		m = ReplicationBacklog{m.Entries + s.Entries/n, m.Writes + s.Writes/n, m.Seconds + s.Seconds/n}
	}
	return m
}

// Print writes the lag as a table, or nothing if no link was sampled.
func (l *LagReport) Print(out io.Writer) {
	if len(l.Links) == 0 {
		return
	}
	t := measure.NewTable("lag", "samples", "first third", "last third", "most", "verdict")
	for _, link := range l.Links {
		verdict := "flat"
		if link.IsRising {
			verdict = "RISING"
		}
		t.AppendRow(table.Row{link.OriginLog + " → " + link.ReceivingRegion, link.SampleCount, link.MeanInFirstThirdOfRun, link.MeanInLastThirdOfRun, link.MaxBacklog, verdict})
	}
	fmt.Fprintln(out, t.Render())
}

func (b ReplicationBacklog) String() string {
	return fmt.Sprintf("%.3f s, %.0f writes, %.0f entries", b.Seconds, b.Writes, b.Entries)
}
