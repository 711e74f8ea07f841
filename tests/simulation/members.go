package simulation

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// longPeerRetention makes regions retain their logs for an unreachable peer for longer than any schedule runs.
const longPeerRetention = "24h"

// parseTopologyArgs returns the topology that words describe: REGIONS OWNERS SHARDS PEER_AGE [GENERATION [witness]].
func parseTopologyArgs(words []string) *topology.Topology {
	words, pinned := cutPinsKeyword(words)
	names, owners := strings.Split(words[0], ","), strings.Split(words[1], ",")
	shards, err := strconv.Atoi(words[2])
	if err != nil {
		panic(err)
	}
	t := &topology.Topology{
		Handles:    topology.HandleSharding{Shards: shards, ShardsByHome: map[string]string{}},
		Retention:  topology.Retention{MaxPeerAbsence: mustParseDuration(words[3]), MaxBytesPerPeer: 1 << 40, MaxStreamBytes: 1 << 30, MaxConflicts: 1000, IdempotencyKeyTTL: idempotencyTTL},
		Relay:      topology.Relay{Enabled: true, AfterUnreachableFor: 5 * time.Second},
		Generation: parseTopologyGeneration(words),
	}
	if len(words) > 5 {
		t.Witness = &topology.Witness{HTTP: region.Witness + ":80", NATS: region.Witness + ":4222"}
	}
	for _, name := range names {
		t.Regions = append(t.Regions, topology.Region{Name: name, HTTP: name + ":80", NATS: name + ":4222"})
		if pinned {
			t.Pins = cloneMap(t.Pins)
			t.Pins[pinnedKeyPrefix(name)] = name
		}
	}
	for shard := range shards {
		owner := owners[shard%len(owners)]
		t.Handles.ShardsByHome[owner] = strings.TrimPrefix(fmt.Sprintf("%s,%d", t.Handles.ShardsByHome[owner], shard), ",")
	}
	return t
}

func parseTopologyGeneration(words []string) uint64 {
	words, _ = cutPinsKeyword(words)
	if len(words) < 5 {
		return 0
	}
	n, err := strconv.ParseUint(words[4], 10, 64)
	if err != nil {
		panic(err)
	}
	return n
}

// restartWithTopology gives a region a topology.yaml and restarts it.
func (w *World) restartWithTopology(words []string) {
	w.setTopology(words[1:])
	m := w.machine(words[0])
	m.topology, m.decommissioning = parseTopologyArgs(words[1:]), false
	m.stop()
	m.start()
}

// changeTopologyLive gives a running region a new topology.yaml. If the file omits another region that was not force-removed, that
// region is decommissioned first, and the change is applied afterwards.
func (w *World) changeTopologyLive(words []string) {
	w.setTopology(words[1:])
	m, t := w.machine(words[0]), parseTopologyArgs(words[1:])
	if m.voteFile != nil {
		m.topology = t
		m.reloadTopology(t)
		return
	}
	if !slices.Contains(t.RegionNames(), m.name) {
		m.startDecommissioning(t)
		return
	}
	if m.topology != nil {
		gone := m.topology.World().RegionsRemovedIn(t.World())
		if i := slices.IndexFunc(gone, func(name string) bool { return w.machine(name).decommissioning }); i > 0 { // regions are decommissioned one at a time
			gone[0], gone[i] = gone[i], gone[0]
		}
		for _, name := range gone {
			if other := w.machine(name); w.canDecommission(other) {
				other.start()
				other.startDecommissioning(t)
				w.triggers = append(w.triggers, trigger{region: name, event: "left", command: append([]string{"change"}, words...)})
				return
			}
		}
	}
	m.topology = t
	if m.decommissioning { // only a restart cancels decommissioning
		m.decommissioning = false
		m.stop()
		m.start()
	}
	m.reloadTopology(t)
}

// canDecommission reports whether m can be decommissioned: it still has its data, and all running regions still read its log.
func (w *World) canDecommission(m *machine) bool {
	if w.isForceRemoved(m.name) || m.decommissioned || m.topology == nil || m.isDestroyed() {
		return false
	}
	for _, other := range w.machines {
		if other.runningProcess != nil && !slices.Contains(other.topology.RegionNames(), m.name) {
			return false
		}
	}
	return true
}

// startDecommissioning starts decommissioning the region by giving it a topology that omits it. If the process is killed before it has
// finished, it restarts with the previous topology.
func (m *machine) startDecommissioning(newTopology *topology.Topology) {
	m.world.stockMayBeFrozen = true // decommissioning takes the region's stock off sale, even if it is cancelled later
	if m.runningProcess != nil {
		m.decommissioning = true
		m.reloadTopology(newTopology)
	}
}

// reloadTopology has the region's process read topology.yaml again.
func (m *machine) reloadTopology(t *topology.Topology) {
	if m.runningProcess == nil {
		return
	}
	select {
	case <-m.runningProcess.topologyReloads: // discard a topology that the process has not read yet
	default:
	}
	m.runningProcess.topologyReloads <- m.withIndexes(*t)
	m.knownRegions = append(m.knownRegions, t.RegionNames()...)
}

// setTopology records file as the latest topology.yaml. If the file raises the generation number, every omitted region
// that was not decommissioned is force-removed. A force-removed region that is added again starts with empty disks.
func (w *World) setTopology(file []string) {
	for _, name := range parseTopologyArgs(file).RegionNames() {
		if w.isForceRemoved(name) {
			w.destroyDisks([]string{name})
			w.machine(name).topology = nil
			w.forceRemovedRegions[name] = removalPeriod{w.forceRemovedRegions[name].from, w.elapsedNanos()}
		}
	}
	if w.latestTopologyArgs != nil && (parseTopologyGeneration(file) > parseTopologyGeneration(w.latestTopologyArgs) || haveNoCommonRegion(file, w.latestTopologyArgs)) {
		var lost, left []*machine
		for name, m := range w.machines {
			if slices.Contains(parseTopologyArgs(file).RegionNames(), name) {
				left = append(left, m)
			} else if !w.isForceRemoved(name) && !m.decommissioned {
				lost = append(lost, m)
			}
		}
		w.noteForceRemoval(lost, left)
	}
	w.latestTopologyArgs = file
}

// haveNoCommonRegion reports whether two topologies have no region in common.
func haveNoCommonRegion(a, b []string) bool {
	others := parseTopologyArgs(b).RegionNames()
	return !slices.ContainsFunc(parseTopologyArgs(a).RegionNames(), func(name string) bool { return slices.Contains(others, name) })
}

// noteForceRemoval records that an operator has force-removed regions. Removing at least half of the regions can lose
// claims of handles (unique names). In that case it disables the checks of handles.
func (w *World) noteForceRemoval(removed, remaining []*machine) {
	known := crdt.Vector{}
	for _, m := range remaining {
		known.Join(m.database.currentTables().storedVector())
	}
	for _, m := range removed {
		w.noteDiskLoss(m, true)
		for log, seq := range m.database.currentTables().storedVector() { // the removed machine may hold the only copy of a decommissioned region's log
			if w.isLogLost(log) && seq > known[log] {
				w.lostLogs[log] = true
			}
		}
		w.forceRemovedRegions[m.name] = removalPeriod{from: w.elapsedNanos()}
		w.skipHandleChecks = w.skipHandleChecks || len(removed) >= len(remaining) && (m.isDestroyed() || !known.Covers(m.database.currentTables().storedVector()))
	}
}

// removalPeriod is the time from a region's force-removal until it was added again. Its end is 0 while the region is
// still removed.
type removalPeriod struct{ from, to int64 }

// isForceRemoved reports whether the named region is currently force-removed.
func (w *World) isForceRemoved(name string) bool {
	a, given := w.forceRemovedRegions[name]
	return given && a.to == 0
}

// servedByRemovedRegion reports whether r is a handle request that a force-removed region served. The remaining regions
// may overrule its response.
//
// It also clears r.AckLevel if force-removals may have lost both copies of the write.
func (w *World) servedByRemovedRegion(r *history.Record) bool {
	a, given := w.forceRemovedRegions[r.ServedBy]
	if (given || w.disksReplaced(r.ServedBy)) && len(w.forceRemovedRegions) > 1 && r.AckLevel == "peer" {
		r.AckLevel = ""
	}
	return given && (r.Class == workload.Handle || batchUsesHandles(r)) && r.EndNanos > a.from && (a.to == 0 || r.StartNanos < a.to)
}
