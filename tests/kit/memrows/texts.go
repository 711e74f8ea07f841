package memrows

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

type textClass struct{}

func (textClass) convergentState(row state.Row) any           { return charsWithIDs(row.Runs) }
func (textClass) originsOfLiveEvents(state.Row) []crdt.Origin { return nil }

func (textClass) responseField(row state.Row) (region.Field, bool) {
	value := text.New(row.Runs).String()
	return region.Field{Value: value}, value != ""
}

func (textClass) loadReadSet(rows *state.Rows, get rowGetter) {
	for key := range rows.Text {
		rows.Text[key] = text.New(get(key, "").Runs)
	}
}

func (textClass) emitChanges(rows *state.Rows, put changeRecorder) {
	for _, swept := range rows.Sweep.Ranges {
		hidden := state.Lifecycle{SoftDeletedUpTo: rows.SoftDeletedUpTo(swept)}
		if rows.Sweep.Class != region.Text {
			break
		}
		put(swept.Key, "", func(r *state.Row) bool {
			r.Runs = slices.DeleteFunc(slices.Clone(r.Runs), func(run text.Run) bool {
				return inMemberRange(swept, textRunName(run)) && deletionHidesTextRun(&hidden, run)
			})
			return len(r.Runs) > 0
		})
	}
	for key, doc := range rows.Text {
		gone, now := doc.Changes()
		if len(gone)+len(now) == 0 {
			continue
		}
		put(key, "", func(r *state.Row) bool {
			r.Runs = slices.DeleteFunc(slices.Clone(r.Runs), func(old text.Run) bool {
				return slices.Contains(gone, old.ID) || slices.ContainsFunc(now, func(n text.Run) bool { return n.ID == old.ID })
			})
			r.Runs = append(r.Runs, now...)
			slices.SortFunc(r.Runs, func(a, b text.Run) int { return cmp.Compare(a.Place, b.Place) })
			return len(r.Runs) > 0
		})
	}
}

// Text returns the content of the text record key, without deleted content that awaits garbage collection.
func (r Rows) Text(key string) string {
	row, _ := r.withoutDeletedContent(r[RowID{Class: region.Text, Key: key}])
	return text.New(row.Runs).String()
}

// charsWithIDs returns the visible characters of a text, each with its ID. Regions are compared by character, because
// they may split the same text into different runs (stored substrings) with different sort keys.
func charsWithIDs(runs []text.Run) (chars []string) {
	for r := range text.New(runs).Runs() {
		for i, char := range []rune(r.Text) {
			if len(r.Removed) == 0 {
				chars = append(chars, fmt.Sprintf("%c of %v %d", char, r.Origin, int(r.N)+i))
			}
		}
	}
	return chars
}
