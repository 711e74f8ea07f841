package position

import (
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// Tracker records the positions of all regions, and returns views of them. It is safe for concurrent use.
type Tracker struct {
	now func() time.Time

	mu sync.Mutex
	trackerState
	firstRetained         crdt.Vector // the first entry of each log that this region retains
	recentChecksums       checksumCache
	electionState         ElectionState          // this region's election state, as sent in reports
	lastProbe             Probe                  // the last probe sent to the peers
	reportNow             bool                   // whether a change must be reported without delay
	indexes               func() map[string]bool // returns the value of Report.Indexes
	derivedStateUpdatedAt time.Time
	lastVectorWait        time.Time // when a caller last had to wait for a version vector
	savedPeerListOutdated bool      // whether the database's list of registered peers is outdated by a rollback

	sharedState     atomic.Pointer[trackerState] // the immutable copy of the state that Views share, or nil after a change
	cachedReadiness atomic.Pointer[Readiness]    // the last result of Readiness, or nil after a change
	whyUnreadable   func() string                // see TrackDatabase; may be nil
}

// New returns a tracker for the region named self. instance is a globally unique ID of this process. now reads the
// region's clock, including any skew that was set for an experiment.
func New(self, instance string, now func() time.Time) *Tracker {
	t := &Tracker{now: now, lastProbe: Probe{ID: uint64(rand.Uint32())<<32 | 1}} // The random upper 32 bits keep probe IDs distinct across restarts.
	t.trackerState = trackerState{
		self: self, instanceID: instance, removedRegionLogs: map[string]crdt.Vector{}, deliveryCountAtLinkClose: map[string]uint64{}, rates: map[crdt.Origin]logRates{},
		changed: make(chan struct{}), statusChanged: make(chan struct{}),
	}
	t.indexes = func() map[string]bool { return nil }
	t.markStale("starting")
	return t
}

// View returns an immutable view of the current state. It takes no lock unless the state has changed since the last
// call.
func (t *Tracker) View() View {
	at, clock := time.Now(), t.now() // The time is read first, so that the age of a report is never overestimated.
	return View{t.currentState(), at, clock}
}

// currentState returns an immutable copy of the tracker's state.
func (t *Tracker) currentState() *trackerState {
	if f := t.sharedState.Load(); f != nil {
		return f
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.sharedState.Load() == nil {
		t.sharedState.Store(t.clone())
	}
	return t.sharedState.Load()
}

// readState returns one immutable field of the tracker's state. Unlike currentState, it never copies the state, which
// changes with each commit.
func readState[T any](t *Tracker, field func(*trackerState) T) T {
	if shared := t.sharedState.Load(); shared != nil {
		return field(shared)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return field(&t.trackerState)
}

// lockForUpdate locks the tracker and discards the copy of its state that is cached for Views. Tracker.View then blocks
// until the tracker is unlocked.
func (t *Tracker) lockForUpdate() {
	t.mu.Lock()
	t.sharedState.Store(nil)
}

// lockedView returns a View of the tracker's live state, without copying it. The View is valid only while the tracker
// is locked.
func (t *Tracker) lockedView() View { return View{&t.trackerState, time.Now(), t.now()} }

func (t *Tracker) wakeWaiters() {
	t.cachedReadiness.Store(nil)
	t.signalChange()
}

// signalChange wakes the waiters after a change that does not affect readiness.
func (t *Tracker) signalChange() {
	close(t.changed)
	t.changed = make(chan struct{})
}

// broadcastStatusChange wakes all waiters, including those that ignore changes of positions.
func (t *Tracker) broadcastStatusChange() {
	close(t.statusChanged)
	t.statusChanged = make(chan struct{})
	t.wakeWaiters()
}

// Local returns the state of the local database after the last commit, or nil before the writer has opened the
// database.
func (t *Tracker) Local() *LocalState {
	return readState(t, func(s *trackerState) *LocalState { return s.local })
}

// Vector returns the region's applied positions, for the X-Version-Vector header of a response. Call it before reading
// the requested data, so that the data is at least as new as the vector. The result must not be modified.
func (t *Tracker) Vector() crdt.Vector {
	if l := t.Local(); l != nil {
		return l.Applied
	}
	return crdt.Vector{}
}

// DatabaseRollbackCount returns how often the database was rolled back. A reader compares the count before and after a
// read, to detect that it may have read rolled-back rows.
func (t *Tracker) DatabaseRollbackCount() uint64 {
	return readState(t, func(s *trackerState) uint64 { return s.databaseRollbackCount })
}
