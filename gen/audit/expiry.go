package audit

import (
	"fmt"
	"math"
	"slices"
	"time"
)

// never is the end of a record that has none.
const never = math.MaxInt64

// parseEnd reads X-Expires, for a history that was started at a time.
func (o *operation) parseEnd(started time.Time) error {
	if o.ends = never; o.Expires == "" || o.Expires == "never" {
		return nil
	}
	end, err := time.Parse(time.RFC3339, o.Expires)
	if err != nil {
		return fmt.Errorf("its X-Expires: %w", err)
	}
	o.ends = int64(end.Sub(started))
	return nil
}

// ends are the setters whose end may have hidden the record in a sight, or have had it deleted.
func (m *mortal) ends(s sight) (some []*operation) {
	for _, setter := range m.setters {
		if setter.Start < s.until && setter.ends <= s.to+m.skew && !m.isAverted(setter, s) {
			some = append(some, setter)
		}
	}
	return some
}

// isAverted reports whether an end was replaced in time, and nobody who did not know that has written after it. The regions
// wait for such a replacement wherever it was made.
func (m *mortal) isAverted(setter *operation, s sight) bool {
	replacing := slices.DeleteFunc(slices.Concat(m.setters, m.deletions), func(x *operation) bool { return !x.knew(setter) })
	if unmet(setter) || !slices.ContainsFunc(replacing, func(x *operation) bool { return s.has(x) && !m.mayBeLate(x, setter) }) {
		return false
	}
	return !slices.ContainsFunc(slices.Concat(m.writes, m.deletions), func(w *operation) bool {
		return w != setter && !w.IfMatch && w.Start < s.until && m.mayBeLate(w, setter) && w.mayKnow(setter) && !slices.ContainsFunc(replacing, w.knew)
	})
}

// mayBeLate reports whether the region of a write may have taken an end for past.
func (m *mortal) mayBeLate(w, setter *operation) bool { return w.open() || w.End+m.skew >= setter.ends }

// isOver reports whether a sight must be after an end that holds in a fate. Deletions take an end back, as later setters do.
func (m *mortal) isOver(setter *operation, s sight, deletions []*operation, f fate) bool {
	if !s.has(setter) || setter.ends >= s.from-m.skew || f(setter) != stands {
		return false
	}
	return !slices.ContainsFunc(slices.Concat(m.setters, deletions), func(rival *operation) bool {
		return rival != setter && rival.Start < s.until && !setter.knew(rival) && f(rival) != taken
	})
}

// follows reports whether there is one end, and the region of a write knew that it had come: it has deleted the record before.
// A region that has met no other makes a deletion of its own, which may take that write.
func (m *mortal) follows(w *operation, ends []*operation) bool {
	if len(ends) != 1 || !w.knew(ends[0]) || w.Start-m.skew <= ends[0].ends {
		return false
	}
	if m.rules.lives && slices.ContainsFunc(m.writes, func(x *operation) bool { return x.open() || unmet(x) }) {
		return false
	}
	return !slices.ContainsFunc(slices.Concat(m.setters, m.deletions), func(rival *operation) bool {
		return rival != ends[0] && rival != w && w.mayKnow(rival) && !ends[0].knew(rival)
	})
}

// endsDuring reports whether an end may fall into a sight. The record may be nil.
func (m *mortal) endsDuring(s sight) bool {
	return m != nil && slices.ContainsFunc(m.setters, func(setter *operation) bool {
		return setter.ends >= s.from-m.skew && setter.ends <= s.to+m.skew
	})
}
