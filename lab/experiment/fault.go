package experiment

import (
	"context"
	"fmt"

	"github.com/pangea-db/pangea/chaos"
)

// InjectFault injects f, and adds the fault's name to any error.
func InjectFault(ctx context.Context, f chaos.Fault) error {
	if err := f.Inject(ctx); err != nil {
		return fmt.Errorf("%s: %w", f.Name, err)
	}
	return nil
}

// HealFault heals f, and adds the command that does so to any error. It waits until a lost region serves again.
func HealFault(ctx context.Context, f chaos.Fault) error {
	if err := f.Heal(ctx); err != nil {
		return fmt.Errorf("%s: %w", f.HealCommand, err)
	}
	return nil
}

// WithFault injects f, calls each function of during in order, and heals f. After an error the fault stays in effect.
func WithFault(ctx context.Context, f chaos.Fault, during ...func() error) error {
	if err := InjectFault(ctx, f); err != nil {
		return err
	}
	for _, do := range during {
		if err := do(); err != nil {
			return err
		}
	}
	return HealFault(ctx, f)
}

// SaveDisks makes a point-in-time copy of the region's database and stream, which a later fault can restore.
func (w *World) SaveDisks(ctx context.Context, region string) error {
	save, err := w.Chaos().SaveDisks([]string{region})
	if err != nil {
		return err
	}
	return save.Do(ctx)
}
