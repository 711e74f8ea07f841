package chaos

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/pangea-db/pangea/region/topology"
)

const progressInterval = time.Second

// Start returns an action that starts or resumes a process with its existing data, and waits until it is ready.
func (w *World) Start(words []string) (Action, error) {
	part, err := w.parseProcessName(words)
	return Action{Do: func(ctx context.Context) error { return w.startAndWait(ctx, part) }, EffectDescription: part + " is up"}, err
}

// StartWithoutWaiting is like Start, but its action does not wait for the process to become ready.
func (w *World) StartWithoutWaiting(words []string) (Action, error) {
	m, err := w.localProcesses()
	if err != nil {
		return Action{}, err
	}
	part, err := w.parseProcessName(words)
	return Action{
		Do:                func(ctx context.Context) error { return w.startWithPostgres(ctx, part, m.StartWithoutWaiting) },
		EffectDescription: part + " runs, and may not serve yet",
	}, err
}

func (w *World) startAndWait(ctx context.Context, part string) error {
	return w.startWithPostgres(ctx, part, w.startWithProgress)
}

// startWithPostgres calls the start function for the named process. If that process is a region with a local database,
// the region's Postgres is started first.
func (w *World) startWithPostgres(ctx context.Context, part string, start func(context.Context, string) error) error {
	if r, ok := w.regionOfProcess(part); ok && !r.HasExternalDatabase() {
		if err := start(ctx, "postgres-"+r.Name); err != nil {
			return err
		}
	}
	return start(ctx, part)
}

// startWithProgress starts one process and prints a progress line every second until the process is ready.
func (w *World) startWithProgress(ctx context.Context, part string) error {
	started := make(chan error, 1)
	go func() { started <- w.Processes.Start(ctx, part) }()
	tick := time.NewTicker(progressInterval)
	defer tick.Stop()
	for start := time.Now(); ; {
		select {
		case err := <-started:
			return err
		case <-tick.C:
			fmt.Fprintf(w.Progress, "%3.0fs  waiting for %s%s\n", time.Since(start).Seconds(), part, w.notReadySuffix(ctx, part))
		}
	}
}

// notReadySuffix returns ": " and the reason why a region is not ready, to append to a progress line. It returns "" if
// the named process is not a region or gives no reason.
func (w *World) notReadySuffix(ctx context.Context, part string) string {
	if r, ok := w.regionOfProcess(part); ok {
		if s := w.fetchRegionStatus(ctx, r); s.NotReadyReason != "" {
			return ": " + s.NotReadyReason
		}
	}
	return ""
}

// regionOfProcess returns the region for a process name such as "region-eu", and false for other processes.
func (w *World) regionOfProcess(part string) (topology.Region, bool) {
	name, _ := strings.CutPrefix(part, "region-")
	r, err := w.Topology.Region(name)
	return r, err == nil
}
