package chaos

import (
	"context"
	"slices"
	"strings"
)

// Kill returns a fault that kills the named process with SIGKILL. "eu" is short for "region-eu".
func (w *World) Kill(args []string) (Fault, error) {
	processName, err := w.parseProcessName(args)
	return w.healedByRestarting(processName, Fault{
		Name:              "kill " + processName,
		Inject:            func(context.Context) error { return w.Processes.Kill(processName) },
		EffectDescription: processName + " is dead (kill -9)",
	}), err
}

// Pause returns a fault that suspends a process with SIGSTOP. Its sockets still accept connections, but it does not
// respond.
func (w *World) Pause(args []string) (Fault, error) {
	processName, err := w.parseProcessName(args)
	return w.healedByRestarting(processName, Fault{
		Name:              "pause " + processName,
		Inject:            func(ctx context.Context) error { return w.Processes.Pause(ctx, processName) },
		EffectDescription: processName + " is suspended (kill -STOP)",
	}), err
}

// Destroy returns a fault that kills a region and deletes its database and stream. Its router keeps running. Once
// healed, the region has only the writes that its peers had stored.
func (w *World) Destroy(args []string) (Fault, error) {
	region, err := w.parseRegion(args)
	return w.healedByRestarting(regionProcessName(region), Fault{
		Name:              "destroy " + region,
		Inject:            func(ctx context.Context) error { return w.Processes.Destroy(ctx, region) },
		EffectDescription: region + " is destroyed: its process, its database and its log are gone",
	}), err
}

// healedByRestarting returns a copy of the fault f that is healed by starting the named process again.
func (w *World) healedByRestarting(processName string, f Fault) Fault {
	f.Heal = func(ctx context.Context) error { return w.startAndWait(ctx, processName) }
	f.HealCommand, f.HealWaitsForReady = "start "+strings.TrimPrefix(processName, "region-"), true
	return f
}

// parseProcessName returns the process name given in the command arguments. A region name such as "eu" is expanded to
// "region-eu".
func (w *World) parseProcessName(args []string) (string, error) {
	parts := w.Processes.ProcessNames()
	if len(args) == 1 && slices.Contains(w.Topology.RegionNames(), args[0]) {
		return regionProcessName(args[0]), nil
	}
	if len(args) == 1 && slices.Contains(parts, args[0]) {
		return args[0], nil
	}
	return "", usageErrorf("%q is not one part of the stack: the parts are %s and %s",
		strings.Join(args, " "), formatRegionNames(w.Topology), strings.Join(parts, ", "))
}

// parseRegion returns the region name given in the command arguments. It returns a UsageError unless they name exactly
// one known region.
func (w *World) parseRegion(args []string) (string, error) {
	if len(args) == 1 && slices.Contains(w.Topology.RegionNames(), args[0]) {
		return args[0], nil
	}
	return "", usageErrorf("%q is not one region: the regions are %s", strings.Join(args, " "), formatRegionNames(w.Topology))
}

func regionProcessName(region string) string { return "region-" + region }

// SwapBuild returns a fault that restarts a region with another executable, as in "eu ../old/region". If the
// path is omitted, the region uses the default executable.
func (w *World) SwapBuild(args []string) (Fault, error) {
	program, says := "", " starts again with its own build"
	if len(args) == 2 {
		program, says = args[1], " starts again with another build"
		args = args[:1]
	}
	region, m, err := w.parseLocalRegion(args)
	return Fault{
		Name:   "swap " + region,
		Inject: func(ctx context.Context) error { return m.SwapRegionExecutable(ctx, region, program) },
		Heal: func(ctx context.Context) error {
			if err := m.SwapRegionExecutable(ctx, region, ""); err != nil {
				return err
			}
			return w.startAndWait(ctx, regionProcessName(region))
		},
		EffectDescription: region + says, HealCommand: "swap " + region, HealWaitsForReady: true,
	}, err
}
