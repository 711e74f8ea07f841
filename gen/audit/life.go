package audit

import (
	"slices"

	"github.com/pangea-db/pangea/gen/workload"
)

// lives are the fates of a profile, prefs or a text: one for each deletion that may be the latest, one for an expiry, and one
// for none at all. Only writes that had seen that deletion stand.
func (m *mortal) lives(s sight) (fates []fate) {
	latest := m.latest(s)
	if !slices.ContainsFunc(latest, s.has) {
		fates = append(fates, func(*operation) standing { return stands })
	}
	for _, d := range latest {
		fates = append(fates, lifeAfter(d))
	}
	ends := m.ends(s)
	fates = slices.DeleteFunc(fates, func(f fate) bool { // a life that is over shows what its end leaves
		return slices.ContainsFunc(ends, func(setter *operation) bool { return m.isOver(setter, s, f) })
	})
	if len(ends) > 0 {
		fates = append(fates, m.lifeAfterEnd(ends, slices.DeleteFunc(latest, func(d *operation) bool { return !s.has(d) })))
	}
	return fates
}

// lifeAfter is the fate in which d is the latest deletion.
func lifeAfter(d *operation) fate {
	return func(w *operation) standing {
		switch {
		case w.knew(d) || w.outlived(d):
			return stands
		case w.mayKnow(d) || unmet(w) && !d.knew(w):
			return doubtful
		}
		return taken
	}
}

// lifeAfterEnd is the fate in which the latest deletion is that for one of some expiries. No client sent it. The deletions are
// those that certainly took effect.
func (m *mortal) lifeAfterEnd(ends, deletions []*operation) fate {
	return func(w *operation) standing {
		switch {
		case slices.ContainsFunc(deletions, func(d *operation) bool { return d.knew(w) }):
			return taken
		case m.survives(w, ends):
			return stands
		case w.open() || unmet(w) || slices.ContainsFunc(ends, func(setter *operation) bool { return m.mayFollow(w, setter) }):
			return doubtful
		}
		return taken
	}
}

// outlived reports whether the answer to an edit of a text shows both its word and a deletion.
func (o *operation) outlived(d *operation) bool {
	return o.ahead() && o.ok() && d.placed() && o.seen.Covers(d.seen) && slices.Contains(workload.Words(o.got.Text), o.arg.Insert)
}

// unmet reports whether a write was made by a region that had met no other since its start. If its stamp is the later one, it
// survives a deletion that had not seen it.
func unmet(w *operation) bool { return w.at.origin.Unmet() }
