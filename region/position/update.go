package position

import (
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// updateDerived recomputes all state that is derived from positions, and wakes the waiters.
func (t *Tracker) update() {
	v := t.view()
	t.gather(v)
	t.inherit(v)
	t.settle(v)
	t.measure(v)
	t.meet(v)
	t.broadcast()
}

// updateAllReady records since when all regions have been reachable and ready.
func (t *Tracker) gather(v View) {
	switch {
	case !v.allReady():
		t.gathered = time.Time{}
	case t.gathered.IsZero():
		t.gathered = v.at
	}
}

// updateHandover checks whether the region has applied all decisions about handles from the previous membership. Each
// decision was stored by its owner and by one peer, so the positions of the peers in contact cover them all.
func (t *Tracker) inherit(v View) {
	a := &t.agreement
	if !a.behind || t.local == nil {
		return
	}
	if len(v.awaited()) > 0 {
		a.target = nil
		return
	}
	if a.target == nil {
		a.target = t.local.Stored.Clone()
		for _, p := range t.which(v.present) {
			a.target.Join(p.report.Stored)
		}
	}
	if t.local.Applied.Covers(a.target) {
		a.behind, a.target = false, nil
	}
}

// updateStability settles each pending report whose log head is now applied here.
func (t *Tracker) settle(v View) {
	if t.local == nil || !v.conclusive() {
		return
	}
	for _, p := range t.peers {
		if s := &p.stable; s.claimed != nil && t.local.Applied[s.upTo.Origin] >= s.upTo.Seq {
			s.settled, s.settledBegun, s.settledUntil, s.claimed = s.claimed, s.claimedBegun, s.claimedUntil, nil
		}
	}
}

// updateRates updates the measured rates of all remote logs.
func (t *Tracker) measure(v View) {
	for o, head := range v.heads() {
		f := t.flows[o]
		f.observe(head.Ordinal, t.local.Ordinals[o], v.at)
		if applied := t.local.Applied[o]; head.Seq <= applied {
			f.missing = marks{}
		} else {
			f.missing = f.missing.after(o, applied)
			f.missing.add(o, head.Seq, v.at)
		}
		t.flows[o] = f
	}
}

// updateInitialSync compares this region's positions with those of each peer, and with their union. The union is needed
// when all regions start together, because none of them is synced then.
func (t *Tracker) meet(v View) {
	m := &t.meeting
	if m.ready.done && m.met.done || t.local == nil {
		return
	}
	answering, all := t.which(func(p *peer) bool { return v.hears(p) && v.answers(p) }), crdt.Vector{}
	for _, p := range answering {
		if all.Join(p.report.Applied); p.report.Ready {
			m.ready.compare(p.name, p.report.Applied, t.local.Applied)
		}
		if p.report.Ready && !p.report.Unmet {
			m.met.compare(p.name, p.report.Applied, t.local.Applied)
		}
	}
	if len(answering) == len(t.peers) {
		m.met.compare("", all, t.local.Applied)
	}
}
