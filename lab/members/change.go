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

// changeMembership adds the regions in r.joiningRegions one by one. It then destroys the first of them and
// decommissions the second.
func (r *Round) changeMembership(ctx context.Context, n *addedRegionClients) error {
	if err := r.runSteadyStage(ctx, n.World); err != nil {
		return err
	}
	for _, name := range r.joiningRegions {
		err := r.runChangeStage(ctx, n.World, name+" is added", func(root string) error { return stack.AddRegion(root, name) })
		if err != nil {
			return err
		}
		n.start(ctx, name)
		if err := r.runSteadyStage(ctx, n.World); err != nil {
			return err
		}
	}
	if err := r.destroyAndRemove(ctx, n, r.joiningRegions[0]); err != nil {
		return err
	}
	leaves := r.joiningRegions[1]
	err := r.runChangeStage(ctx, n.World, leaves+" is removed", func(root string) error { return stack.RemoveRegion(root, leaves) })
	if err != nil {
		return err
	}
	if err := n.stopFuncByRegion[leaves](); err != nil {
		return err
	}
	return r.runSteadyStage(ctx, n.World)
}

// destroyAndRemove destroys the named region with its disks, and then force-removes it from the world.
func (r *Round) destroyAndRemove(ctx context.Context, n *addedRegionClients, name string) error {
	fault, err := n.Chaos().Destroy([]string{name})
	if err != nil {
		return err
	}
	r.LostRegion, n.RegionsLosingDisks[name] = name, true
	err = r.runStage(n.World, name+" is lost with its disks", true, func() error { return experiment.InjectFault(ctx, fault) })
	if err != nil {
		return err
	}
	if err := n.stopFuncByRegion[name](); err != nil {
		return err
	}
	if err := r.runSteadyStage(ctx, n.World); err != nil {
		return err
	}
	err = r.runChangeStage(ctx, n.World, name+" is taken out", func(root string) error { return stack.ForceRemoveRegions(root, []string{name}) })
	if err != nil {
		return err
	}
	return r.runSteadyStage(ctx, n.World)
}

func (r *Round) runChangeStage(ctx context.Context, w *experiment.World, name string, do func(root string) error) error {
	return r.runStage(w, name, true, func() error { return w.ChangeTopology(ctx, do) })
}

// runSteadyStage runs a stage without a membership change.
func (r *Round) runSteadyStage(ctx context.Context, w *experiment.World) error {
	what := fmt.Sprintf("%d regions", countServingRegions(w))
	if len(w.Topology.Regions) > countServingRegions(w) {
		what += " and a lost one"
	}
	return r.runStage(w, what, false, func() error { return chaos.Sleep(ctx, r.steadyStageDuration) })
}

// addedRegionClients manages the clients that write directly to newly added regions.
type addedRegionClients struct {
	*experiment.World
	recording        experiment.HistoryRecording
	stopFuncByRegion map[string]func() error // idempotent function that stops the clients of each region
}

// ratePerAckMode is the number of operations per second sent directly to a new region with each X-Ack mode.
const ratePerAckMode = 20

// start starts two loads on a new region, one with X-Ack: local and one with X-Ack: peer.
func (n *addedRegionClients) start(ctx context.Context, region string) {
	ctx, stop := context.WithCancel(ctx)
	var sending errgroup.Group
	for i, ack := range []string{"local", "peer"} {
		load := n.NewLoadConfig(keyPrefix, workload.MixWithHandles)
		load.Workload.Seed += uint64(1 + 2*len(n.stopFuncByRegion) + i)
		load.OpsPerSecond, load.AckLevel, load.Regions = ratePerAckMode, ack, nil
		load.Targets = []gen.Endpoint{{Name: region, URL: n.Topology.URLs()[region]}}
		sending.Go(func() error {
			_, err := n.recording.SendLoad(ctx, load)
			return err
		})
	}
	n.stopFuncByRegion[region] = func() error {
		stop()
		return sending.Wait()
	}
}

func (n *addedRegionClients) stopAll() {
	for _, end := range n.stopFuncByRegion {
		_ = end() // any error is reported elsewhere, at the latest when the history file is closed
	}
}
