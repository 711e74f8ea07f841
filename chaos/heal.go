package chaos

import (
	"context"
	"errors"
	"fmt"

	"github.com/pangea-db/pangea/region"
)

// Heal returns an action that resets links and clocks to their configured values and ends database stalls. words
// selects the links of a pair ("us eu"), the links, clock and database of one region ("eu"), or, if empty, everything.
// The action neither starts processes nor restores data.
func (w *World) Heal(words []string) (Act, error) {
	if len(words) == 0 {
		return Act{
			Do:   w.healAll,
			Says: "every link and every clock is as in topology.yaml, and no database is stalled; killed, paused or destroyed parts still need a start",
		}, nil
	}
	e, err := parseExtent(w.Topology, words)
	if err != nil {
		return Act{}, err
	}
	links := func(ctx context.Context) error {
		return e.each(func(a, b string) error { return w.Network.Restore(ctx, a, b) })
	}
	if !e.all || e.region == region.Witness {
		a, b := e.ends()
		return Act{Do: links, Says: fmt.Sprintf("no link between %s and %s is cut, slow or limited", a, b)}, nil
	}
	return Act{
		Do: func(ctx context.Context) error {
			if err := links(ctx); err != nil {
				return err
			}
			return w.mend(ctx, e.region)
		},
		Says: fmt.Sprintf("every link and the clock of %s are as in topology.yaml, and its database is not stalled", e.region),
	}, nil
}

func (w *World) healAll(ctx context.Context) error {
	if err := w.Network.RestoreAll(ctx); err != nil {
		return err
	}
	for _, name := range w.Topology.Names() {
		if err := w.mend(ctx, name); err != nil {
			return err
		}
	}
	return nil
}

// healRegion removes a region's non-network faults: a full disk, stalled commits and clock skew.
func (w *World) mend(ctx context.Context, region string) error {
	return errors.Join(w.free(region), w.unstall(ctx, region), w.unskew(ctx, region))
}
