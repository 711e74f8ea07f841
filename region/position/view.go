package position

import (
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// View is a region's knowledge of itself and its peers at one moment. It is immutable: its methods take no lock and
// read no clock, so their results are consistent with each other. Callers must not modify the maps that they return.
type View struct {
	*trackerState
	monotonicNow   time.Time // when the view was taken, by the monotonic clock
	regionClockNow time.Time // when the view was taken, by the region's clock
}

// trackerState is the state that a Tracker has recorded. Views share its vectors and reports, so these are replaced and never
// modified.
type trackerState struct {
	self       string
	instanceID string // the unique ID of this process, which peers send back to acknowledge its status reports

	local                 *LocalState
	databaseRollbackCount uint64                 // how often the database was replaced by a copy that lacks data
	peers                 []*peer                // the other regions, sorted by name
	witness               *peer                  // the voter that stores no data, or nil if there is none
	removedRegionLogs     map[string]crdt.Vector // regions that are no longer in topology.yaml, and the last log of each
	// deliveryCountAtLinkClose holds how many batches of entries had arrived when each removed region's link closed.
	deliveryCountAtLinkClose map[string]uint64
	rates                    map[crdt.Origin]logRates
	positionsToRelayUrgently crdt.Vector // entries that a new leader needs, so they are fetched from other peers without the usual delay

	lastWriterHeartbeat time.Time // when the writer last showed that it is alive
	writerError         string    // the writer's database error as a message suffix (": ..."), or "" if there is none

	dataRecovery recovery.DataMachine
	deliveries   deliveryTracker
	membership   membershipState
	initialSync  initialSync
	pins         pinState
	stall        mergeStall
	sets         setState

	leavingSince            time.Time    // when this region's decommissioning began, or zero
	membershipAfterLeaving  region.World // the membership that continues after the region has left
	stoppedStoringEntriesAt time.Time    // when the region stopped storing the entries of others, or zero
	allReadySince           time.Time    // since when all regions have been reachable and ready, or zero

	changed       chan struct{} // closed and replaced whenever anything above changes
	statusChanged chan struct{} // closed and replaced when anything other than log positions changes
}

// clone returns a copy that later changes of f do not affect.
func (f *trackerState) clone() *trackerState {
	c := *f
	c.peers = make([]*peer, len(f.peers))
	for i, p := range f.peers {
		c.peers[i] = new(*p)
	}
	if f.witness != nil {
		c.witness = new(*f.witness)
	}
	c.removedRegionLogs, c.rates, c.initialSync = maps.Clone(f.removedRegionLogs), maps.Clone(f.rates), f.initialSync.clone()
	c.deliveryCountAtLinkClose, c.deliveries.inProgressIDs = maps.Clone(f.deliveryCountAtLinkClose), slices.Clone(f.deliveries.inProgressIDs)
	return &c
}

// Local returns the state of the local database after the last commit, or nil before the writer has opened the
// database.
func (v View) Local() *LocalState { return v.local }

// DatabaseRollbackCount returns how often the database was replaced by a copy that lacks data.
func (v View) DatabaseRollbackCount() uint64 { return v.databaseRollbackCount }

// Changed returns a channel that is closed when the view is outdated.
func (v View) Changed() <-chan struct{} { return v.changed }

// StatusChanged returns a channel that is closed when anything other than positions has changed.
func (v View) StatusChanged() <-chan struct{} { return v.statusChanged }
