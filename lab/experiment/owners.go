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

// AwaitHandleOwners waits until each of homeRegions again owns its configured share of the handles (unique names).
// Ownership may have failed over to another region during a fault.
func (w *World) AwaitHandleOwners(ctx context.Context, homeRegions ...string) error {
	var reason error
	err := PollUntil(ctx, ownershipTimeout, 100*time.Millisecond, func() (bool, error) {
		last := reason
		if reason = w.CheckHandleOwners(w.Topology.RegionNames(), homeRegions); reason != nil && (last == nil || last.Error() != reason.Error()) {
			w.Logf("waiting: %v", reason)
		}
		return reason == nil, nil
	})
	if err != nil {
		return fmt.Errorf("%w: %w", err, reason)
	}
	return nil
}

// CheckHandleOwners returns an error if one of askedRegions refuses writes to handles (unique names), or reports that
// ownership has not failed back to all homeRegions.
func (w *World) CheckHandleOwners(askedRegions, homeRegions []string) error {
	for _, name := range askedRegions {
		var world region.WorldStatus
		if err := w.Regions[name].Get("/world", &world); err != nil {
			return fmt.Errorf("read the owners of handles from %s: %w", name, err)
		}
		if !world.AcceptsClaims {
			return fmt.Errorf("%s is not the leader for any handle: %s", name, world.RejectionReason)
		}
		for _, h := range world.Homes {
			if h.Owner != h.Home && slices.Contains(homeRegions, h.Home) {
				return fmt.Errorf("%s owns the handles of %s", h.Owner, h.Home)
			}
		}
	}
	return nil
}
