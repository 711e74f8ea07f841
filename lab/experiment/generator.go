package experiment

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/shirou/gopsutil/v4/process"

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

// startWithPriority starts cmd and reports whether its scheduling priority could be raised. The load generator stands
// in for clients on separate machines; if it competed with the regions for a CPU, it would measure its own scheduling
// delay.
func startWithPriority(cmd *exec.Cmd) (bool, error) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // Ctrl-C must reach the child only through context cancellation
	if err := cmd.Start(); err != nil {
		return false, err
	}
	return RaisePriority(cmd.Process.Pid), nil
}

// RaisePriority raises the scheduling priority of the session leader pid and its descendants, and reports whether it
// succeeded. It requires root. It renices autogroups rather than processes, because Linux divides CPU time by session.
func RaisePriority(pid int) bool {
	const priority = "-15"
	if enabled, _ := os.ReadFile("/proc/sys/kernel/sched_autogroup_enabled"); pid <= 1 || string(enabled) != "1\n" {
		return false
	}
	children, _ := (&process.Process{Pid: int32(pid)}).Children() //nolint:gosec // a pid fits in 32 bits
	for _, child := range children {
		RaisePriority(int(child.Pid)) // ignore failure: the child may have exited
	}
	return os.WriteFile(fmt.Sprintf("/proc/%d/autogroup", pid), []byte(priority), 0) == nil
}
