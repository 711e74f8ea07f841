package chaos

import (
	"context"
	"fmt"
)

// StallMode selects how the commits of a database are blocked or delayed.
type StallMode string

const (
	StallWrite    StallMode = "write"  // transactions block before they commit
	StallResponse StallMode = "answer" // transactions become durable, but COMMIT does not return
	StallSlow     StallMode = "slow"   // each commit takes 100 ms more
)

// Stall returns a fault that blocks or delays the commits of a region's database. Reads continue.
func (w *World) Stall(words []string, mode string) (Fault, error) {
	how := StallMode(mode)
	effect, ok := map[StallMode]string{
		StallWrite:    "nothing that %s writes is committed",
		StallResponse: "what %s writes is committed, but not acknowledged to it",
		StallSlow:     "each commit of %s takes 100 ms more",
	}[how]
	if !ok {
		return Fault{}, usageErrorf("unknown mode %q: the modes are %s, %s and %s", mode, StallWrite, StallResponse, StallSlow)
	}
	region, m, err := w.parseLocalRegion(words)
	return Fault{
		Name:        "stall " + region,
		Inject:      func(ctx context.Context) error { return m.Stall(ctx, region, how) },
		Heal:        func(ctx context.Context) error { return m.Unstall(ctx, region) },
		Effect:      fmt.Sprintf(effect, region),
		HealCommand: "heal " + region,
	}, err
}
