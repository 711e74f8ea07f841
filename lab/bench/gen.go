package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/meter"
)

// inFlight bounds the connections: clients have pools of them. Without a bound a region that
// is busy for a moment gets one more for each operation that waits, as at the start, when
// there are none; making them keeps it busy for seconds.
const inFlight = 600

// load runs the generator in a process of its own, as its CPU is to be told apart. Interrupted, it
// ends the generator in order. The runs of a bench meet on the same keys, with operations of their own.
func (r *Report) load(ctx context.Context, w *experiment.World, m *meter.Meter, way string, round int, duration time.Duration) (*gen.Result, error) {
	out, err := os.MkdirTemp("", "pangea-bench-")
	if err != nil {
		return nil, fmt.Errorf("make a place for the load's result: %w", err)
	}
	defer os.RemoveAll(out)
	cmd, err := w.Program(ctx, "gen", "run", "-rate", fmt.Sprint(r.Rate), "-reads", fmt.Sprint(r.Reads), "-duration", duration.String(),
		"-mix", r.Mix, "-keys", fmt.Sprint(r.Keys), "-seed", fmt.Sprint(r.Seed+uint64(round)),
		"-in-flight", fmt.Sprint(inFlight), "-prefix", "bench-", "-topology", experiment.FreshTopology, "-out", out,
		fmt.Sprintf("-straight=%t", way == straight))
	if err != nil {
		return nil, err
	}
	var said strings.Builder
	cmd.Stdout, cmd.Stderr = &said, &said
	if r.First, err = startFirst(cmd); err != nil {
		return nil, fmt.Errorf("start gen: %w", err)
	}
	m.Watch("gen", cmd.Process.Pid)
	stop := context.AfterFunc(ctx, func() { _ = cmd.Process.Signal(os.Interrupt) })
	defer stop()
	if err := cmd.Wait(); err != nil {
		return nil, fmt.Errorf("gen: %w: %s", err, strings.TrimSpace(said.String()))
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	files, err := filepath.Glob(filepath.Join(out, "run-*.json"))
	if err != nil || len(files) != 1 {
		return nil, errors.Join(err, fmt.Errorf("gen left %d results", len(files)))
	}
	return gen.ReadResult(files[0])
}
