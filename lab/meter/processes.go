package meter

import (
	"context"
	"fmt"
	"time"

	"github.com/shirou/gopsutil/v4/process"
)

// usage is the CPU time that a process tree has used since it was first sampled, and its current resident memory.
type usage struct {
	cpu time.Duration
	rss int64
}

// cpuTracker accumulates CPU time for each named process tree. Time that was sampled from a child still counts after
// the child exits.
type cpuTracker struct {
	cpu     map[string]time.Duration
	last    map[int32]time.Duration // CPU time of each pid at its latest sample
	parent  map[int32]int32         // cache of parent pids, which are expensive to look up
	sampled bool                    // whether the first sample has been taken
}

func newCPUTracker() *cpuTracker {
	return &cpuTracker{cpu: map[string]time.Duration{}, last: map[int32]time.Duration{}, parent: map[int32]int32{}}
}

// sample returns the usage of each process in parts, which maps pids to names, including all its descendants.
func (a *cpuTracker) sample(ctx context.Context, parts map[int32]string) (map[string]usage, error) {
	pids, err := process.PidsWithContext(ctx)
	if err != nil {
		return nil, fmt.Errorf("list processes: %w", err)
	}
	uses, shared := map[string]usage{}, map[string]int64{}
	for _, pid := range pids {
		part := a.ownerOf(ctx, pid, parts)
		if part == "" {
			continue
		}
		p := &process.Process{Pid: pid}
		times, err := p.TimesWithContext(ctx)
		own, common, gone := memory(ctx, p)
		if err != nil || gone != nil {
			continue // the process has exited
		}
		a.add(part, pid, seconds(times.User+times.System))
		shared[part] = max(shared[part], common)
		uses[part] = usage{rss: uses[part].rss + own}
	}
	a.sampled = true
	for part, u := range uses {
		uses[part] = usage{cpu: a.cpu[part], rss: u.rss + shared[part]}
	}
	return uses, nil
}

// ownerOf returns the name of the tracked process tree that contains pid, or "" if there is none. The map parts holds
// the name of each tree's root process.
func (a *cpuTracker) ownerOf(ctx context.Context, pid int32, parts map[int32]string) string {
	for pid > 1 && parts[pid] == "" {
		if _, known := a.parent[pid]; !known {
			a.parent[pid], _ = (&process.Process{Pid: pid}).PpidWithContext(ctx) // 0 if the process has exited
		}
		pid = a.parent[pid]
	}
	return parts[pid]
}

// add charges the CPU time that pid has used since the previous sample to the process tree named part.
func (a *cpuTracker) add(part string, pid int32, cpu time.Duration) {
	last, known := a.last[pid]
	if known || a.sampled { // the first sample only sets the baseline
		a.cpu[part] += max(0, cpu-last)
	}
	a.last[pid] = cpu
}
