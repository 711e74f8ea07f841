package position

import (
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// update brings everything that is derived from positions up to date, and wakes whoever waits.
func (t *Tracker) update() {
	v := t.view()
	t.gather(v)
	t.inherit(v)
	t.settle(v)
	t.measure(v)
	t.meet(v)
	t.meetAll(v)
	t.broadcast()
}

// gather records since when all regions are reachable and ready.
func (t *Tracker) gather(v View) {
	switch {
	case !v.allReady():
		t.gathered = time.Time{}
	case t.gathered.IsZero():
		t.gathered = v.at
	}
}

// inherit finds out whether the region has applied all decisions from the world before. Each was stored by
// its owner and by a peer.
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

// settle evaluates the claims of all peers.
func (t *Tracker) settle(v View) {
	if t.local == nil || !v.conclusive() {
		return
	}
	for _, p := range t.peers {
		if s := &p.stable; s.claimed != nil && t.local.Applied[s.upTo.Origin] >= s.upTo.Seq {
			s.settled, s.settledAfter, s.claimed = s.claimed, s.claimedAfter, nil
		}
	}
}

// measure updates the speed of all logs.
func (t *Tracker) measure(v View) {
	for o, head := range v.heads() {
		f := t.flows[o]
		f.observe(head.Ordinal, t.local.Ordinals[o], v.at)
		switch {
		case head.Seq <= t.local.Applied[o]:
			f.behind = time.Time{}
		case f.behind.IsZero():
			f.behind = v.at
		}
		t.flows[o] = f
	}
}

// meet compares this region with the peers until it has applied what one of them had.
func (t *Tracker) meet(v View) {
	m := &t.meeting
	if m.done || t.local == nil {
		return
	}
	for _, p := range t.which(v.hears) {
		if !v.answers(p) || !p.report.Ready {
			continue
		}
		had := m.had[p.name]
		if had == nil || !p.report.Applied.Covers(had) {
			had = p.report.Applied
		}
		if m.had == nil {
			m.had = map[string]crdt.Vector{}
		}
		m.had[p.name], m.done = had, m.done || t.local.Applied.Covers(had)
	}
	if m.done {
		m.had = nil
	}
}

// meetAll is meet for regions that start together, of which none may be ready yet: it compares this one with all of them.
func (t *Tracker) meetAll(v View) {
	m := &t.meeting
	if m.done || m.all || t.local == nil || slices.ContainsFunc(t.peers, func(p *peer) bool { return !v.hears(p) || !v.answers(p) }) {
		return
	}
	have := crdt.Vector{}
	for _, p := range t.peers {
		have.Join(p.report.Applied)
	}
	if m.allHad == nil || !have.Covers(m.allHad) {
		m.allHad = have
	}
	m.all = t.local.Applied.Covers(m.allHad)
}
