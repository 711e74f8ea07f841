package residency

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/region"
)

// experimentRun is the state of one run of the experiment.
type experimentRun struct {
	*experiment.World
	*Results
	clients      *markerSender
	stageName    string
	currentStage *StageStats
}

// faultStage is a named fault and the function that injects and heals it.
type faultStage struct {
	name string
	do   func(*experimentRun, context.Context) error
}

func faultStages() []faultStage {
	return []faultStage{
		{"no fault", (*experimentRun).runWithoutFault},
		{"us and eu are cut off, and ap relays", (*experimentRun).partitionHomeRegion},
		{"eu is killed", (*experimentRun).killHomeRegion},
		{"ap joins with empty disks", (*experimentRun).bootstrapFromHome},
		{"eu is restored from a copy", (*experimentRun).restoreHomeRegion},
		{"all are upgraded", (*experimentRun).runRollingUpgrade},
		{"the disk of eu is full", (*experimentRun).fillDisk},
		{"eu loses its disks", (*experimentRun).destroyHomeRegion},
	}
}

// runWithoutFault writes unpinned keys in every region. They are a control, which the search must find everywhere.
func (t *experimentRun) runWithoutFault(context.Context) error {
	t.clients.sendAllRequests(t.stageName, markerReplicated, t.Topology.RegionNames()...)
	return nil
}

func (t *experimentRun) partitionHomeRegion(ctx context.Context) error {
	fault, err := t.Chaos().Partition([]string{"us", homeRegion}, "refuse")
	return t.writeDuringFault(ctx, fault, err, func() error {
		_, err := t.AwaitReplication(ctx) // replication finishes despite the partition, because region "ap" relays the log of "eu" to "us"
		return err
	})
}

func (t *experimentRun) killHomeRegion(ctx context.Context) error {
	fault, err := t.Chaos().Kill([]string{homeRegion})
	return t.writeDuringFault(ctx, fault, err, nil)
}

func (t *experimentRun) bootstrapFromHome(ctx context.Context) error {
	for range 8 { // retry until the snapshot comes from the home region: the wiped region uses the first peer to respond
		if err := t.wipeAndBootstrapPeer(ctx); err != nil || slices.Contains(t.SnapshotSources, homeRegion) {
			return err
		}
	}
	return nil
}

func (t *experimentRun) wipeAndBootstrapPeer(ctx context.Context) error {
	fault, err := t.Chaos().Destroy([]string{"ap"})
	err = t.writeDuringFault(ctx, fault, err, nil, "ap", "router ap") // skip ap's router, which would forward pinned keys across a link to eu
	if err != nil {
		return err
	}
	var status region.Status
	if err := t.Regions["ap"].Get("/status", &status); err != nil {
		return err
	}
	if status.Bootstrap != nil && status.Bootstrap.LastResult != nil {
		t.SnapshotSources = append(t.SnapshotSources, status.Bootstrap.LastResult.Donor)
	}
	return nil
}

// destroyHomeRegion destroys the home region's disks. All pinned records are lost, because no other region has them.
func (t *experimentRun) destroyHomeRegion(ctx context.Context) error {
	fault, err := t.Chaos().Destroy([]string{homeRegion})
	t.clients.markers.markLostStartingAt(0)
	return t.writeDuringFault(ctx, fault, err, nil)
}

// restoreHomeRegion backs up the home region, writes, and restores the backup, which loses those writes.
func (t *experimentRun) restoreHomeRegion(ctx context.Context) error {
	if err := t.SaveDisks(ctx, homeRegion); err != nil {
		return err
	}
	from := t.clients.markers.count()
	t.writePinnedKeys()
	fault, err := t.Chaos().RestoreDisks([]string{homeRegion}, true)
	t.clients.markers.markLostStartingAt(from)
	return t.writeDuringFault(ctx, fault, err, nil)
}

// runRollingUpgrade simulates a rolling upgrade by swapping each region's binary for the same build.
func (t *experimentRun) runRollingUpgrade(ctx context.Context) error {
	for _, name := range t.Topology.RegionNames() {
		program, err := t.ProgramCommand(ctx, "region")
		if err != nil {
			return err
		}
		fault, err := t.Chaos().SwapBuild([]string{name, program.Path})
		if err := t.writeDuringFault(ctx, fault, err, nil, name, "router "+name); err != nil {
			return err
		}
	}
	return nil
}

// fillDisk fills the disk of the home region's database, and writes while it is full. That needs a small dedicated
// disk, which only root can mount; without one, the stage is skipped.
func (t *experimentRun) fillDisk(ctx context.Context) error {
	fault, err := t.Chaos().FillDisk([]string{homeRegion})
	if err == nil && fault.Inject(ctx) != nil {
		t.Logf("no disk is full: that takes a mount, and so root")
		return nil
	}
	return t.writeDuringFault(ctx, fault, err, t.writeUntilRefused)
}

// writeUntilRefused writes until the home region refuses a write. On a full disk, that happens only once Postgres has
// used up its preallocated WAL.
func (t *experimentRun) writeUntilRefused() error {
	large := quoted(strings.Repeat("-", 60_000))
	for i := range 2000 {
		response, err := t.Regions[homeRegion].Do(request.PutProfile(fmt.Sprint("large", i%10), large), nil)
		if err != nil || response.Status == http.StatusServiceUnavailable {
			t.writePinnedKeys()
			return nil
		}
	}
	return errors.New("eu writes on, though its disk is full")
}

// writeDuringFault injects fault, writes pinned keys, calls afterWrites if it is not nil, and heals the fault. If err
// is not nil, it only returns err.
func (t *experimentRun) writeDuringFault(ctx context.Context, fault chaos.Fault, err error, afterWrites func() error, skipEndpoints ...string) error {
	if err != nil {
		return err
	}
	return experiment.WithFault(ctx, fault, func() error {
		t.writePinnedKeys(skipEndpoints...)
		if afterWrites == nil {
			return nil
		}
		return afterWrites()
	})
}

// writePinnedKeys sends one request of every kind in requestTemplates, with pinned keys, to all regions and routers except the
// listed ones.
func (t *experimentRun) writePinnedKeys(skipEndpoints ...string) {
	to := slices.Collect(maps.Keys(t.clients.clientsByEndpoint))
	to = slices.DeleteFunc(to, func(name string) bool { return slices.Contains(skipEndpoints, name) })
	t.currentStage.AcknowledgedWrites += t.clients.sendAllRequests(t.stageName, markerPinned, to...)
}

// runStage runs one fault, writes again after recovery, and searches all regions.
func (t *experimentRun) runStage(ctx context.Context, s *searcher, of faultStage) error {
	begun, sent := time.Now(), t.clients.markers.count()
	t.beginStage(of.name)
	err := of.do(t, ctx)
	if err == nil {
		err = t.awaitPinnedWrites(ctx)
	}
	if err == nil {
		t.writePinnedKeys()
		_, err = t.AwaitReplication(ctx)
	}
	if err == nil {
		err = s.searchAll(ctx)
	}
	if err == nil {
		err = t.checkHomeRegionData(s.markersInHomeTables)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", of.name, err)
	}
	took, sent := time.Since(begun), t.clients.markers.count()-sent
	t.currentStage.Elapsed, t.currentStage.MarkersSent, t.currentStage.Repetitions = t.currentStage.Elapsed+took, t.currentStage.MarkersSent+sent, t.currentStage.Repetitions+1
	t.Logf("%s: %d marks, %.1f s", of.name, sent, took.Seconds())
	return nil
}

// beginStage makes the named stage current, creating it on first use.
func (t *experimentRun) beginStage(name string) {
	t.stageName = name
	i := slices.IndexFunc(t.Stages, func(s *StageStats) bool { return s.Name == name })
	if i < 0 {
		i, t.Stages = len(t.Stages), append(t.Stages, &StageStats{Name: name})
	}
	t.currentStage = t.Stages[i]
}

// awaitPinnedWrites waits until the home region accepts writes to pinned keys, both directly and through its router.
func (t *experimentRun) awaitPinnedWrites(ctx context.Context) error {
	counter := requestTemplates()[1]
	return experiment.PollUntil(ctx, time.Minute, 100*time.Millisecond, func() (bool, error) {
		for _, at := range []string{homeRegion, "router " + homeRegion} {
			if !t.clients.send(counter, Marker{Stage: t.stageName, RequestName: counter.name, SentTo: at, Kind: markerPinned}) {
				return false, nil
			}
		}
		return true, nil
	})
}
