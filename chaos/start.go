package chaos

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/pangea-db/pangea/region/topology"
)

const progressEvery = time.Second

// Start starts a part with the data it has left, or resumes it, and waits until it serves.
func (w *World) Start(words []string) (Act, error) {
	part, err := w.part(words)
	return Act{Do: func(ctx context.Context) error { return w.start(ctx, part) }, Says: part + " is up"}, err
}

// Launch is Start without the wait.
func (w *World) Launch(words []string) (Act, error) {
	m, err := w.machine()
	if err != nil {
		return Act{}, err
	}
	part, err := w.part(words)
	return Act{
		Do:   func(ctx context.Context) error { return w.withPostgres(ctx, part, m.Launch) },
		Says: part + " runs, and may not serve yet",
	}, err
}

func (w *World) start(ctx context.Context, part string) error {
	return w.withPostgres(ctx, part, w.startOne)
}

// withPostgres starts a region's Postgres before the region.
func (w *World) withPostgres(ctx context.Context, part string, start func(context.Context, string) error) error {
	if r, ok := w.regionOf(part); ok && !r.External() {
		if err := start(ctx, "postgres-"+r.Name); err != nil {
			return err
		}
	}
	return start(ctx, part)
}

// startOne tells each second what it waits for.
func (w *World) startOne(ctx context.Context, part string) error {
	started := make(chan error, 1)
	go func() { started <- w.Processes.Start(ctx, part) }()
	tick := time.NewTicker(progressEvery)
	defer tick.Stop()
	for start := time.Now(); ; {
		select {
		case err := <-started:
			return err
		case <-tick.C:
			fmt.Fprintf(w.Progress, "%3.0fs  waiting for %s%s\n", time.Since(start).Seconds(), part, w.unready(ctx, part))
		}
	}
}

// unready is why a region is not ready, in its own words; other parts say nothing.
func (w *World) unready(ctx context.Context, part string) string {
	if r, ok := w.regionOf(part); ok {
		if s := w.askRegion(ctx, r); s.Reason != "" {
			return ": " + s.Reason
		}
	}
	return ""
}

// regionOf is the region whose process the part is, if it is one.
func (w *World) regionOf(part string) (topology.Region, bool) {
	name, _ := strings.CutPrefix(part, "region-")
	r, err := w.Topology.Region(name)
	return r, err == nil
}
