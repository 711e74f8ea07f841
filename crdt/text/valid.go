package text

import (
	"cmp"
	"math"
	"slices"
	"unicode/utf8"
)

// Valid reports whether untrusted runs can be passed to New. The first run must be the empty start sentinel, and no two
// runs may share a sort key or a character ID.
func Valid(runs []Run) bool {
	if len(runs) == 0 {
		return true
	}
	runs = slices.SortedFunc(slices.Values(runs), func(a, b Run) int { return cmp.Compare(a.Place, b.Place) })
	if start := &runs[0]; start.ID != (ID{}) || start.Text != "" || start.Seq > 0 || start.isRemoved() {
		return false
	}
	for i, r := range runs[1:] {
		if r.Place == runs[i].Place || r.N == 0 || r.N > math.MaxInt64 || r.Text == "" || !utf8.ValidString(r.Text) {
			return false
		}
	}
	slices.SortFunc(runs, func(a, b Run) int { return a.Compare(b.ID) })
	for i, r := range runs[1:] {
		if before := &runs[i]; before.Origin == r.Origin && before.N+uint64(utf8.RuneCountInString(before.Text)) > r.N {
			return false
		}
	}
	return true
}
