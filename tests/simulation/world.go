package simulation

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

// World is a set of simulated regions that a schedule acts on. It must be used inside a synctest bubble.
type World struct {
	seed                   uint64
	logger                 *slog.Logger
	startedAt              time.Time
	net                    *network
	machines               map[string]*machine
	clients                map[string]*client
	dataSubjects           map[string]*dataSubject
	stockCheckers          map[string]*audit.StockChecker
	witness                *machine        // the machine of the witness (a voter without data), or nil
	latestTopologyArgs     []string        // the latest topology.yaml, in the form that parseTopologyArgs parses
	permanentlyLostRegions map[string]bool // the regions that are permanently lost

	processes sync.WaitGroup

	mu                          sync.Mutex // serializes commands and guards the fields below
	triggers                    []trigger
	expectedReservationOutcomes map[handleWriteID]bool   // the outcomes expected for handles that batches have reserved
	stateByVector               map[string]observedState // the first state seen at each version vector
	expectedValues              map[string]string        // for the value of each conditional write, the value that it may replace
	etagByValue                 map[string]string        // the ETag of each value that a probe has seen
	checkCounts                 map[string]int           // how often each promise was passed to check
	violation                   error                    // the first violation found while the schedule ran
	recorder                    historyRecorder
	finalState                  *audit.FinalState // the final state of the regions
	permittedAnomalies
}

// observedState is the state of a region at some version vector.
type observedState struct {
	region string
	digest uint64
	tables *tables
}

func newWorld(seed uint64, logger *slog.Logger) *World {
	return &World{
		seed: seed, logger: logger, startedAt: time.Now(), machines: map[string]*machine{}, clients: map[string]*client{}, permanentlyLostRegions: map[string]bool{},
		dataSubjects: map[string]*dataSubject{}, stockCheckers: map[string]*audit.StockChecker{},
		expectedValues: map[string]string{}, etagByValue: map[string]string{}, checkCounts: map[string]int{},
		net: &network{
			changed: make(chan struct{}), links: map[[2]string]*link{}, processByRegion: map[string]*process{}, openConns: map[net.Conn]*link{},
		},
		expectedReservationOutcomes: map[handleWriteID]bool{}, stateByVector: map[string]observedState{}, permittedAnomalies: permittedAnomalies{
			commitTimes: map[region.Position]time.Time{}, deletionPositions: map[region.Ref][]region.Position{}, recordsAllowedToDiverge: map[region.Ref]bool{},
			singleRegionLogHeads: crdt.Vector{}, lostLogs: map[crdt.Origin]bool{}, processesAwareOfDestroyedLog: map[crdt.Origin][]*process{}, entryChecksums: map[region.Position]region.Checksum{}, seqReuses: map[crdt.Origin][]seqReuse{}, keysWithFutureStamps: map[string]bool{}, forceRemovedRegions: map[string]removalPeriod{},
		},
	}
}

// logRetention returns the log retention for this seed. It is short, so that logs are trimmed within a schedule.
func (w *World) logRetention() time.Duration {
	return []time.Duration{10 * time.Second, 40 * time.Second, 100 * time.Second}[w.seed/7%3]
}

// withLock calls command while holding w.mu.
func (w *World) withLock(command func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	command()
}

// machine returns the machine of the named region, creating it on first use.
func (w *World) machine(name string) *machine {
	if name == region.Witness {
		return w.witnessMachine()
	}
	m := w.machines[name]
	if m == nil {
		m = &machine{world: w, name: name, stream: &jetstream{changed: make(chan struct{})}}
		m.database = newDatabase(name, func(what string, c *store.Commit) { w.onEvent(name, what, c) })
		m.database.onEntriesDropped = func(entries []*region.Entry) { w.checkLogRetainedForPeers(m, entries) }
		w.machines[name] = m
	}
	return m
}

// link returns the link from dialer to target, creating it on first use.
func (w *World) link(dialer, target string) *link {
	w.net.mu.Lock()
	defer w.net.mu.Unlock()
	at := [2]string{dialer, target}
	l := w.net.links[at]
	if l == nil {
		id := uint64(0)
		for _, c := range dialer + ">" + target {
			id = id*31 + uint64(c)
		}
		l = &link{dialer: dialer, target: target, delay: defaultDelay(dialer, target), jitter: rand.New(rand.NewPCG(w.seed, id))}
		w.net.links[at] = l
	}
	return l
}

// defaultDelay returns the one-way latency of a healthy link.
func defaultDelay(dialer, target string) time.Duration {
	if dialer == "" {
		return 500 * time.Microsecond // clients are close to their region
	}
	return time.Duration(30+10*((len(dialer)+int(dialer[0])+int(target[0]))%5)) * time.Millisecond
}

// trigger is a command that runs once, when a given event occurs in a region.
type trigger struct {
	region, event, sourceRegion string // the region and event to wait for; sourceRegion optionally filters commits by the origin of their entries
	command                     []string
}

// onEvent handles an event in the named region. It checks the invariants after a commit, and fires the matching
// triggers.
func (w *World) onEvent(name, event string, c *store.Commit) {
	w.mu.Lock()
	defer w.mu.Unlock()
	happens := []string{event}
	var appended []*region.Entry
	if c != nil {
		appended = c.LocalEntries
	}
	if event == "commits" && len(appended) > 0 {
		w.checkConditions(w.machines[name].database.currentTables(), appended)
	}
	if event == "committed" {
		for _, e := range appended {
			w.checkSeqReuse(e)
			w.checkNoFutureStamps(e)
			w.noteDeletions(e)
			w.checkUnsyncedEpochJustified(e)
			happens = slices.Concat(happens, w.batchTriggerEvents(e), w.trackErasures(name, c, e), transferTriggerEvents(e))
		}
		w.checkCommit(name, c)
	}
	for i := 0; i < len(w.triggers); i++ {
		t := w.triggers[i]
		if t.region == name && slices.Contains(happens, t.event) && (t.sourceRegion == "" || hasEntriesFromRegion(c, t.sourceRegion)) {
			w.triggers = slices.Delete(w.triggers, i, i+1)
			i--
			w.logger.Info("now", "event", t.event, "in", name, "command", strings.Join(t.command, " "))
			w.runCommand(t.command)
		}
	}
}

// hasEntriesFromRegion reports whether commit c contains entries written by the given region.
func hasEntriesFromRegion(c *store.Commit, of string) bool {
	if c == nil {
		return false
	}
	if e := c.LastLocalEntry(); e != nil && e.Origin.Region == of {
		return true
	}
	for log := range c.Positions {
		if log.Region == of {
			return true
		}
	}
	return false
}

// checkCommit checks the named region after commit c. Its rows must equal those of any region that had the same vector
// (I7).
func (w *World) checkCommit(name string, c *store.Commit) {
	t := w.machines[name].database.currentTables()
	if t == nil { // the database was destroyed at the instant of the commit
		return
	}
	w.machines[name].everSyncedWithPeer = w.machines[name].everSyncedWithPeer || t.syncedWithPeer
	w.checkIndexEntries(name, t)
	w.checkStreamRetention(w.machines[name], t)
	if c != nil {
		w.checkCausality(name, t, c)
	}
	v, is := t.appliedVector().String(), observedState{name, t.computeDigest(), t}
	was, known := w.stateByVector[v]
	if !known {
		w.stateByVector[v] = is
	} else if was.digest == is.digest {
		w.checkETags(is, was)
	} else if w.violation == nil && !w.differOnlyByRestoredRows(t, was.tables) {
		w.recordViolation("I7", "at %s, with the vector %s, %s holds\n%sand %s held\n%s",
			time.Since(w.startedAt), v, name, t.rowsNotIn(was.tables), was.region, was.tables.rowsNotIn(t))
	}
}

// checkCausality checks that commit c applied no entry before a dependency that some region still stores (I6). Checking
// the last applied entry of each log suffices, because dependencies only grow along a log.
func (w *World) checkCausality(name string, t *tables, c *store.Commit) {
	applied := t.appliedVector()
	for log, p := range c.Positions {
		last := t.entriesFrom(log, p.Applied)
		if len(last) == 0 || last[0].Seq != p.Applied {
			continue
		}
		for cause, seq := range last[0].Deps {
			if by := w.regionStoringEntry(region.Position{Origin: cause, Seq: seq}); applied[cause] < seq && by != "" {
				w.recordViolation("I6", "%s has applied entry %d of %s, and not entry %d of %s, which %s has", name, p.Applied, log, seq, cause, by)
			}
		}
	}
}

// rowsNotIn lists the rows of t that other lacks.
func (t *tables) rowsNotIn(other *tables) string {
	var b strings.Builder
	theirs := other.comparableRows()
	for _, row := range t.comparableRows() {
		if !slices.Contains(theirs, row) {
			fmt.Fprintf(&b, "  %s\n", row)
		}
	}
	return b.String()
}

// checkLogRetainedForPeers checks that m has dropped no entry of its own log that a registered peer still needs (I4).
func (w *World) checkLogRetainedForPeers(m *machine, dropped []*region.Entry) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(dropped) == 0 || w.violation != nil {
		return
	}
	first, last := dropped[0], dropped[len(dropped)-1]
	t := m.database.currentTables()
	if t == nil || last.Origin != t.logHead.Origin {
		return
	}
	for _, name := range m.topology.Peers(m.name) {
		if has := w.machine(name).database.currentTables(); has != nil && t.peers[name].HoldsLogRetention && !w.disksReplaced(name) && !m.database.peerRecentlyReregistered(name) {
			if at := has.appliedVector()[last.Origin]; at+1 >= first.Seq && at < last.Seq {
				w.recordViolation("I4", "%s has dropped its entries up to %d, and %s has applied %d", m.name, last.Seq, name, at)
			}
		}
	}
}
