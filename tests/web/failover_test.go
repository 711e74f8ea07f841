//go:build web && linux

package web

import (
	"context"
	"sync"
	"testing"
	"time"
)

const (
	// quietTime is how long the load runs before the fault.
	quietTime = 3 * time.Second
	// detectionTime is how long regions may take to know that a peer is down.
	detectionTime = 4 * time.Second
	// maxStall is how long each stall may last.
	maxStall = 3 * time.Second
)

// fault is a failure of a region, with its targets. Both sites are nearest to us.
type fault struct {
	name    string
	prepare func(world) // optional; runs before the sites start
	begin   func(world)
	worsen  func(world) // optional; runs once the fault is known, and half of the leavers have logged out
	repair  func(world)
	lasts   time.Duration

	maxOutage     time.Duration
	maxStalls     int
	maxLogInDelay time.Duration // what the fault may add to the usual log-in; 0 for no target
	far           bool          // whether log-ins must take their usual time once the fault is known
	losesWrites   bool
}

// chaos returns a step that runs `pangea chaos` with each of the commands.
func chaos(commands ...string) func(world) {
	return func(w world) {
		for _, command := range commands {
			w.pangea("chaos " + command)
		}
	}
}

func faults() []fault {
	return []fault{
		{
			name: "killed", begin: chaos("kill us"), repair: chaos("start us"), lasts: 10 * time.Second,
			maxOutage: 1500 * time.Millisecond, maxStalls: 1,
		},
		{
			name: "cut off, then lost", begin: chaos("partition us"), repair: chaos("heal", "start us"), lasts: 8 * time.Second,
			worsen:    chaos("destroy us"),
			maxOutage: 3 * time.Second, maxStalls: 2, losesWrites: true,
		},
		{
			name: "silent", begin: chaos("pause us"), repair: chaos("start us"), lasts: 18 * time.Second,
			maxOutage: 3 * time.Second, maxStalls: 1,
		},
		{
			name: "disk full", prepare: world.mountSmallDisk, begin: world.fillDisk, repair: world.freeDisk, lasts: 10 * time.Second,
			maxOutage: time.Second, maxLogInDelay: time.Second,
		},
		{
			name: "far region down", begin: chaos("kill ap"), repair: chaos("start ap"), lasts: 10 * time.Second,
			maxOutage: time.Second, far: true,
		},
	}
}

func TestFailover_AsUsersSeeIt(t *testing.T) {
	table := tableHeader
	for _, f := range faults() {
		t.Run(f.name, func(t *testing.T) {
			w := startWorld(t)
			if f.prepare != nil {
				f.prepare(w)
			}
			var loads []*load
			for _, framework := range []string{"django", "express"} {
				loads = append(loads, newLoad(t, startSite(t, w, guideWithFastHashes(t), framework, "us", "eu", "ap")))
			}
			window := f.runUnderLoad(w, loads)
			for _, l := range loads {
				table += l.measure(window).row(f.name, l.site.framework)
				f.checkTargets(l, window)
				l.replay("at the end of the fault")
			}
			f.repair(w)
			stored := w.storedPosts()
			for _, l := range loads {
				l.checkPosts(stored, f.losesWrites)
				l.replay("after the repair")
			}
		})
	}
	t.Log("\n" + table)
}

// runUnderLoad injects the fault, and returns the time from then until the users stop.
func (f fault) runUnderLoad(w world, loads []*load) period {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, stop := context.WithCancel(w.t.Context())
	defer stop()
	for _, l := range loads {
		l.start(ctx, &running)
	}
	time.Sleep(quietTime)
	start := time.Now()
	f.begin(w)
	remaining := leavers
	if f.worsen != nil {
		var first sync.WaitGroup
		for _, l := range loads {
			first.Go(func() { l.logOutLeavers(leavers / 2) })
		}
		time.Sleep(detectionTime)
		first.Wait()
		f.worsen(w)
		remaining -= leavers / 2
	}
	for _, l := range loads {
		running.Go(func() {
			l.replay("after the loss of the region that took the log-out")
			l.logOutLeavers(remaining)
		})
	}
	time.Sleep(f.lasts)
	return period{start, time.Now()}
}

func (f fault) checkTargets(l *load, window period) {
	t, framework, got := l.t, l.site.framework, l.measure(window)
	if got.outage > f.maxOutage {
		t.Errorf("%s: no page succeeded for %v, want at most %v", framework, got.outage, f.maxOutage)
	}
	if got.stalls > f.maxStalls {
		t.Errorf("%s: %d stalls, want at most %d", framework, got.stalls, f.maxStalls)
	}
	if got.longestStall > maxStall {
		t.Errorf("%s: a stall lasted %v, want at most %v", framework, got.longestStall, maxStall)
	}
	if got.loggedOut > 0 {
		t.Errorf("%s: %d users were logged out", framework, got.loggedOut)
	}
	if f.maxLogInDelay > 0 {
		if delay := got.slowestLogIn - l.usualLogIn(window); delay > f.maxLogInDelay {
			t.Errorf("%s: the fault delayed a log-in by %v, want at most %v", framework, delay, f.maxLogInDelay)
		}
	}
	if f.far {
		checkUsualLogIns(l, window)
	}
}

// checkUsualLogIns compares the log-ins before the fault with those after its detection.
func checkUsualLogIns(l *load, window period) {
	const noise = 250 * time.Millisecond
	before, after := l.usualLogIn(window), time.Duration(0)
	for _, p := range l.logIns {
		if p.start.Sub(window.start) > detectionTime {
			after = max(after, p.length())
		}
	}
	l.t.Logf("%s: the slowest log-in took %v before the fault, and %v once it was known", l.site.framework, before, after)
	if after == 0 || after > before+noise {
		l.t.Errorf("%s: log-ins wait for a region that is known to be down", l.site.framework)
	}
}
