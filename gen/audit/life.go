package audit

import (
	"slices"

	"github.com/pangea-db/pangea/gen/workload"
)

// lives are the fates of a profile, prefs or a text: one for each deletion that may be the latest, the ends among them, and one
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
		return slices.ContainsFunc(ends, func(setter *operation) bool { return m.isOver(setter, s, nil, f) })
	})
	for _, setter := range ends {
		fates = append(fates, m.lifeAfterEnd(setter, ends))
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

// lifeAfterEnd is the fate in which the latest deletion is that for the end which setter has set. No client sent it.
func (m *mortal) lifeAfterEnd(setter *operation, ends []*operation) fate {
	return func(w *operation) standing {
		informed := func(other *operation) bool { return other.ends == setter.ends && other != w && w.mayKnow(other) }
		switch {
		case m.follows(w, ends):
			return stands
		case w.open() || unmet(w) || m.mayBeLate(w, setter) && slices.ContainsFunc(m.setters, informed):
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
