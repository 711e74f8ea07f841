package chaos

import (
	"context"
	"fmt"
)

// StallMode selects how the commits of a database are blocked or delayed.
type StallMode string

const (
	StallBeforeCommit   StallMode = "write"  // transactions block before they commit
	StallCommitResponse StallMode = "answer" // transactions become durable, but COMMIT does not return
	StallSlowCommits    StallMode = "slow"   // each commit takes 100 ms more
)

// StallCommits returns a fault that blocks or delays the commits of a region's database. Reads continue.
func (w *World) StallCommits(args []string, mode string) (Fault, error) {
	how := StallMode(mode)
	effect, ok := map[StallMode]string{
		StallBeforeCommit:   "nothing that %s writes is committed",
		StallCommitResponse: "what %s writes is committed, but not acknowledged to it",
		StallSlowCommits:    "each commit of %s takes 100 ms more",
	}[how]
	if !ok {
		return Fault{}, usageErrorf("unknown mode %q: the modes are %s, %s and %s", mode, StallBeforeCommit, StallCommitResponse, StallSlowCommits)
	}
	region, m, err := w.parseLocalRegion(args)
	return Fault{
		Name:              "stall " + region,
		Inject:            func(ctx context.Context) error { return m.StallCommits(ctx, region, how) },
		Heal:              func(ctx context.Context) error { return m.ResumeCommits(ctx, region) },
		EffectDescription: fmt.Sprintf(effect, region),
		HealCommand:       "heal " + region,
	}, err
}
