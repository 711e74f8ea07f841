package position

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/pangea-db/pangea/region/recovery"
)

// Readiness describes whether the region serves clients and, if not, why.
type Readiness struct {
	Ready                  bool
	OwnLogState, DataState recovery.State
	Reason                 string   // why the region is not ready
	Isolated               bool     // whether all peers are unreachable
	UnreachablePeers       []string // unreachable peers, which the region does not wait for

	checkedAt time.Time
}

// AllowServingStaleData lets the region serve clients before it has caught up with its peers, so reads may be stale (I13 no longer
// holds). The region still does not serve a database that was rolled back (I14).
func (t *Tracker) AllowServingStaleData() {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.dataRecovery.AllowStale = true
}

// RequirePeer keeps a region that has peers from serving an empty database until it has caught up with one of them.
func (t *Tracker) RequirePeer() {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.dataRecovery.RequirePeer = true
}

// TrackDatabase keeps the region from serving while whyUnreadable returns a reason. That function must not block.
func (t *Tracker) TrackDatabase(whyUnreadable func() string) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	t.whyUnreadable = whyUnreadable
}

// Readiness evaluates whether the region may serve clients now (I13).
func (t *Tracker) Readiness() Readiness {
	t.lockForUpdate()
	defer t.mu.Unlock()
	return t.checkReadiness(t.lockedView())
}

// checkReadiness runs the recovery state machine on the view v to determine whether the region may serve. It caches the
// result for Tracker.Ready.
func (t *Tracker) checkReadiness(v View) Readiness {
	stalled := t.stopServingIfStalled(v) // This may mark the region as stale, so it must run before the input is collected.
	in := v.recoveryDataInput(recovery.CheckReadiness)
	in.WhyMergeStalled, in.CatchUpTarget, in.DescribeBacklog = stalled, v.catchUpTarget, v.describeBacklog
	if t.whyUnreadable != nil {
		in.WhyWriterBlocked = cmp.Or(in.WhyWriterBlocked, t.whyUnreadable()) // Both suspend service without affecting the data.
	}
	t.dataRecovery = t.dataRecovery.Step(in)
	r := &Readiness{
		Ready: t.dataRecovery.State.Permits(recovery.MayServeClients), OwnLogState: in.OwnLogState, DataState: t.dataRecovery.State, Reason: t.dataRecovery.NotReadyReason,
		checkedAt: v.monotonicNow, UnreachablePeers: peerNames(t.peersWhere(func(p *peer) bool { return !v.reachable(p) })),
	}
	if why := v.WhyMergeStalled(); !r.Ready && !strings.Contains(r.Reason, why) {
		r.Reason += "; " + why
	}
	r.Isolated = len(t.peers) > 0 && len(r.UnreachablePeers) == len(t.peers)
	t.cachedReadiness.Store(r)
	return *r
}

// stepRecovery passes an event to the recovery state machine. It is only for events that do not depend on the state of
// the database or the peers.
func (t *Tracker) stepRecovery(in recovery.DataInput) {
	in.Now = time.Now()
	t.dataRecovery = t.dataRecovery.Step(in)
}

// markStale makes the region ask its peers for their positions and catch up before it serves again.
func (t *Tracker) markStale(reason string) {
	t.stepRecovery(recovery.DataInput{Event: recovery.BecameStale, StaleReason: reason})
}

// recordHeartbeat records that the writer is alive. If the writer was blocked, the region may have missed any number
// of entries, and becomes stale.
func (t *Tracker) recordHeartbeat() {
	if blocked := time.Since(t.lastWriterHeartbeat); blocked > ReportTimeout && !t.lastWriterHeartbeat.IsZero() {
		t.markStale(fmt.Sprintf("the writer was blocked for %s", blocked.Round(time.Second)))
	}
	t.lastWriterHeartbeat, t.writerError = time.Now(), ""
}

// readinessTTL is how long Ready may return a cached result. Any recorded change clears the cache, so only timeouts are
// noticed late.
const readinessTTL = 10 * time.Millisecond

// Ready returns the cached result of Readiness. It is cheap enough to call for each request.
func (t *Tracker) Ready() (ok bool, reason string) {
	if r := t.cachedReadiness.Load(); r != nil && time.Since(r.checkedAt) < readinessTTL {
		return r.Ready, r.Reason
	}
	r := t.Readiness()
	return r.Ready, r.Reason
}
