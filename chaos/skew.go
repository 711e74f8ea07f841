package chaos

import (
	"context"
	"fmt"
	"slices"
	"time"
)

const (
	skewApplyTimeout = 3 * time.Second // how long to wait for a region to apply a new clock skew; it checks several times a second
	skewPollInterval = 50 * time.Millisecond
)

// SkewClock returns a fault that offsets a region's clock: "eu -200ms" sets it back. The offset survives a restart of the
// region. Healing restores the offset configured in topology.yaml.
func (w *World) SkewClock(args []string) (Fault, error) {
	if len(args) != 2 || !slices.Contains(w.Topology.RegionNames(), args[0]) {
		return Fault{}, usageErrorf("name one of %s and a time, such as %s -200ms", formatRegionNames(w.Topology), w.Topology.RegionNames()[0])
	}
	region := args[0]
	by, err := time.ParseDuration(args[1])
	if err != nil {
		return Fault{}, usageErrorf("%q is not a duration: write it as -200ms or 1.5s, negative for a clock that is behind", args[1])
	}
	return Fault{
		Name: fmt.Sprintf("skew %s %v", region, by),
		Inject: func(ctx context.Context) error {
			if err := w.Processes.SkewClock(region, by); err != nil {
				return err
			}
			return w.awaitSkew(ctx, region, by)
		},
		Heal:              func(ctx context.Context) error { return w.resetClockSkew(ctx, region) },
		EffectDescription: fmt.Sprintf("the clock of %s is %s", region, formatClockOffset(by)),
		HealCommand:       "heal " + region,
	}, nil
}

func (w *World) resetClockSkew(ctx context.Context, region string) error {
	if err := w.Processes.ResetClockSkew(region); err != nil {
		return err
	}
	return w.awaitSkew(ctx, region, w.Topology.Clock.Skew[region])
}

// awaitSkew waits until the region reports the wanted clock skew. If the region is paused or unreachable, awaitSkew
// returns at once: the region will apply the skew when it runs again.
func (w *World) awaitSkew(ctx context.Context, region string, want time.Duration) error {
	r, err := w.Topology.Region(region)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, skewApplyTimeout)
	defer cancel()
	for {
		if w.Processes.Paused(regionProcessName(region)) {
			return nil
		}
		s := w.fetchRegionStatus(ctx, r)
		if s.StatusError != "" && ctx.Err() == nil || s.StatusError == "" && s.InjectedClockSkew == want {
			return nil
		}
		if err := Sleep(ctx, skewPollInterval); err != nil {
			return fmt.Errorf("the clock of %s did not step within %v: %w", region, skewApplyTimeout, err)
		}
	}
}

// formatClockOffset describes a clock offset, for example as "2s ahead".
func formatClockOffset(by time.Duration) string {
	switch {
	case by > 0:
		return by.String() + " ahead"
	case by < 0:
		return (-by).String() + " behind"
	}
	return "right"
}
