package simulation

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// commands returns the commands of a schedule by name. Most match those of `pangea chaos`. For kill and start, REGION
// may also be postgres-REGION.
func commands() map[string]func(w *World, words []string) {
	return map[string]func(w *World, words []string){
		"configure": (*World).restartWithTopology, // restarts a region with a topology; arguments: REGION REGIONS OWNERS SHARDS PEER_AGE [GENERATION] [pins]
		"change":    (*World).changeTopologyLive,  // gives a running region a new topology; same arguments as "configure"
		"partition": (*World).cutLinks,            // cuts links: "A B" (both ways), "A>B" (one way) or "A" (all of region A), optionally followed by "blackhole"
		"heal":      (*World).healLinks,           // repairs the links between two regions, those of one region, or, without arguments, all links
		"latency":   (*World).setLatency,          // sets the round-trip time between two regions; arguments: REGION REGION DURATION
		"skew":      (*World).setClockSkew,        // offsets a region's clock; arguments: REGION DURATION
		"kill":      func(w *World, words []string) { w.startOrStop(words[0], (*machine).stop, true) },
		"start":     func(w *World, words []string) { w.startOrStop(words[0], (*machine).start, false) },
		"destroy":   (*World).destroyDisks,     // stops a region and deletes its disks; argument: REGION
		"copy":      (*World).takeBackup,       // backs up a region's disks; argument: REGION
		"restore":   (*World).restoreBackup,    // restores a region's backup; arguments: REGION database|dump|machine
		"stall":     (*World).stallStorage,     // blocks writes to a database or a stream; arguments: REGION|stream-REGION DURATION
		"sever":     (*World).cutDatabaseConns, // cuts the connections to a region's database; argument: REGION
		"failover":  (*World).failOverDatabase, // promotes a synchronous standby of a region's database; argument: REGION
		"promote":   (*World).promoteStandby,   // like "failover", but no stock may freeze
		"fill":      func(w *World, words []string) { w.setDiskFull(words[0], true) },
		"empty":     func(w *World, words []string) { w.setDiskFull(words[0], false) },
		// "when REGION EVENT [of REGION] COMMAND" defers a command until an event occurs in a region. EVENT is commits,
		// committed, votes, reports, left (decommissioned), erases, donates (transfers stock), or a step of a batch:
		// reserves, gives (commits) or yields (aborts).
		"when":     (*World).addTrigger,
		"ask":      (*World).startClientRequest, // sends a client request; arguments: CLIENT REGION KIND KEY …
		"probe":    (*World).startProbe,         // sends a write with a condition or a duration; arguments: REGION KIND KEY …
		"tell":     (*World).writePersonalData,  // writes personal data; arguments: REGION PERSON KIND
		"erase":    (*World).requestErasure,     // requests the erasure of a person's data; arguments: REGION PERSON
		"stock":    (*World).runStockCommand,    // changes a stock; arguments: REGION add|take|order|drop KEY UNITS, or REGION freeze
		"index":    (*World).defineIndex,        // defines or removes an index; arguments: REGION NAME [CLASS PREFIX*SUFFIX FIELD …]
		"progress": (*World).checkGCProgress,    // checks that regions have collected their garbage; arguments: REGION …
		"must":     (*World).requireSuccess,     // sends a request that must succeed within 10 s; arguments: REGION KIND KEY …
	}
}

// runCommand runs one command of a schedule. The caller must hold w.mu.
func (w *World) runCommand(words []string) {
	if !slices.Contains([]string{"ask", "must", "probe", "tell", "erase", "stock", "index", "when", "heal", "start", "copy"}, words[0]) {
		for _, m := range w.machines {
			if m.runningProcess != nil {
				m.runningProcess.peerVectorsAtStart = nil // stop requiring the region to catch up, because this fault may prevent it
			}
		}
	}
	commands()[words[0]](w, words[1:])
	w.relaxChecksIfRecoveryBlocked()
}

func mustParseDuration(text string) time.Duration {
	d, err := time.ParseDuration(text)
	if err != nil {
		panic(err)
	}
	return d
}

func (w *World) startOrStop(name string, do func(*machine), down bool) {
	if region, database := strings.CutPrefix(name, "postgres-"); database {
		w.machine(region).database.restart(down, nil)
		return
	}
	if m := w.machine(name); m.topology != nil && !m.decommissioned {
		do(m)
	}
}

// selectLinks returns the links that args name. "A>B" is one direction, "A B" is both, and "A" is all links of A.
// Without args it returns all links.
func (w *World) selectLinks(args []string) (links []*link) {
	if len(args) == 1 {
		if a, b, oneWay := strings.Cut(args[0], ">"); oneWay {
			return []*link{w.link(b, a)}
		}
	}
	for _, a := range slices.Sorted(maps.Keys(w.allMachines())) {
		for _, b := range slices.Sorted(maps.Keys(w.allMachines())) {
			if a != b && !slices.ContainsFunc(args, func(name string) bool { return name != a && name != b }) {
				links = append(links, w.link(a, b))
			}
		}
	}
	return links
}

func (w *World) cutLinks(words []string) {
	how := refuseConnections
	if last := len(words) - 1; words[last] == string(blackhole) {
		words, how = words[:last], blackhole
	}
	w.net.setFailureMode(how, w.selectLinks(words)...)
}

func (w *World) healLinks(words []string) {
	links := w.selectLinks(words)
	w.net.setFailureMode("", links...)
	w.net.updateAndNotify(func() {
		for _, l := range links {
			l.delay = defaultDelay(l.dialer, l.target)
		}
	})
}

func (w *World) setLatency(words []string) {
	links := w.selectLinks(words[:2])
	w.maxRTT = max(w.maxRTT, mustParseDuration(words[2]))
	w.net.updateAndNotify(func() {
		for _, l := range links {
			l.delay = mustParseDuration(words[2]) / 2
		}
	})
}

func (w *World) setClockSkew(words []string) {
	w.machine(words[0]).clockSkew.Store(int64(mustParseDuration(words[1])))
	w.maxSkew = max(w.maxSkew, mustParseDuration(words[1]).Abs())
}

func (w *World) stallStorage(words []string) {
	if region, stream := strings.CutPrefix(words[0], "stream-"); stream {
		w.stockMayBeFrozen = true // without its stream, a starting region cannot rule out a rollback, and may stop selling stock
		w.machine(region).stream.stall(mustParseDuration(words[1]))
		return
	}
	w.machine(words[0]).database.stall(mustParseDuration(words[1]))
}

func (w *World) setDiskFull(name string, full bool) {
	d := w.machine(name).database
	d.updateAndNotify(func() { d.diskFull = full })
}

func (w *World) cutDatabaseConns(words []string) {
	d := w.machine(words[0]).database
	d.updateAndNotify(func() { d.disconnectCount++ })
}

// addTrigger implements the command "when", which defers another command until an event occurs.
func (w *World) addTrigger(words []string) {
	t := trigger{region: words[0], event: words[1], command: words[2:]}
	if t.command[0] == "of" {
		t.sourceRegion, t.command = t.command[1], t.command[2:]
	}
	w.triggers = append(w.triggers, t)
}
