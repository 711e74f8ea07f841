package experiment

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
)

// ownershipTimeout limits the wait for a recovered region to regain ownership of its handles (unique names). The region
// must first be healthy for 30 s.
const ownershipTimeout = 2 * time.Minute

// AwaitHandleOwners waits until all regions agree that each region in homes owns the handles (unique names) that
// topology.yaml assigns to it. After a fault, another region may still own them.
func (w *World) AwaitHandleOwners(ctx context.Context, homes ...string) error {
	var reason error
	err := PollUntil(ctx, ownershipTimeout, 100*time.Millisecond, func() (bool, error) {
		last := reason
		if reason = w.checkHandleOwners(homes); reason != nil && (last == nil || last.Error() != reason.Error()) {
			w.Logf("waiting: %v", reason)
		}
		return reason == nil, nil
	})
	if err != nil {
		return fmt.Errorf("%w: %w", err, reason)
	}
	return nil
}

// checkHandleOwners returns an error if any region refuses writes to handles (unique names). It also fails if the handles
// assigned to a region in homes are still failed over to another region.
func (w *World) checkHandleOwners(homes []string) error {
	for _, name := range w.Topology.RegionNames() {
		var world region.WorldStatus
		if err := w.Regions[name].Get("/world", &world); err != nil {
			return fmt.Errorf("read the owners of handles from %s: %w", name, err)
		}
		if !world.AcceptsClaims {
			return fmt.Errorf("%s is not the leader for any handle: %s", name, world.RejectionReason)
		}
		for _, h := range world.Homes {
			if h.Owner != h.Home && slices.Contains(homes, h.Home) {
				return fmt.Errorf("%s owns the handles of %s", h.Owner, h.Home)
			}
		}
	}
	return nil
}
