package meter

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	processors "github.com/shirou/gopsutil/v4/cpu"
	"github.com/shirou/gopsutil/v4/process"
)

// resourceUsage is the CPU time that a process tree has used since it was first sampled, and its current resident memory.
type resourceUsage struct {
	cpu time.Duration
	rss int64
}

// cpuTracker accumulates CPU time for each named process tree. Time that was sampled from a child still counts after
// the child exits.
type cpuTracker struct {
	cpuByName    map[string]time.Duration
	lastCPUByPid map[int32]time.Duration // CPU time of each pid at its latest sample
	parentPids   map[int32]int32         // cache of parent pids, which are expensive to look up
	hasBaseline  bool                    // whether the first sample has been taken
}

func newCPUTracker() *cpuTracker {
	return &cpuTracker{cpuByName: map[string]time.Duration{}, lastCPUByPid: map[int32]time.Duration{}, parentPids: map[int32]int32{}}
}

// sample returns the CPU and memory use of each named process tree.
func (a *cpuTracker) sample(ctx context.Context, namesByRootPid map[int32]string) (map[string]resourceUsage, error) {
	pids, err := process.PidsWithContext(ctx)
	if err != nil {
		return nil, fmt.Errorf("list processes: %w", err)
	}
	uses, shared := map[string]resourceUsage{}, map[string]int64{}
	for _, pid := range pids {
		part := a.processTreeName(ctx, pid, namesByRootPid)
		if part == "" {
			continue
		}
		p := &process.Process{Pid: pid}
		times, err := p.TimesWithContext(ctx)
		own, common, gone := memory(ctx, p)
		if err != nil || gone != nil {
			continue // the process has exited
		}
		a.add(part, pid, secondsToDuration(times.User+times.System))
		shared[part] = max(shared[part], common)
		uses[part] = resourceUsage{rss: uses[part].rss + own}
	}
	a.hasBaseline = true
	for part, u := range uses {
		uses[part] = resourceUsage{cpu: a.cpuByName[part], rss: u.rss + shared[part]}
	}
	return uses, nil
}

// processTreeName returns the name of the tracked process tree that contains pid, or "" if there is none.
func (a *cpuTracker) processTreeName(ctx context.Context, pid int32, namesByRootPid map[int32]string) string {
	for pid > 1 && namesByRootPid[pid] == "" {
		if _, known := a.parentPids[pid]; !known {
			a.parentPids[pid], _ = (&process.Process{Pid: pid}).PpidWithContext(ctx) // 0 if the process has exited
		}
		pid = a.parentPids[pid]
	}
	return namesByRootPid[pid]
}

// add charges the CPU time that pid has used since the previous sample to the named process tree.
func (a *cpuTracker) add(treeName string, pid int32, cpu time.Duration) {
	last, known := a.lastCPUByPid[pid]
	if known || a.hasBaseline { // the first sample only sets the baseline
		a.cpuByName[treeName] += max(0, cpu-last)
	}
	a.lastCPUByPid[pid] = cpu
}

// TotalCPU returns the CPU time that processes of the given kinds, and their descendants, use while do runs. The kind
// of a process is its name up to the first "-".
func TotalCPU(ctx context.Context, processes ProcessSet, kinds []string, do func() error) (sum time.Duration, err error) {
	pids, err := processes.Pids()
	if err != nil {
		return 0, err
	}
	costs, err := CPUByProcess(ctx, pids, do)
	for name, cost := range costs {
		if kind, _, _ := strings.Cut(name, "-"); slices.Contains(kinds, kind) {
			sum += cost
		}
	}
	return sum, err
}

// CPUByProcess returns the CPU time that each process uses while do runs, plus the machine's steal time. Live child
// processes count towards their parent, unless pids lists them separately.
func CPUByProcess(ctx context.Context, pids map[string]int, do func() error) (map[string]time.Duration, error) {
	names := map[int32]string{}
	for name, pid := range pids {
		names[int32(pid)] = name //nolint:gosec // a pid fits in 32 bits
	}
	a, before := newCPUTracker(), stealTime(ctx)
	if _, err := a.sample(ctx, names); err != nil {
		return nil, err
	}
	done := do()
	_, err := a.sample(ctx, names)
	a.cpuByName[StealTimeKey] = stealTime(ctx) - before
	return a.cpuByName, errors.Join(done, err)
}

// StealTimeKey is the key under which CPUByProcess reports the CPU time that the hypervisor gave to other guests.
const StealTimeKey = "stolen"

// stealTime returns the machine's cumulative CPU steal time, or 0 if it is unavailable.
func stealTime(ctx context.Context) time.Duration {
	times, err := processors.TimesWithContext(ctx, false)
	if err != nil || len(times) == 0 {
		return 0
	}
	return secondsToDuration(times[0].Steal)
}
