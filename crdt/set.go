package crdt

import "slices"

// Dot identifies the event that added a tag. Seq is the log entry that carried the event, so a version vector shows
// whether a region has applied the add.
type Dot struct {
	Origin  Origin
	Ordinal uint64
	Seq     uint64
}

// Same reports whether d and e are the same add.
func (d Dot) Same(e Dot) bool { return d.Origin == e.Origin && d.Ordinal == e.Ordinal }

// Dots are the live adds of one tag of an OR-Set. The tag is in the set if it has at least one dot. There are no
// tombstones: the region's applied vector is the causal context (Bieniusa et al., 2012), and causal delivery ensures
// that a region applies an add before its removal.
type Dots []Dot

// Add records the new addition d of a tag. It drops the earlier additions listed in replaces, which the writing region
// had observed. It returns the remaining dots and the dropped dots. Add is idempotent.
func (ds Dots) Add(d Dot, replaces []Dot) (remaining, replaced Dots) {
	remaining, replaced = ds.Remove(replaces)
	if !remaining.contains(d) {
		remaining = append(remaining, d)
	}
	return remaining, replaced
}

// Remove removes the dots in seen, which the writing region had observed. Concurrently added dots survive (add wins).
// It returns the remaining dots and the removed dots.
func (ds Dots) Remove(seen []Dot) (remaining, removed Dots) {
	for _, d := range ds {
		if Dots(seen).contains(d) {
			removed = append(removed, d)
		} else {
			remaining = append(remaining, d)
		}
	}
	return remaining, removed
}

func (ds Dots) contains(d Dot) bool { return slices.ContainsFunc(ds, d.Same) }
