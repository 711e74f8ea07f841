package chaos

import "context"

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
