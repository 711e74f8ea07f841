package experiment

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/pangea-db/pangea/gen"
)

// maxInFlight limits the generator's connections, as a client's pool would. Without a limit, a briefly stalled region
// gets a new connection for each waiting operation, and spends seconds accepting them.
const maxInFlight = "600"

// RunGenerator runs the load generator against the experiment's cluster, and calls onStart once it has started. The
// generator gets its own process so that its CPU time can be measured.
func (w *World) RunGenerator(ctx context.Context, onStart func(pid int, priorityRaised bool), flags ...string) (*gen.Result, error) {
	out, err := os.MkdirTemp("", "pangea-gen-")
	if err != nil {
		return nil, fmt.Errorf("make a folder for the load's result: %w", err)
	}
	defer os.RemoveAll(out)
	cmd, err := w.ProgramCommand(ctx, "gen", append([]string{"run", "-in-flight", maxInFlight, "-topology", TempClusterTopologyPath, "-out", out}, flags...)...)
	if err != nil {
		return nil, err
	}
	var said strings.Builder
	cmd.Stdout, cmd.Stderr = &said, &said
	priorityRaised, err := startWithPriority(cmd)
	if err != nil {
		return nil, fmt.Errorf("start gen: %w", err)
	}
	onStart(cmd.Process.Pid, priorityRaised)
	defer context.AfterFunc(ctx, func() { _ = cmd.Process.Signal(os.Interrupt) })()
	if err := cmd.Wait(); err != nil {
		return nil, fmt.Errorf("gen: %w: %s", err, strings.TrimSpace(said.String()))
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return readResult(out)
}

func readResult(folder string) (*gen.Result, error) {
	files, err := filepath.Glob(filepath.Join(folder, "run-*.json"))
	if err != nil || len(files) != 1 {
		return nil, errors.Join(err, fmt.Errorf("gen left %d results", len(files)))
	}
	return gen.ReadResult(files[0])
}
