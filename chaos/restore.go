package chaos

import "context"

// Save returns an action that makes a point-in-time copy of a region's database and NATS stream, for RestoreDisks.
func (w *World) Save(words []string) (Action, error) {
	region, m, err := w.parseLocalRegion(words)
	return Action{
		Do:     func(ctx context.Context) error { return m.Save(ctx, region) },
		Effect: "the disks of " + region + " are saved as they are",
	}, err
}

// Restore returns a fault that replaces a running region's database with the copy made by SaveDisks. If machine is
// true, the fault simulates a restore of the whole machine: it also restores the NATS stream and restarts the region.
func (w *World) Restore(words []string, machine bool) (Fault, error) {
	region, m, err := w.parseLocalRegion(words)
	broken := "the database of " + region + " is the one that was saved"
	if machine {
		broken = region + " starts again, with the database and the stream that were saved"
	}
	return w.healedByStart(regionPart(region), Fault{
		Name:   "restore " + region,
		Inject: func(ctx context.Context) error { return m.Restore(ctx, region, machine) },
		Effect: broken,
	}), err
}
