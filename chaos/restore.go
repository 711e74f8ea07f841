package chaos

import "context"

// SaveDisks returns an action that makes a point-in-time copy of a region's database and NATS stream, for RestoreDisks.
func (w *World) SaveDisks(args []string) (Action, error) {
	region, m, err := w.parseLocalRegion(args)
	return Action{
		Do:                func(ctx context.Context) error { return m.SaveDisks(ctx, region) },
		EffectDescription: "the disks of " + region + " are saved as they are",
	}, err
}

// RestoreDisks returns a fault that replaces a running region's database with the copy made by SaveDisks. With
// wholeMachine, the fault also restores the NATS stream and restarts the region.
func (w *World) RestoreDisks(args []string, wholeMachine bool) (Fault, error) {
	region, m, err := w.parseLocalRegion(args)
	broken := "the database of " + region + " is the one that was saved"
	if wholeMachine {
		broken = region + " starts again, with the database and the stream that were saved"
	}
	return w.healedByRestarting(regionProcessName(region), Fault{
		Name:              "restore " + region,
		Inject:            func(ctx context.Context) error { return m.RestoreDisks(ctx, region, wholeMachine) },
		EffectDescription: broken,
	}), err
}
