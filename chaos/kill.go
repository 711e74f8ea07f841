package chaos

import (
	"context"
	"slices"
	"strings"
)

// Kill returns a fault that kills a process with SIGKILL. The argument in words names the process; "eu" is short for
// "region-eu".
func (w *World) Kill(words []string) (Fault, error) {
	part, err := w.parsePart(words)
	return w.healedByStart(part, Fault{
		Name:   "kill " + part,
		Inject: func(context.Context) error { return w.Processes.Kill(part) },
		Effect: part + " is dead (kill -9)",
	}), err
}

// Pause returns a fault that suspends a process with SIGSTOP. Its sockets still accept connections, but it does not
// respond.
func (w *World) Pause(words []string) (Fault, error) {
	part, err := w.parsePart(words)
	return w.healedByStart(part, Fault{
		Name:   "pause " + part,
		Inject: func(ctx context.Context) error { return w.Processes.Pause(ctx, part) },
		Effect: part + " is suspended (kill -STOP)",
	}), err
}

// Destroy returns a fault that kills a region and deletes its database and stream. Its router keeps running. Once
// healed, the region has only the writes that its peers had stored.
func (w *World) Destroy(words []string) (Fault, error) {
	region, err := w.parseRegion(words)
	return w.healedByStart(regionPart(region), Fault{
		Name:   "destroy " + region,
		Inject: func(ctx context.Context) error { return w.Processes.Destroy(ctx, region) },
		Effect: region + " is destroyed: its process, its database and its log are gone",
	}), err
}

// healedByStart returns a copy of the fault f that is healed by starting the named process again.
func (w *World) healedByStart(part string, f Fault) Fault {
	f.Heal = func(ctx context.Context) error { return w.start(ctx, part) }
	f.HealCommand, f.HealWaitsForReady = "start "+strings.TrimPrefix(part, "region-"), true
	return f
}

// parsePart returns the process name given in the command arguments. A region name such as "eu" is expanded to
// "region-eu".
func (w *World) parsePart(words []string) (string, error) {
	parts := w.Processes.PartNames()
	if len(words) == 1 && slices.Contains(w.Topology.RegionNames(), words[0]) {
		return regionPart(words[0]), nil
	}
	if len(words) == 1 && slices.Contains(parts, words[0]) {
		return words[0], nil
	}
	return "", usageErrorf("%q is not one part of the stack: the parts are %s and %s",
		strings.Join(words, " "), regionList(w.Topology), strings.Join(parts, ", "))
}

// parseRegion returns the region name given in the command arguments. It returns a UsageError unless they name exactly
// one known region.
func (w *World) parseRegion(words []string) (string, error) {
	if len(words) == 1 && slices.Contains(w.Topology.RegionNames(), words[0]) {
		return words[0], nil
	}
	return "", usageErrorf("%q is not one region: the regions are %s", strings.Join(words, " "), regionList(w.Topology))
}

func regionPart(region string) string { return "region-" + region }
