package sale

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/region"
)

// purchaseOutcome classifies the response to a purchase.
type purchaseOutcome int

const (
	sold       purchaseOutcome = iota
	soldOut                    // refused because no units appear to be left
	refused                    // refused for another reason
	noResponse                 // the outcome is unknown: the unit may be sold
)

func outcomeOf(err error) purchaseOutcome {
	p, responded := errors.AsType[*request.Problem](err)
	switch {
	case err == nil:
		return sold
	case errors.Is(err, request.SoldOut):
		return soldOut
	case errors.Is(err, client.ErrNotSent), responded && (p.Status < 500 || p.Status == http.StatusServiceUnavailable):
		return refused
	}
	return noResponse
}

// saleStrategy is one way to implement a sale.
type saleStrategy struct {
	name         string
	addInventory func(ctx context.Context, w *experiment.World, units int) error
	buy          func(at *client.Client, buyer int) purchaseOutcome
}

// writeAndAwaitReplication sends r to highDemandRegion and waits until all regions have applied it.
func writeAndAwaitReplication(ctx context.Context, w *experiment.World, r request.Request) error {
	if _, err := w.Regions[highDemandRegion].Call(r); err != nil {
		return fmt.Errorf("%s %s: %w", r.Method, r.Path, err)
	}
	_, err := w.AwaitReplication(ctx)
	return err
}

func stockStrategy(key string) saleStrategy {
	return saleStrategy{
		name: "stock",
		addInventory: func(ctx context.Context, w *experiment.World, units int) error {
			return writeAndAwaitReplication(ctx, w, request.AddStock(key, int64(units)))
		},
		buy: func(at *client.Client, _ int) purchaseOutcome {
			_, err := at.Call(request.TakeStock(key, 1))
			return outcomeOf(err)
		},
	}
}

// unitsLeft returns the highest number of remaining units that any region reports for the stock key.
func unitsLeft(w *experiment.World, key string) (most int64, err error) {
	for _, c := range w.Regions {
		a, err := c.Call(request.Read(region.Stock.String(), key))
		if err != nil {
			return 0, err
		}
		most = max(most, a.Left)
	}
	return most, nil
}

// counterStrategy returns a strategy that decrements a counter, and increments it again if the result is negative. In a
// single database this would never oversell.
func counterStrategy(key string) saleStrategy {
	return saleStrategy{
		name: "counter",
		addInventory: func(ctx context.Context, w *experiment.World, units int) error {
			return writeAndAwaitReplication(ctx, w, request.AddToCounter(key, int64(units)))
		},
		buy: func(at *client.Client, _ int) purchaseOutcome {
			a, err := at.Call(request.AddToCounter(key, -1))
			if err != nil || a.Value[0] != '-' {
				return outcomeOf(err)
			}
			_, _ = at.Call(request.AddToCounter(key, 1)) // undo the decrement; a failure is ignored, because it cannot cause overselling
			return soldOut
		},
	}
}

// uniqueNamePerUnitStrategy returns a strategy that represents each unit by a handle (unique name), which the buyer claims. Each buyer
// is given an unclaimed name, so a sale costs one request; a real shop would have to search for a free name.
func uniqueNamePerUnitStrategy(prefix string) saleStrategy {
	var free chan string
	return saleStrategy{
		name: "handles",
		addInventory: func(ctx context.Context, w *experiment.World, units int) error {
			free = make(chan string, units)
			for unit := range units {
				free <- prefix + ":" + strconv.Itoa(unit)
			}
			return w.AwaitHandleOwners(ctx, w.Topology.RegionNames()...)
		},
		buy: func(at *client.Client, buyer int) purchaseOutcome {
			select {
			case name := <-free:
				_, err := at.Call(request.Claim(name, "buyer:"+strconv.Itoa(buyer)))
				if outcomeOf(err) == refused {
					free <- name
				}
				return outcomeOf(err)
			default:
				return soldOut
			}
		},
	}
}
