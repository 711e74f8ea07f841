package chaos

import "context"

// StreamDamage is a way to damage the files of a region's NATS stream.
type StreamDamage string

const (
	DamageDelete   StreamDamage = "delete"
	DamageTruncate StreamDamage = "cut"    // drop the last bytes of the stream
	DamageCorrupt  StreamDamage = "garble" // flip one byte of the stream
	DamageRollback StreamDamage = "old"    // replace the stream's files with the older copy made by World.SaveDisks
)

// DamageStream returns a fault that kills a region, damages its stream files as mode says, and restarts the region.
func (w *World) DamageStream(args []string, mode string) (Fault, error) {
	how := StreamDamage(mode)
	effect, ok := map[StreamDamage]string{
		DamageDelete: "is deleted", DamageTruncate: "has lost its last bytes", DamageCorrupt: "has a wrong byte", DamageRollback: "is the one that was saved",
	}[how]
	if !ok {
		return Fault{}, usageErrorf("unknown mode %q: the modes are %s, %s, %s and %s", mode, DamageDelete, DamageTruncate, DamageCorrupt, DamageRollback)
	}
	region, m, err := w.parseLocalRegion(args)
	return w.healedByRestarting(regionProcessName(region), Fault{
		Name:              "harm " + region,
		Inject:            func(ctx context.Context) error { return m.DamageStream(ctx, region, how) },
		EffectDescription: region + " starts again, and its stream " + effect,
	}), err
}
