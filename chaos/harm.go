package chaos

import "context"

// StreamDamage is a way to damage the files of a region's NATS stream.
type Harm string

const (
	HarmDelete Harm = "delete"
	HarmCut    Harm = "cut"    // drop the last bytes of the stream
	HarmGarble Harm = "garble" // flip one byte of the stream
	HarmOld    Harm = "old"    // replace the stream with the copy made by Save
)

// DamageStream returns a fault that kills a region, damages its stream files as mode says, and restarts the region.
func (w *World) Harm(words []string, mode string) (Fault, error) {
	how := Harm(mode)
	effect, ok := map[Harm]string{
		HarmDelete: "is deleted", HarmCut: "has lost its last bytes", HarmGarble: "has a wrong byte", HarmOld: "is the one that was saved",
	}[how]
	if !ok {
		return Fault{}, misuse("unknown mode %q: the modes are %s, %s, %s and %s", mode, HarmDelete, HarmCut, HarmGarble, HarmOld)
	}
	region, m, err := w.onMachine(words)
	return w.stopped(regionPart(region), Fault{
		Name:   "harm " + region,
		Inject: func(ctx context.Context) error { return m.Harm(ctx, region, how) },
		Broken: region + " starts again, and its stream " + effect,
	}), err
}
