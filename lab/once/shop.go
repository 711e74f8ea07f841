package once

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/internal/progress"
	"github.com/pangea-db/pangea/lab/experiment"
)

// shop is a simulated web shop that places all orders of one run.
type shop struct {
	*experiment.World
	usesAtomicBatches bool
	keyPrefix         string           // prefix of all keys
	clients           []*client.Client // one client per region, each of which can fail over to the others
	orders            []order
	faults            []outage
	bar               *progress.Bar
}

// runOrders injects a series of faults, places an equal share of the orders during each, and checks the final state of
// every order.
func runOrders(ctx context.Context, w *experiment.World, atomic bool) (orderResults, error) {
	s := &shop{World: w, usesAtomicBatches: atomic, orders: make([]order, w.Int("orders"))}
	if !atomic {
		s.keyPrefix = "plain-"
	}
	defer s.close()
	if err := s.connectAndFillCarts(ctx); err != nil {
		return orderResults{}, err
	}
	s.bar = progress.Start(w.Out(), s.keyPrefix+"orders", len(s.orders))
	defer s.bar.End()
	for i, faults := 0, 4*w.Int("rounds"); i < faults; i++ {
		if err := s.placeOrdersDuringFault(ctx, i, s.orders[i*len(s.orders)/faults:(i+1)*len(s.orders)/faults]); err != nil {
			return orderResults{}, err
		}
	}
	return s.checkOrders(ctx)
}

// connectAndFillCarts makes the clients, fills a cart for each order, and waits until all regions have the carts.
func (s *shop) connectAndFillCarts(ctx context.Context) error {
	var addresses []string
	for _, name := range s.Topology.RegionNames() {
		addresses = append(addresses, s.Topology.URLs()[name])
	}
	for i := range addresses {
		c, err := client.New(client.Config{
			Addresses: slices.Concat(addresses[i:], addresses[:i]), Ack: client.Peer, Observe: markIfBlockedByReservation,
			Timeout: time.Minute, ReconnectTimeout: time.Minute, OnBehind: client.BehindWait,
		})
		if err != nil {
			return err
		}
		s.clients = append(s.clients, c)
	}
	session, err := s.clients[0].Session("")
	for from := 0; from < len(s.orders) && err == nil; from += 1000 {
		var carts client.Batch
		for n := from; n < min(from+1000, len(s.orders)); n++ {
			s.orders[n].number = n
			carts.PatchPrefs(s.key("cart", n), map[string]int{"units": 1})
		}
		err = firstError(session.Do(ctx, &carts))
	}
	if err != nil {
		return fmt.Errorf("fill the carts: %w", err)
	}
	_, err = s.AwaitReplication(ctx)
	return err
}

func (s *shop) close() {
	for _, c := range s.clients {
		c.Close()
	}
}

// placeOrdersDuringFault places orders, injects fault i after a quarter of them, and waits for the orders and the fault
// to finish. Concurrency is limited, because retries would otherwise overload a small machine long after the fault.
func (s *shop) placeOrdersDuringFault(ctx context.Context, i int, orders []order) error {
	fault, err := s.prepareFault(ctx, i)
	if err != nil {
		return err
	}
	away := outage{Fault: fault.Name}
	all, ctx := errgroup.WithContext(ctx)
	all.SetLimit(s.Int("visitors") + 1) // one extra goroutine injects the fault
	tick := time.NewTicker(max(time.Microsecond, time.Duration(float64(time.Second)/s.Float("rate"))))
	defer tick.Stop()
	for k := 0; k < len(orders) && ctx.Err() == nil; k++ {
		if <-tick.C; k == len(orders)/4 {
			all.Go(func() (err error) {
				away.Duration, err = s.injectAndHeal(ctx, fault)
				return err
			})
		}
		all.Go(func() error {
			s.placeOrder(ctx, &orders[k])
			s.bar.Step()
			return ctx.Err()
		})
	}
	err = all.Wait()
	away.LatencyWhenBlockedByReservation = summariseOrders(orders).LatencyWhenBlockedByReservation
	s.faults = append(s.faults, away)
	return err
}

// prepareFault returns fault i, rotating through kinds of faults and regions. Restores alternate between the whole
// machine and the database alone.
func (s *shop) prepareFault(ctx context.Context, i int) (chaos.Fault, error) {
	names := s.Topology.RegionNames()
	region := []string{names[(i+int(s.Seed()))%len(names)]}
	switch i % 4 {
	case 0:
		return s.Chaos().Kill(region)
	case 1:
		return s.Chaos().Pause(region)
	case 2:
		return s.Chaos().Partition(region, string(links.Blackhole))
	}
	if err := s.SaveDisks(ctx, region[0]); err != nil {
		return chaos.Fault{}, err
	}
	return s.Chaos().RestoreDisks(region, i%8 == 3)
}

// injectAndHeal injects fault, and heals it after the time given by the flag -away. It returns the total time until the
// region served again.
func (s *shop) injectAndHeal(ctx context.Context, fault chaos.Fault) (time.Duration, error) {
	begun := time.Now()
	s.bar.Printf("%sorders: %s", s.keyPrefix, fault.Name)
	err := experiment.WithFault(ctx, fault, func() error { return chaos.Sleep(ctx, s.Duration("away")) })
	return time.Since(begun), err
}
