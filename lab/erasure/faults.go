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

// eraseUnderFaults requests the erasures of round r while one region is partitioned for at least the log retention time
// (log_age). During the partition a second region is killed and a third is restored from a backup.
func (t *experimentRun) eraseUnderFaults(ctx context.Context, r *erasureRound) error {
	cut, err := t.Chaos().Partition([]string{partitionedRegion}, "refuse")
	kill, err2 := t.Chaos().Kill([]string{killedRegion})
	restore, err3 := t.Chaos().RestoreDisks([]string{restoredRegion}, true)
	if err := errors.Join(err, err2, err3); err != nil {
		return err
	}
	if err := experiment.InjectFault(ctx, cut); err != nil {
		return err
	}
	begun := time.Now()
	if err := t.requestErasures(r, killedRegion, restoredRegion); err != nil {
		return err
	}
	for _, fault := range []chaos.Fault{kill, restore} {
		if err := experiment.WithFault(ctx, fault); err != nil {
			return err
		}
	}
	if err := chaos.Sleep(ctx, t.Duration("age")-time.Since(begun)); err != nil {
		return err
	}
	if err := t.writeAfterErasure(r); err != nil {
		return err
	}
	err = experiment.HealFault(ctx, cut)
	r.FaultDuration = time.Since(begun)
	return err
}

// writeAfterErasure writes new data for each erased person to the partitioned region, which has not received the erasures yet.
// It also counts the erasures whose status says that they are waiting for that region.
func (t *experimentRun) writeAfterErasure(r *erasureRound) error {
	for _, o := range r.erasures {
		if s, err := o.Status(t.Regions[partitionedRegion]); !errors.Is(err, people.ErrUnknownErasure) {
			return fmt.Errorf("%s is cut off, and should not know the erasure %s: %+v, %w", partitionedRegion, o.ID, s, err)
		}
		r.WritesAfterErasure += t.people.WriteAfterErasure(o.Person, t.Regions[partitionedRegion])
		if s, err := o.Status(t.Regions[killedRegion]); err == nil && s.Stage == "deleting" && slices.Contains(s.WaitsFor, partitionedRegion) {
			r.ErasuresBlockedByPartition++
		}
	}
	return nil
}
