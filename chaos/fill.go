package chaos

import "context"

// FillDisk returns a fault that uses up all free space on the disk of a region's database.
func (w *World) FillDisk(args []string) (Fault, error) {
	region, m, err := w.parseLocalRegion(args)
	return Fault{
		Name:   "fill " + region,
		Inject: func(context.Context) error { return m.FillDisk(region) },
		Heal: func(ctx context.Context) error { // Postgres exits when it cannot write its WAL, so start it again
			if err := m.FreeDisk(region); err != nil {
				return err
			}
			return w.startAndWait(ctx, regionProcessName(region))
		},
		EffectDescription: "the disk of the database of " + region + " is full",
		HealCommand:       "heal " + region + ", start " + region,
		HealWaitsForReady: true,
	}, err
}
