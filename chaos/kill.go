package chaos

import (
	"context"
	"slices"
	"strings"
)

// Kill returns a fault that kills the named process with SIGKILL. "eu" is short for "region-eu".
func (w *World) Kill(words []string) (Fault, error) {
	part, err := w.parseProcessName(words)
	return w.withRestartAsHeal(part, Fault{
		Name:              "kill " + part,
		Inject:            func(context.Context) error { return w.Processes.Kill(part) },
		EffectDescription: part + " is dead (kill -9)",
	}), err
}

// Pause returns a fault that suspends a process with SIGSTOP. Its sockets still accept connections, but it does not
// respond.
func (w *World) Pause(words []string) (Fault, error) {
	part, err := w.parseProcessName(words)
	return w.withRestartAsHeal(part, Fault{
		Name:              "pause " + part,
		Inject:            func(ctx context.Context) error { return w.Processes.Pause(ctx, part) },
		EffectDescription: part + " is suspended (kill -STOP)",
	}), err
}

// Destroy returns a fault that kills a region and deletes its database and stream. Its router keeps running. Once
// healed, the region has only the writes that its peers had stored.
func (w *World) Destroy(words []string) (Fault, error) {
	region, err := w.parseRegion(words)
	return w.withRestartAsHeal(regionProcessName(region), Fault{
		Name:              "destroy " + region,
		Inject:            func(ctx context.Context) error { return w.Processes.Destroy(ctx, region) },
		EffectDescription: region + " is destroyed: its process, its database and its log are gone",
	}), err
}

// withRestartAsHeal returns a copy of the fault f that is healed by starting the named process again.
func (w *World) withRestartAsHeal(part string, f Fault) Fault {
	f.Heal = func(ctx context.Context) error { return w.startAndWait(ctx, part) }
	f.HealCommand, f.HealWaitsForReady = "start "+strings.TrimPrefix(part, "region-"), true
	return f
}

// parseProcessName returns the process name given in the command arguments. A region name such as "eu" is expanded to
// "region-eu".
func (w *World) parseProcessName(words []string) (string, error) {
	parts := w.Processes.ProcessNames()
	if len(words) == 1 && slices.Contains(w.Topology.RegionNames(), words[0]) {
		return regionProcessName(words[0]), nil
	}
	if len(words) == 1 && slices.Contains(parts, words[0]) {
		return words[0], nil
	}
	return "", usageErrorf("%q is not one part of the stack: the parts are %s and %s",
		strings.Join(words, " "), joinRegionNames(w.Topology), strings.Join(parts, ", "))
}

// parseRegion returns the region name given in the command arguments. It returns a UsageError unless they name exactly
// one known region.
func (w *World) parseRegion(words []string) (string, error) {
	if len(words) == 1 && slices.Contains(w.Topology.RegionNames(), words[0]) {
		return words[0], nil
	}
	return "", usageErrorf("%q is not one region: the regions are %s", strings.Join(words, " "), joinRegionNames(w.Topology))
}

func regionProcessName(region string) string { return "region-" + region }
