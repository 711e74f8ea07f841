package members

import (
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/local/stack"
)

// changeMembership adds the regions in r.joining one by one. It then destroys the first of them and decommissions the
// second.
func (r *Round) comeAndGo(ctx context.Context, n *newcomers) error {
	if err := r.rest(ctx, n.World); err != nil {
		return err
	}
	for _, name := range r.joining {
		err := r.change(ctx, n.World, name+" is added", func(root string) error { return stack.AddRegion(root, name) })
		if err != nil {
			return err
		}
		n.write(ctx, name)
		if err := r.rest(ctx, n.World); err != nil {
			return err
		}
	}
	if err := r.lose(ctx, n, r.joining[0]); err != nil {
		return err
	}
	leaves := r.joining[1]
	err := r.change(ctx, n.World, leaves+" is removed", func(root string) error { return stack.RemoveRegion(root, leaves) })
	if err != nil {
		return err
	}
	if err := n.ends[leaves](); err != nil {
		return err
	}
	return r.rest(ctx, n.World)
}

// destroyAndRemove destroys the named region with its disks, and then force-removes it from the world.
func (r *Round) lose(ctx context.Context, n *newcomers, name string) error {
	fault, err := n.Chaos().Destroy([]string{name})
	if err != nil {
		return err
	}
	r.Lost, n.LostDisks[name] = name, true
	err = r.stage(n.World, name+" is lost with its disks", true, func() error { return experiment.InjectFault(ctx, fault) })
	if err != nil {
		return err
	}
	if err := n.ends[name](); err != nil {
		return err
	}
	if err := r.rest(ctx, n.World); err != nil {
		return err
	}
	err = r.change(ctx, n.World, name+" is taken out", func(root string) error { return stack.Recover(root, []string{name}) })
	if err != nil {
		return err
	}
	return r.rest(ctx, n.World)
}

func (r *Round) change(ctx context.Context, w *experiment.World, what string, do func(root string) error) error {
	return r.stage(w, what, true, func() error { return w.ChangeTopology(ctx, do) })
}

// runSteadyStage runs a stage without a membership change.
func (r *Round) rest(ctx context.Context, w *experiment.World) error {
	what := fmt.Sprintf("%d regions", serving(w))
	if len(w.Topology.Regions) > serving(w) {
		what += " and a lost one"
	}
	return r.stage(w, what, false, func() error { return chaos.Wait(ctx, r.lasts) })
}

// newRegionClients manages the clients that write directly to newly added regions.
type newcomers struct {
	*experiment.World
	told experiment.Recording
	ends map[string]func() error // idempotent function that stops the clients of each region
}

// ratePerAckMode is the number of operations per second sent directly to a new region with each X-Ack mode.
const perAck = 20

// start starts two loads on a new region, one with X-Ack: local and one with X-Ack: peer.
func (n *newcomers) write(ctx context.Context, region string) {
	ctx, stop := context.WithCancel(ctx)
	var sending errgroup.Group
	for i, ack := range []string{"local", "peer"} {
		load := n.LoadConfig(keys, workload.WholeMix)
		load.Workload.Seed += uint64(1 + 2*len(n.ends) + i)
		load.Rate, load.Ack, load.Regions = perAck, ack, nil
		load.Places = []gen.Endpoint{{Name: region, URL: n.Topology.URLs()[region]}}
		sending.Go(func() error {
			_, err := n.told.Send(ctx, load)
			return err
		})
	}
	n.ends[region] = func() error {
		stop()
		return sending.Wait()
	}
}

func (n *newcomers) endAll() {
	for _, end := range n.ends {
		_ = end() // the error was either returned earlier or is reported when the history is closed
	}
}
