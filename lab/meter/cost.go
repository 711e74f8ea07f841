package meter

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	processors "github.com/shirou/gopsutil/v4/cpu"
)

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
