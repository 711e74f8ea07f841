package chaos

import (
	"context"
	"errors"
	"fmt"

	"github.com/pangea-db/pangea/region"
)

// Heal returns an action that resets network links and clocks to their configured values, and ends database stalls. It
// neither starts processes nor restores data.
//
// Two regions as arguments ("us eu") select the links between them. One region ("eu") selects its links, clock and
// database. No arguments select everything.
func (w *World) Heal(args []string) (Action, error) {
	if len(args) == 0 {
		return Action{
			Do:                w.healAll,
			EffectDescription: "every link and every clock is as in topology.yaml, and no database is stalled; killed, paused or destroyed parts still need a start",
		}, nil
	}
	e, err := parseLinkSet(w.Topology, args)
	if err != nil {
		return Action{}, err
	}
	links := func(ctx context.Context) error {
		return e.forEachPair(func(a, b string) error { return w.Network.ClearFaults(ctx, a, b) })
	}
	if !e.includesAllPeers || e.region == region.Witness {
		a, b := e.endpointNames()
		return Action{Do: links, EffectDescription: fmt.Sprintf("no link between %s and %s is cut, slow or limited", a, b)}, nil
	}
	return Action{
		Do: func(ctx context.Context) error {
			if err := links(ctx); err != nil {
				return err
			}
			return w.healRegion(ctx, e.region)
		},
		EffectDescription: fmt.Sprintf("every link and the clock of %s are as in topology.yaml, and its database is not stalled", e.region),
	}, nil
}

func (w *World) healAll(ctx context.Context) error {
	if err := w.Network.ClearAllFaults(ctx); err != nil {
		return err
	}
	for _, name := range w.Topology.RegionNames() {
		if err := w.healRegion(ctx, name); err != nil {
			return err
		}
	}
	return nil
}

// healRegion removes a region's non-network faults: a full disk, stalled commits and clock skew.
func (w *World) healRegion(ctx context.Context, region string) error {
	if m, ok := w.Processes.(LocalProcesses); ok { // disk and commit faults exist only for local processes, not for containers
		return errors.Join(m.FreeDisk(region), m.ResumeCommits(ctx, region), w.resetClockSkew(ctx, region))
	}
	return w.resetClockSkew(ctx, region)
}
