package node

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/watchdog"
)

// The monitor is the region's periodic maintenance loop. It measures storage, de-registers peers for which too much log
// is retained, saves the peers' progress, checks the database's standbys, and aborts abandoned handle reservations.
type monitor struct {
	node                     *Node
	growthByStore            map[string]growthWindow  // recent sizes, by store name
	peerBacklogs             map[string]backlogGrowth // growth of the retained log bytes, by peer name
	appliedAtLastMeasurement crdt.Vector              // this region's applied vector at the last measurement
	latestSpaceUsage         atomic.Pointer[spaceUsage]
	appliedByAllPeers        atomic.Pointer[crdt.Vector] // log entries that may be deleted, because all registered peers had applied them at the last save

	savedPeers           []store.Peer         // the peers' state at the last save
	localStateAtLastSave *position.LocalState // this region's committed state when the peers' progress was last saved
	peersSavedAt         time.Time
	lastSaveFailed       bool
	peersLoop            *watchdog.Loop // loads and saves the peers' state

	syncedNotes map[string]store.Note // what the database is known to have, by name

	checksWithAsyncStandbys atomic.Int64 // consecutive checks that found standbys, but no synchronous one

	loggedTopologyMismatch string // the last logged difference between this region's topology.yaml and its peers'
	// lastTopologyMismatch is the difference from the peers' topology.yaml that the last check found. A difference is logged
	// only if two checks in a row find it, because regions reload the file at different times.
	lastTopologyMismatch string
}

// spaceUsage is the result of a storage measurement, as shown in /status and the metrics.
type spaceUsage struct {
	stores              []region.StorageUsage
	retainedBytesByPeer map[string]int64 // log bytes retained for each peer
	walBytesWritten     int64            // total bytes written to the database's write-ahead log
}

func newMonitor(n *Node) *monitor {
	k := &monitor{node: n, syncedNotes: map[string]store.Note{}, peersLoop: n.watchdog.Loop("maintenance/peers"), growthByStore: map[string]growthWindow{}, peerBacklogs: map[string]backlogGrowth{}}
	k.latestSpaceUsage.Store(&spaceUsage{})
	k.appliedByAllPeers.Store(&crdt.Vector{})
	return k
}

// roundsPerStorageMeasurement is the number of monitor rounds between two storage measurements.
const roundsPerStorageMeasurement = 10

func (k *monitor) run(ctx context.Context) error {
	if !k.node.waitDatabaseOpen(ctx) {
		return nil
	}
	ticker := time.NewTicker(k.node.cfg.MonitorInterval)
	defer ticker.Stop()
	defer k.saveLastNotes(ctx)
	for round := 0; ; round++ {
		k.runMaintenanceRound(ctx, round%roundsPerStorageMeasurement == 0)
		k.logTopologyMismatch()
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
	}
}

// logTopologyMismatch logs when the topology.yaml of a reachable peer starts or stops differing from this region's.
func (k *monitor) logTopologyMismatch() {
	was, now := k.lastTopologyMismatch, k.node.tracker.View().TopologyMismatch()
	k.lastTopologyMismatch = now
	switch {
	case now == k.loggedTopologyMismatch || now != was:
		return
	case now == "":
		k.node.cfg.Logger.Info("all reachable regions have the same topology.yaml again")
	default:
		k.node.cfg.Logger.Error("topology.yaml differs between regions; handles stay with their owners, and in a world of two nobody can claim one. "+
			"Give all regions the same file, and send SIGHUP to those that run with another", "why", now)
	}
	k.loggedTopologyMismatch = now
}

// runMaintenanceRound saves the notes, the write watermarks and the peers' progress. If withSlowTasks is true, it also measures
// storage, aborts abandoned handle reservations, and checks the standbys. Each task reports to the watchdog separately, so
// that the success of one does not hide the failures of another.
func (k *monitor) runMaintenanceRound(ctx context.Context, withSlowTasks bool) {
	run := func(name string, task func(context.Context) error) {
		loop := k.node.watchdog.Loop("maintenance/" + name)
		loop.Begin()
		loop.End(task(ctx))
	}
	if withSlowTasks {
		clear(k.syncedNotes) // A failover may have lost them.
	}
	run("notes", k.syncNotes)
	run("completeness", k.saveWriteWatermarks)
	if withSlowTasks {
		run("storage", k.measureStorage)
	}
	applied := k.node.tracker.View().AppliedByAll()
	if k.snapshotPeerProgressIfSaveDue() {
		k.lastSaveFailed = k.peersLoop.Do(func() error { return k.node.store.SavePeers(ctx, k.savedPeers) }) != nil
	}
	k.appliedByAllPeers.Store(&applied) // allow deleting these entries even if the save failed, because nothing else frees a full disk
	if withSlowTasks {
		run("reservations", k.abortAbandonedReservations)
		run("standbys", k.checkStandbys)
	}
}

// deletableLogEntries returns the log entries that all registered peers have applied. It uses the peers' last saved
// state, so that a peer's de-registration is durable before entries that the peer needs are deleted.
func (k *monitor) deletableLogEntries() (entries crdt.Vector, overSizeLimit bool) {
	var size, limit int64
	for _, store := range k.latestSpaceUsage.Load().stores {
		if store.Name == "outbox" || store.Name == "inbox" {
			size, limit = size+store.Size, store.Limit
		}
	}
	return *k.appliedByAllPeers.Load(), size > limit
}

// saveWriteWatermarks records, for the SQL view report.complete, the time up to which each region's writes are applied. It
// does nothing while the disk is full.
func (k *monitor) saveWriteWatermarks(ctx context.Context) error {
	view := k.node.tracker.View()
	if view.Local().DiskFull {
		return nil
	}
	return k.node.store.SaveWriteWatermarks(ctx, view.WriteWatermarks())
}

// snapshotPeerProgressIfSaveDue copies the peers' progress to k.savedPeers and returns true if a save is due. A save is
// due after any progress, after a failure, and at least once a minute.
func (k *monitor) snapshotPeerProgressIfSaveDue() bool {
	peers, local := k.currentPeerRows(), k.node.tracker.Local()
	if !k.lastSaveFailed && local == k.localStateAtLastSave && slices.EqualFunc(peers, k.savedPeers, samePeerProgress) && time.Since(k.peersSavedAt) < time.Minute {
		return false
	}
	k.savedPeers, k.localStateAtLastSave, k.peersSavedAt = peers, local, time.Now()
	return true
}

func (k *monitor) currentPeerRows() (peers []store.Peer) {
	for _, p := range k.node.tracker.View().Peers() {
		peers = append(peers, store.Peer{
			Region: p.Region, HoldsLogRetention: p.Registered, LastReportAt: p.LastReportAt, Format: p.Format, LogHead: p.Head, StoredUpTo: p.Stored, AppliedUpTo: p.Applied,
		})
	}
	return peers
}

// samePeerProgress reports whether a peer has reported nothing new since it was saved.
func samePeerProgress(now, saved store.Peer) bool {
	return now.Region == saved.Region && now.HoldsLogRetention == saved.HoldsLogRetention && now.Format == saved.Format && now.LogHead == saved.LogHead &&
		maps.Equal(now.StoredUpTo, saved.StoredUpTo) && maps.Equal(now.AppliedUpTo, saved.AppliedUpTo)
}

// abortAbandonedReservations aborts the handle reservations of batches that are no longer running. It requires all
// registered peers to be reachable, because after a restore only a peer may know that a batch has committed.
func (k *monitor) abortAbandonedReservations(ctx context.Context) error {
	view := k.node.tracker.View()
	if ready, _ := k.node.tracker.Ready(); !ready || view.Local().NewestAppliedFormat < format.Atomic || !view.AcknowledgedByAllRegisteredPeers() {
		return nil
	}
	return k.node.handles.AbortAbandonedReservations(ctx)
}
