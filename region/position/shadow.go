package position

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// This file runs the previous rules beside package recovery, on the same inputs, and panics if they differ.

type legacy struct {
	*facts
	fresh   freshness
	seeding seeding
	salvage salvage
}

func legacyOf(f *facts, d recovery.Data) *legacy {
	reason, target, fresh, donor := d.Private()
	return &legacy{f, freshness{d.RoundBegan, d.Round, f.heartbeat, f.writerError, d.AllowStale, fresh, target, reason}, seeding{d.Gap.Reason, d.Gap.First, d.GapSince, donor}, salvage{d.Replay.Before, d.Replay.Complete}}
}
func (t *Tracker) shadowStep(v View, in recovery.DataInput) {
	old, next := legacyOf(v.facts, t.data), t.data.Step(in)
	reason, now := next.Reason, legacyOf(v.facts, next)
	switch {
	case in.Event == recovery.CheckSnapshot:
		old.need(v)
	case t.local == nil, v.at.Sub(t.heartbeat) > Silence:
		reason = "no database"
	default:
		reason = cmp.Or(v.WhyLeaving(), old.incomplete(v), v.unknownToPeers(), in.Stalled)
		if reason == "" && !old.fresh.fresh && !old.fresh.off {
			reason = old.catchUp(v)
		}
		if in.Leaving != "" {
			old.seeding = now.seeding
		} // The next CheckSnapshot updates it.
	}
	if (reason == "") != (next.Reason == "") || !reflect.DeepEqual(old.fresh, now.fresh) || old.seeding != now.seeding {
		panic(fmt.Sprintf("recovery differs for %+v:\nold %q %+v\nnew %q %+v", in, reason, old, next.Reason, now))
	}
}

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

// incomplete says why the region must not serve its state, fresh or not: a peer knows more of its log, or
// it needs a snapshot.
func (t *legacy) incomplete(v View) string {
	if t.seeding.donor != "" {
		return fmt.Sprintf("it joins the snapshot of %s", t.seeding.donor)
	}
	if t.local.Log.RollbackDetected() {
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
	if why := t.need(v); why != "" && !((t.fresh.fresh || t.fresh.off) && !v.empty()) {
		return "it needs a peer's snapshot: " + why
	}
	return ""
}

// catchUp says what is missing until the region is fresh.
func (t *legacy) catchUp(v View) string {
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

// need updates the reason. A region that lost everything needs a snapshot until all registered
// peers are reachable.
func (t *legacy) need(v View) string {
	if t.local == nil || !v.heardEnough() {
		return t.seeding.why
	}
	why, lacks := v.gap().Reason, v.gap().First
	if why == "" && v.empty() && v.missesPeer() {
		if why = t.seeding.why; why == "" && t.local.Doubt == region.Older {
			why = "this database is empty, and the region had written before"
		}
	}
	if t.seeding.why == "" {
		t.seeding.since = v.at
	}
	t.seeding.why, t.seeding.lacks = why, lacks
	return why
}

// seeding is whether the region needs a peer's snapshot, because the logs that are left do not lead
// from its state to the present.
type seeding struct {
	why   string          // it needs one; kept until it has joined one, even if no peer is reachable
	lacks region.Position // an entry that no region keeps any more; zero if the database was lost
	since time.Time       // it is known; in the future while the region lets others go first
	donor string          // whose snapshot it is joining
}

// salvage is how much of the former logs in the region's own stream its database has.
type salvage struct {
	before crdt.Origin // the log that follows them
	whole  bool
}
