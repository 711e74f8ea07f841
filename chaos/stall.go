package chaos

import (
	"context"
	"fmt"
)

// StallMode selects how the commits of a database are blocked or delayed.
type Stall string

const (
	StallWrite  Stall = "write"  // transactions block before they commit
	StallAnswer Stall = "answer" // transactions become durable, but COMMIT does not return
	StallSlow   Stall = "slow"   // each commit takes 100 ms more
)

// Stall returns a fault that blocks or delays the commits of a region's database. Reads continue.
func (w *World) Stall(words []string, mode string) (Fault, error) {
	how := Stall(mode)
	effect, ok := map[Stall]string{
		StallWrite:  "nothing that %s writes is committed",
		StallAnswer: "what %s writes is committed, but not acknowledged to it",
		StallSlow:   "each commit of %s takes 100 ms more",
	}[how]
	if !ok {
		return Fault{}, misuse("unknown mode %q: the modes are %s, %s and %s", mode, StallWrite, StallAnswer, StallSlow)
	}
	region, m, err := w.onMachine(words)
	return Fault{
		Name:   "stall " + region,
		Inject: func(ctx context.Context) error { return m.Stall(ctx, region, how) },
		Heal:   func(ctx context.Context) error { return m.Unstall(ctx, region) },
		Broken: fmt.Sprintf(effect, region),
		Cure:   "heal " + region,
	}, err
}

// unstall undoes Stall. It does nothing for a stack in containers.
func (w *World) unstall(ctx context.Context, region string) error {
	if m, err := w.machine(); err == nil {
		return m.Unstall(ctx, region)
	}
	return nil
}
