package position

import (
	"slices"
	"time"
)

// The failure detector lets requests stop waiting for a peer sooner than ReportTimeout. No guarantee depends on it.
//
// A peer is suspected when its link closes, or its report is overdue. It is silent if nothing then arrives from it for
// suspicionTimeout. That time counts from when this process noticed, so a pause of this process is not blamed on a peer.
const (
	suspicionTimeout   = 500 * time.Millisecond
	reportOverdueAfter = FailoverTimeout - suspicionTimeout
	// deliveryPollInterval is how often the detector checks whether the last entries of a suspected peer are stored.
	deliveryPollInterval = 50 * time.Millisecond
)

// liveness is the failure detector's state for one peer. A report or a new connection resets it.
type liveness struct {
	lastContact    time.Time // zero if there was none
	suspectedSince time.Time // zero unless the peer is suspected
	storedSeq      uint64    // how much of the peer's log was stored here at suspectedSince
	timedOut       bool      // whether suspicionTimeout has passed
	deliveryCount  uint64    // how many batches of entries had arrived by then; any of them may be the peer's
	silent         bool      // whether those batches have ended without an entry of the peer
	relayEarly     bool      // whether a request has waited for a version vector while no region reached the peer
}

// ObserveLink records that the connection to the named peer was established or lost.
func (t *Tracker) ObserveLink(name string, up bool) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	switch p := t.peer(name); {
	case p == nil || t.local == nil:
	case up:
		t.recordContact(p)
	case p.liveness.suspectedSince.IsZero():
		p.liveness = t.lockedView().suspect(p)
	}
	t.signalChange()
}

func (t *Tracker) recordContact(p *peer) {
	t.reportNow = t.reportNow || p.liveness.silent
	p.liveness = liveness{lastContact: time.Now()}
}

// detectFailures advances the failure detector, and returns when it must run again. The caller must hold t.mu.
func (t *Tracker) detectFailures() time.Duration {
	v, soonest := t.lockedView(), reportInterval
	for _, p := range t.peers {
		next, wait := v.nextLiveness(p)
		if soonest = min(soonest, wait); next != p.liveness {
			t.sharedState.Store(nil)
			p.liveness, t.reportNow = next, t.reportNow || next.silent
			t.signalChange()
		}
	}
	return soonest
}

// nextLiveness returns the present state of p, and how long it holds if nothing arrives.
func (v View) nextLiveness(p *peer) (liveness, time.Duration) {
	l := p.liveness
	switch {
	case v.local == nil, l.silent, l.lastContact.IsZero() && v.reachable(p): // A new peer has ReportTimeout to connect.
		return l, reportInterval
	case l.suspectedSince.IsZero():
		if left := reportOverdueAfter - v.monotonicNow.Sub(l.lastContact); left > 0 {
			return l, left
		}
		return v.suspect(p), suspicionTimeout
	case v.local.Stored[p.lastReport.Origin] != l.storedSeq: // On a slow link, reports queue behind entries.
		return v.suspect(p), suspicionTimeout
	case !l.timedOut:
		if left := suspicionTimeout - v.monotonicNow.Sub(l.suspectedSince); left > 0 {
			return l, left
		}
		l.timedOut, l.deliveryCount = true, v.deliveries.numBegun
	}
	l.silent = v.deliveries.allEndedUpTo(l.deliveryCount)
	return l, deliveryPollInterval
}

func (v View) suspect(p *peer) liveness {
	return liveness{lastContact: p.liveness.lastContact, suspectedSince: v.monotonicNow, storedSeq: v.local.Stored[p.lastReport.Origin]}
}

// unreachableByAll returns the silent peers, if all other peers confirm that they hear from none of them. Otherwise it
// returns nil, because the entries of any silent peer may still be relayed.
func (v View) unreachableByAll() []*peer {
	silent := v.peersWhere(func(p *peer) bool { return p.liveness.silent })
	for _, other := range v.peers {
		if !other.liveness.silent && slices.ContainsFunc(silent, other.mayReach) {
			return nil
		}
	}
	return silent
}

// mayReach reports whether p, according to its last report, may be in contact with target.
func (p *peer) mayReach(target *peer) bool {
	echo, received := p.lastReport.Echoes[target.name]
	if !received {
		return !p.lastReport.Ready // It may have just started.
	}
	return !echo.Silent && p.lastReport.SentAt.Sub(echo.ReceivedAt) < ReportTimeout // Older builds never set Silent.
}
