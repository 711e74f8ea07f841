package erasure

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/people"
)

// eraseUnderFaults requests the erasures of r while one region is partitioned for at least log_age. During the
// partition a second region is killed and a third is restored from a backup.
func (t *trial) orderUnderFaults(ctx context.Context, r *round) error {
	cut, err := t.Chaos().Partition([]string{cutOff}, "refuse")
	kill, err2 := t.Chaos().Kill([]string{killed})
	restore, err3 := t.Chaos().Restore([]string{restored}, true)
	if err := errors.Join(err, err2, err3); err != nil {
		return err
	}
	if err := experiment.InjectFault(ctx, cut); err != nil {
		return err
	}
	begun := time.Now()
	if err := t.order(r, killed, restored); err != nil {
		return err
	}
	for _, fault := range []chaos.Fault{kill, restore} {
		if err := suffer(ctx, fault); err != nil {
			return err
		}
	}
	if err := chaos.Wait(ctx, t.Duration("age")-time.Since(begun)); err != nil {
		return err
	}
	if err := t.writeLate(r); err != nil {
		return err
	}
	_, err = experiment.HealFault(ctx, cut)
	r.Faults = time.Since(begun)
	return err
}

func suffer(ctx context.Context, fault chaos.Fault) error {
	if err := experiment.InjectFault(ctx, fault); err != nil {
		return err
	}
	_, err := experiment.HealFault(ctx, fault)
	return err
}

// writeLate writes each erased person again in the partitioned region, and counts the erasures that report waiting for
// that region.
func (t *trial) writeLate(r *round) error {
	for _, o := range r.orders {
		if s, err := o.Status(t.Regions[cutOff]); !errors.Is(err, people.Unheard) {
			return fmt.Errorf("%s is cut off, and should not know the erasure %s: %+v, %w", cutOff, o.ID, s, err)
		}
		r.Late += t.people.WriteLate(o.Person, t.Regions[cutOff])
		if s, err := o.Status(t.Regions[killed]); err == nil && s.Stage == "deleting" && slices.Contains(s.WaitsFor, cutOff) {
			r.Held++
		}
	}
	return nil
}
