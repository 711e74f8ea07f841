package experiment

import (
	"context"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/chaos"
)

// InjectFault injects f, and adds the fault's name to any error.
func InjectFault(ctx context.Context, f chaos.Fault) error {
	if err := f.Inject(ctx); err != nil {
		return fmt.Errorf("%s: %w", f.Name, err)
	}
	return nil
}

// HealFault heals f and returns how long that took. For a lost region, this is the time until the region serves again.
func HealFault(ctx context.Context, f chaos.Fault) (time.Duration, error) {
	begun := time.Now()
	if err := f.Heal(ctx); err != nil {
		return 0, fmt.Errorf("%s: %w", f.HealCommand, err)
	}
	return time.Since(begun), nil
}

// SaveDisks makes a point-in-time copy of the region's database and stream, which a later fault can restore.
func (w *World) SaveDisks(ctx context.Context, region string) error {
	save, err := w.Chaos().SaveDisks([]string{region})
	if err != nil {
		return err
	}
	return save.Do(ctx)
}
