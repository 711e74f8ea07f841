package position

import (
	"fmt"
	"strings"
	"time"

	"github.com/pangea-db/pangea/region/recovery"
)

// Readiness is what /readyz says.
type Readiness struct {
	Ready     bool
	Log, Data recovery.State
	Reason    string   // why not
	Isolated  bool     // no peer is reachable
	Silent    []string // unreachable peers, which the region does not wait for

	at time.Time
}

// AllowStale switches I13 off: the region serves from a database that may be behind, though never
// from one that is not the newest copy (I14).
func (t *Tracker) AllowStale() {
	t.lock()
	defer t.mu.Unlock()
	t.data.AllowStale = true
}

// Readiness evaluates whether the region may serve clients now (I13).
func (t *Tracker) Readiness() Readiness {
	t.lock()
	defer t.mu.Unlock()
	return t.checkReadiness(t.view())
}

// checkReadiness steps the recovery state machine with the facts of v, and caches the result for Ready.
func (t *Tracker) checkReadiness(v View) Readiness {
	stalled := t.withdraw(v) // This may begin a new round, so it precedes the other facts.
	in := v.dataInput(recovery.CheckReadiness)
	in.Stalled, in.Target, in.Backlog = stalled, v.catchUpTarget, v.backlog
	t.data = t.data.Step(in)
	r := &Readiness{
		Ready: t.data.State.Permits(recovery.Serve), Log: in.Log, Data: t.data.State, Reason: t.data.Reason,
		at: v.at, Silent: names(t.which(func(p *peer) bool { return !v.reachable(p) })),
	}
	if why := v.WhyStalled(); !r.Ready && !strings.Contains(r.Reason, why) {
		r.Reason += "; " + why
	}
	r.Isolated = len(t.peers) > 0 && len(r.Silent) == len(t.peers)
	t.ready.Store(r)
	return *r
}

// stepRecovery passes an event that needs no facts of a view to the recovery state machine.
func (t *Tracker) stepRecovery(in recovery.DataInput) {
	in.Now = time.Now()
	t.data = t.data.Step(in)
}

// markStale makes the region ask its peers for their positions and catch up before it serves again.
func (t *Tracker) markStale(reason string) {
	t.stepRecovery(recovery.DataInput{Event: recovery.BecameStale, Reason: reason})
}

// recordHeartbeat records that the writer is alive. If the writer was blocked, the region may have missed any number
// of entries, and becomes stale.
func (t *Tracker) recordHeartbeat() {
	if blocked := time.Since(t.heartbeat); blocked > Silence && !t.heartbeat.IsZero() {
		t.markStale(fmt.Sprintf("the writer was blocked for %s", blocked.Round(time.Second)))
	}
	t.heartbeat, t.writerError = time.Now(), ""
}

// readyFor is how long Ready repeats an answer, unless a change is recorded before: only the silence of a
// peer or of the writer changes it otherwise.
const readyFor = 10 * time.Millisecond

// Ready is a cheap Readiness, for each request.
func (t *Tracker) Ready() (ok bool, reason string) {
	if r := t.ready.Load(); r != nil && time.Since(r.at) < readyFor {
		return r.Ready, r.Reason
	}
	r := t.Readiness()
	return r.Ready, r.Reason
}
