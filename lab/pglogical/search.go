package pglogical

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/lab/load"
)

const (
	// bisectionSteps is the number of steps in the binary search for the highest sustainable rate.
	bisectionSteps = 5
	// rateSafetyFactor scales down the rate found in the short tuning runs before the full-length rounds use it. A rate that
	// holds briefly may not hold for longer.
	rateSafetyFactor = 0.95
)

// findBestLoad returns the load with the client count and rate at which the system s performs best. If the flag
// -clients is set, it uses that count without trying others.
func (t *benchmark) findBestLoad(ctx context.Context, s systemUnderTest, rows int) (load.Load, error) {
	l := load.Load{Operation: load.Put, RowsPerRequest: rows, Connections: t.Int("clients"), Seed: t.Int("seed"), Duration: t.results.Duration}
	if l.Connections > 0 {
		return l, nil
	}
	t.Logf("search, %s: %s starts", batchSizeCaption(rows), s.name)
	var tried []*measurement
	err := s.withInstance(ctx, func(r runningSystem) (err error) {
		tried, err = t.tuneClientsAndRate(ctx, s, r, l.WithRate(0, t.Duration("search")))
		return err
	})
	if err != nil {
		return l, fmt.Errorf("%s: %w", s.name, err)
	}
	t.results.TuningRuns = append(t.results.TuningRuns, tried...)
	found := bestMeasurement(tried)
	l.Connections, l.Rate = found.Load.Connections, found.Load.Rate*rateSafetyFactor
	return l, nil
}

// tuneClientsAndRate tries each client count. If replication does not keep up with the fastest count, it bisects for a sustainable
// rate.
func (t *benchmark) tuneClientsAndRate(ctx context.Context, s systemUnderTest, r runningSystem, l load.Load) (tried []*measurement, err error) {
	clients := s.clientCountsToTry
	if l.RowsPerRequest > 1 {
		clients = s.batchClientCountsToTry
	}
	for _, l.Connections = range clients {
		m, err := t.measure(ctx, s.name, r, l)
		if err != nil {
			return nil, err
		}
		tried = append(tried, m)
	}
	fastest := slices.MaxFunc(tried, compareByRate)
	if fastest.replicationKeptUp() {
		return tried, nil
	}
	l.Connections = fastest.Load.Connections
	low, high := 0.0, fastest.AchievedRate
	for range bisectionSteps {
		l.Rate = (low + high) / 2
		m, err := t.measure(ctx, s.name, r, l)
		if err != nil {
			return nil, err
		}
		tried = append(tried, m)
		if m.replicationKeptUp() {
			low = l.Rate
		} else {
			high = l.Rate
		}
	}
	return tried, nil
}

// bestMeasurement returns the fastest measurement in which replication kept up, or the fastest overall if there is
// none.
func bestMeasurement(tried []*measurement) *measurement {
	flat := slices.DeleteFunc(slices.Clone(tried), func(m *measurement) bool { return !m.replicationKeptUp() })
	if len(flat) == 0 {
		flat = tried
	}
	return slices.MaxFunc(flat, compareByRate)
}

func compareByRate(a, b *measurement) int { return cmp.Compare(a.AchievedRate, b.AchievedRate) }
