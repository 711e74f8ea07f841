package meter

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	processors "github.com/shirou/gopsutil/v4/cpu"
)

// Cost is the processor time that some parts take, with all their descendants, while something is done. The kinds are the
// names of parts up to the "-".
func Cost(ctx context.Context, parts Parts, kinds []string, do func() error) (sum time.Duration, err error) {
	pids, err := parts.Pids()
	if err != nil {
		return 0, err
	}
	costs, err := Costs(ctx, pids, do)
	for name, cost := range costs {
		if kind, _, _ := strings.Cut(name, "-"); slices.Contains(kinds, kind) {
			sum += cost
		}
	}
	return sum, err
}

// Costs is the processor time of each named process while something is done. It includes descendants that have no name and
// still run in the end. Under the name Stolen it has the time that the host of a virtual machine gave to others.
func Costs(ctx context.Context, pids map[string]int, do func() error) (map[string]time.Duration, error) {
	names := map[int32]string{}
	for name, pid := range pids {
		names[int32(pid)] = name //nolint:gosec // a pid
	}
	a, before := newAccount(), stolen(ctx)
	if _, err := a.look(ctx, names); err != nil {
		return nil, err
	}
	done := do()
	_, err := a.look(ctx, names)
	a.cpu[Stolen] = stolen(ctx) - before
	return a.cpu, errors.Join(done, err)
}

// Stolen is a name in the result of Costs.
const Stolen = "stolen"

// stolen is 0 where the system does not tell.
func stolen(ctx context.Context) time.Duration {
	times, err := processors.TimesWithContext(ctx, false)
	if err != nil || len(times) == 0 {
		return 0
	}
	return seconds(times[0].Steal)
}
