package nemesis

import (
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/region/trust"
)

// maxWatchers is the highest valid value of the flag -watchers, the number of change feed clients.
const maxWatchers = 16

// changeFeedGuarantee names the guarantee of the change feed.
const changeFeedGuarantee = "a watcher is notified of every change"

// watcherGroup is the set of clients that watch the change feed during a run.
type watcherGroup struct {
	world    *experiment.World
	log      *log.Logger
	regions  []string // region addresses, copied because membership may change
	routers  []string
	watchers []*watcher
}

// feedStats counts the changes that feed clients received, how often they switched regions, and how often their feed
// had to start over.
type feedStats struct{ changes, regionSwitches, restarts int }

func (w feedStats) String() string {
	return fmt.Sprintf("%d changes received over %d moves and %d restarts of watchers", w.changes, w.regionSwitches, w.restarts)
}

// runWithWatchers runs change feed clients while injectFaults runs, and then checks that they missed no write.
func (o *runResult) runWithWatchers(ctx context.Context, w *experiment.World, p faultPlan, injectFaults func() (*experiment.HistoryCheckResult, error)) (*experiment.HistoryCheckResult, error) {
	if p.load.feedWatcherCount == 0 {
		return injectFaults()
	}
	file, err := os.Create(filepath.Join(o.artifactDir, "feed.log"))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	a := &watcherGroup{world: w, log: log.New(file, "", log.Lmicroseconds|log.LUTC), regions: urls(gen.RegionEndpoints(w.Topology)), routers: urls(gen.RouterEndpoints(w.Topology))}
	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	base := client.Config{HTTP: trust.NewUnproxiedClient(w.Topology)}
	for i := range p.load.feedWatcherCount {
		one, r := newWatcher(i), rand.New(rand.NewPCG(p.load.seed, 2<<32+uint64(i)))
		a.watchers = append(a.watchers, one)
		watching.Go(func() { a.watchAndSwitchRegions(ctx, base, one, r) })
	}
	result, err := injectFaults()
	if err != nil || result.StateDifference != "" || result.Err() != nil {
		return result, err
	}
	return result, o.checkWatchers(ctx, a, p, result)
}

func urls(endpoints []gen.Endpoint) (all []string) {
	for _, e := range endpoints {
		all = append(all, e.URL)
	}
	return all
}

// watchAndSwitchRegions keeps reconnecting w to a random router or region until ctx ends. Each connection ends at a
// random point within 8 s. Pauses between connections force the regions to serve missed changes from their logs.
func (a *watcherGroup) watchAndSwitchRegions(ctx context.Context, cfg client.Config, w *watcher, r *rand.Rand) {
	for ctx.Err() == nil {
		cfg.Addresses = slices.Clone(a.regions)
		r.Shuffle(len(cfg.Addresses), func(i, j int) { cfg.Addresses[i], cfg.Addresses[j] = cfg.Addresses[j], cfg.Addresses[i] })
		if r.IntN(3) == 0 {
			cfg.Addresses = []string{a.routers[r.IntN(len(a.routers))]}
		}
		visit, leave := context.WithTimeout(ctx, time.Second+time.Duration(r.Int64N(int64(7*time.Second))))
		err := a.watchOnce(visit, cfg, w, 1<<r.IntN(12)+r.IntN(4))
		leave()
		if err != nil {
			a.log.Printf("%s: %v", w.name, err)
		}
		_ = chaos.Sleep(ctx, 10*time.Millisecond+time.Duration(r.Float64()*r.Float64()*float64(time.Second))) // the loop condition checks for cancellation
	}
}

// watchOnce resumes the change feed of w, and records up to maxChanges changes or until ctx ends.
func (a *watcherGroup) watchOnce(ctx context.Context, cfg client.Config, w *watcher, maxChanges int) error {
	cfg.Observe = func(_ context.Context, at client.Attempt) {
		a.log.Printf("%s: asks %s: %d %s: %v", w.name, at.Address, at.Status, at.Region, at.Err)
		w.recordAttempt(at)
	}
	c, err := client.New(cfg)
	if err != nil {
		return err
	}
	s, _ := c.Session("") // the empty version vector is always valid
	for change, err := range s.WatchAfter(ctx, w.resumeEventID(), w.prefixes...) {
		if err != nil {
			return err
		}
		a.log.Printf("%s: %+v at %s", w.name, change.Ref, change.Version)
		if maxChanges--; w.recordChange(change) != nil || maxChanges == 0 {
			break
		}
	}
	return nil
}

// checkWatchers waits until every watcher has been notified of every write. It fails if a watcher skips a write or
// times out.
func (o *runResult) checkWatchers(ctx context.Context, a *watcherGroup, p faultPlan, result *experiment.HistoryCheckResult) error {
	all, err := a.world.MaxAppliedVector(a.world.Topology.RegionNames()...)
	if err != nil {
		return err
	}
	writes, err := writesRequiringNotification(result.History, all, func(region string) bool { return p.regionsLosingDisks()[region] || p.mayRollBackDisks(region) })
	if err != nil {
		return err
	}
	deadline := time.Now().Add(recoveryTimeout)
	for _, w := range a.watchers {
		v := w.checkNotified(writes)
		for ; v.missedWrite == "" && v.pendingWrite != "" && time.Now().Before(deadline); v = w.checkNotified(writes) {
			if err := chaos.Sleep(ctx, 100*time.Millisecond); err != nil {
				return err
			}
		}
		if detail := strings.TrimSpace(v.missedWrite + " " + v.pendingWrite); detail != "" {
			return o.recordViolation(changeFeedGuarantee, detail+" See feed.log.")
		}
		o.feedStats = feedStats{o.feedStats.changes + v.changes, o.feedStats.regionSwitches + v.regionSwitches, o.feedStats.restarts + v.restarts}
	}
	return nil
}
