package position

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// freshness decides whether the region has applied enough to serve clients (I13).
//
//	stale ──(every registered peer has reported, or was silent for 5 s)──▶ catching up
//	catching up ──(applied what they had)──▶ fresh
//	fresh ──(the writer was blocked for 5 s, or merges resume after a stall)──▶ stale
type freshness struct {
	started time.Time // of the current wait
	round   uint64    // number of the wait; peers echo it, since the clock may be set meanwhile
	beaten  time.Time // when the writer last showed that it is alive
	failure string    // why the writer has no database; "" while it has one
	off     bool      // the region serves whether fresh or not
	fresh   bool
	target  crdt.Vector // what to apply; nil until the peers have reported
	reason  string      // of the wait
}

// Readiness is what /readyz says.
type Readiness struct {
	Ready    bool
	Reason   string   // why not
	Isolated bool     // no peer is reachable
	Silent   []string // unreachable peers, which the region does not wait for

	at time.Time
}

func (f *freshness) reset(now time.Time, reason string) {
	f.started, f.round, f.fresh, f.target, f.reason = now, f.round+1, false, nil, reason
}

// beat records that the writer is alive. If it was blocked, the region may have missed
// anything, and is stale.
func (f *freshness) beat(now time.Time) {
	if blocked := now.Sub(f.beaten); blocked > Silence && !f.beaten.IsZero() {
		f.reset(now, fmt.Sprintf("the writer stood still for %s", blocked.Round(time.Second)))
	}
	f.beaten, f.failure = now, ""
}

// AllowStale switches I13 off: the region serves from a database that may be behind, though never
// from one that is not the newest copy (I14).
func (t *Tracker) AllowStale() {
	t.lock()
	defer t.mu.Unlock()
	t.fresh.off = true
}

// Readiness evaluates I13 now.
func (t *Tracker) Readiness() Readiness {
	t.lock()
	defer t.mu.Unlock()
	v, f := t.view(), &t.fresh
	r := &Readiness{at: v.at, Silent: names(t.which(func(p *peer) bool { return !v.reachable(p) }))}
	switch blocked := v.at.Sub(f.beaten); {
	case t.local == nil:
		r.Reason = "the database is not open" + f.failure
	case blocked > Silence:
		r.Reason = fmt.Sprintf("the writer has stood still for %s%s", blocked.Round(time.Second), f.failure)
	default:
		r.Reason = cmp.Or(v.WhyLeaving(), t.incomplete(v), v.unknownToPeers(), t.withdraw(v))
		if r.Reason == "" && !f.fresh && !f.off {
			r.Reason = t.catchUp(v)
		}
	}
	r.Ready = r.Reason == ""
	if why := v.WhyStalled(); !r.Ready && !strings.Contains(r.Reason, why) {
		r.Reason += "; " + why
	}
	r.Isolated = len(t.peers) > 0 && len(r.Silent) == len(t.peers)
	t.ready.Store(r)
	return *r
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

// incomplete says why the region must not serve its state, fresh or not: a peer knows more of its log, or
// it needs a snapshot.
func (t *Tracker) incomplete(v View) string {
	if t.seeding.donor != "" {
		return fmt.Sprintf("it joins the snapshot of %s", t.seeding.donor)
	}
	if t.local.Contradicted {
		return "the database is not the newest copy: its log will go on under a new epoch"
	}
	if v.salvaging() && t.salvage.before != t.local.Origin {
		return "it reads back what its own stream has and its database lacks"
	}
	for _, p := range t.peers {
		if seq := p.report.Stored[t.local.Origin]; seq > t.local.Head.Seq {
			return fmt.Sprintf("%s stores our log up to %d but this database ends at %d: it is not the newest copy, and its log will go on under a new epoch",
				p.name, seq, t.local.Head.Seq)
		}
	}
	if why := t.need(v); why != "" && !v.serves() {
		return "it needs a peer's snapshot: " + why
	}
	return ""
}

// catchUp says what is missing until the region is fresh.
func (t *Tracker) catchUp(v View) string {
	f := &t.fresh
	if f.target == nil {
		if missing := v.unheard(); len(missing) > 0 && v.at.Sub(f.started) < Silence {
			return fmt.Sprintf("%s: waiting to hear from %s", f.reason, strings.Join(missing, ", "))
		}
		f.target = v.formerLogs(t.local.Stored) // the region's own stream may have had more
		for _, p := range t.peers {
			if v.reachable(p) { // registered or not, and even if it does not hear this region
				f.target.Join(p.report.Applied)
				f.target.Join(v.formerLogs(p.report.Stored))
			}
		}
	}
	target := v.available(f.target)
	for _, origin := range target.Origins() {
		if seq, have := target[origin], t.local.Applied[origin]; have < seq {
			return fmt.Sprintf("catching up: %d entries of %s to apply%s%s", seq-have, origin, v.timeLeft(origin, seq-have), v.newerBuild(origin.Region))
		}
	}
	f.fresh = true
	return ""
}
