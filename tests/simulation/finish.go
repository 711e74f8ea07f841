package simulation

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
)

// recoveryTimeout is how long the regions may take to serve and converge after all faults have ended.
const recoveryTimeout = 2 * time.Minute

// runFinalChecks repairs all faults, runs the final checks, and reads the regions' final state.
func (w *World) runFinalChecks() (err error) {
	if w.latestTopologyArgs == nil {
		return nil
	}
	w.withLock(w.repairAll)
	if err := w.awaitConvergence(); err != nil {
		return err
	}
	if err := w.checkAvailability(); err != nil {
		return err
	}
	w.recorder.pendingRequests.Wait()
	if err := w.checkTombstonesCollected(); err != nil {
		return err
	}
	if err := w.checkStocks(); err != nil {
		return err
	}
	if err := w.checkErasures(); err != nil {
		return err
	}
	if err := cmp.Or(w.awaitConvergence(), eventually(recoveryTimeout, w.checkIndexesReady), w.firstViolation()); err != nil {
		return err
	}
	for begun := time.Now(); w.whyElectionUnsettled() != ""; time.Sleep(500 * time.Millisecond) {
		if time.Since(begun) > recoveryTimeout {
			return audit.GuaranteeViolationf("owners", "not %s after all faults have ended: %s", recoveryTimeout, w.whyElectionUnsettled())
		}
	}
	if err := cmp.Or(w.firstViolation(), w.checkCompletenessWatermarks()); err != nil {
		return err
	}
	w.finalState, err = w.readFinalState()
	return err
}

// repairAll ends all faults and gives every region the latest topology.yaml. Regions that the file omits are
// decommissioned first.
func (w *World) repairAll() {
	w.triggers = nil
	w.healLinks(nil)
	// Decommissioning needs a quorum. So if a region is being decommissioned, restart all destroyed regions.
	leaves := slices.ContainsFunc(slices.Collect(maps.Values(w.machines)), func(m *machine) bool { return m.decommissioning && !m.decommissioned && m.runningProcess != nil })
	for _, name := range w.regions() {
		w.permanentlyLostRegions[name] = w.machine(name).isDestroyed() && w.latestTopologyArgs[3] != longPeerRetention && !leaves
	}
	for _, name := range slices.Sorted(maps.Keys(w.machines)) {
		m := w.machines[name]
		if !slices.Contains(w.regions(), name) && !w.canDecommission(m) {
			if !m.decommissioned {
				w.noteDiskLoss(m, true)
			}
			m.stop()
			continue
		}
		m.clockSkew.Store(0)
		d := m.database
		d.updateAndNotify(func() { d.down, d.diskFull, d.stalledUntil = false, false, time.Time{} })
		if m.topology != nil {
			m.start()
		}
	}
	if m := w.witness; m != nil && parseTopologyArgs(w.latestTopologyArgs).Witness == nil {
		m.stop()
	} else if parseTopologyArgs(w.latestTopologyArgs).Witness != nil {
		m := w.witnessMachine()
		m.clockSkew.Store(0)
		if m.topology == nil {
			m.topology = parseTopologyArgs(w.latestTopologyArgs)
		}
		m.start()
		if !w.hasLatestTopology(m) {
			w.changeTopologyLive(append([]string{region.Witness}, w.latestTopologyArgs...))
		}
	}
	for _, name := range w.regions() {
		if m := w.machine(name); m.topology == nil {
			w.restartWithTopology(append([]string{name}, w.latestTopologyArgs...))
		} else if !w.hasLatestTopology(m) || m.decommissioning {
			w.changeTopologyLive(append([]string{name}, w.latestTopologyArgs...))
		}
	}
}

// whyElectionUnsettled describes how the elected membership or the leaders of the handle shards differ from
// topology.yaml. It returns "" if all regions agree with the file, or if no election is possible.
func (w *World) whyElectionUnsettled() string {
	world := parseTopologyArgs(w.latestTopologyArgs).World()
	if len(world.Voters()) < 3 || len(w.regions()) < len(world.Regions) {
		return ""
	}
	for _, name := range w.regions() {
		if w.lacksQuorum(name) {
			return ""
		}
		var is region.WorldStatus
		if err := w.getJSON(name, "/world", &is); err != nil {
			return err.Error()
		}
		ok := is.OwnersElected && is.AcceptsClaims && slices.Equal(is.Members, world.Voters()) && len(is.Homes) == len(world.ShardsByHome)
		for _, h := range is.Homes {
			ok = ok && h.Owner == h.Home && h.Shards == world.ShardsByHome[h.Home]
		}
		if !ok {
			return fmt.Sprintf("%s says %+v, and topology.yaml %+v", name, is, world)
		}
	}
	return ""
}

// hasLatestTopology reports whether m has the latest topology.yaml.
func (w *World) hasLatestTopology(m *machine) bool {
	return m.topology.World().Digest == parseTopologyArgs(w.latestTopologyArgs).World().Digest
}

// regions returns the regions of the latest topology.yaml that are not permanently lost.
func (w *World) regions() []string {
	return slices.DeleteFunc(strings.Split(w.latestTopologyArgs[0], ","), func(name string) bool { return w.permanentlyLostRegions[name] })
}

// awaitConvergence waits until all regions are ready and have the same version vector.
func (w *World) awaitConvergence() error {
	why := ""
	for begun := time.Now(); time.Since(begun) < recoveryTimeout; time.Sleep(500 * time.Millisecond) {
		if why = w.whyNotConverged(); why == "" {
			return nil
		}
	}
	return audit.GuaranteeViolationf("convergence", "not %s after all faults have ended: %s", recoveryTimeout, why)
}

// whyNotConverged returns "" if all regions are ready and have the same version vector, and the reason otherwise.
func (w *World) whyNotConverged() string {
	var first, next crdt.Vector
	for _, name := range w.regions() {
		if m := w.machines[name]; !w.hasLatestTopology(m) {
			return fmt.Sprintf("%s waits for a region of %s to leave", name, m.topology.RegionNames())
		}
		if err := w.getJSON(name, "/readyz", nil); err != nil {
			return err.Error()
		}
		t, err := w.machines[name].database.readTables()
		if err != nil {
			return name + ": " + err.Error()
		}
		if next = t.appliedVector(); first == nil {
			first = next
		}
		if !next.Covers(first) || !first.Covers(next) {
			return fmt.Sprintf("%s has applied %s and %s %s", w.regions()[0], first, name, next)
		}
	}
	return ""
}

// getJSON reads path from the given region and decodes the response into v, unless v is nil. Any status but 200 is an
// error.
func (w *World) getJSON(at, path string, v any) error {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	resp, body, err := request.Request{Method: "GET", Path: path}.Send(ctx, w.httpClient(at), "http://"+at)
	if err != nil || resp.StatusCode != 200 || v != nil && json.Unmarshal(body, v) != nil {
		return fmt.Errorf("%s: %s %v", at, body, err)
	}
	return nil
}

// eventually calls check every second until it returns nil or timeout has passed, and returns its last result.
func eventually(timeout time.Duration, check func() error) error {
	for begun := time.Now(); ; time.Sleep(time.Second) {
		if err := check(); err == nil || time.Since(begun) > timeout {
			return err
		}
	}
}

// recordViolation records that the guarantee named promise was violated, unless an earlier violation is recorded. The
// caller must hold w.mu.
func (w *World) recordViolation(promise, format string, args ...any) {
	w.violation = cmp.Or(w.violation, audit.GuaranteeViolationf(promise, format, args...))
}

func (w *World) firstViolation() (err error) {
	w.withLock(func() { err = w.violation })
	return err
}
