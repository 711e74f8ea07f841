package memrows

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

type erasures struct{}

// convergentState returns the part of an erasure request that must be equal in all regions. It omits the list of
// regions that have finished, because a restored region ignores its own name in that list. It sorts the keys to erase,
// as a merge does.
func (erasures) comparablePart(row state.Row) any {
	return region.Erasure{Stage: row.Erasure.Stage, Subject: row.Erasure.Subject.Join(region.Subject{}), AffectedEntries: row.Erasure.AffectedEntries}
}

func (erasures) liveOrigins(state.Row) []crdt.Origin { return nil }
func (erasures) part(state.Row) (region.Field, bool) { return region.Field{}, false }

func (erasures) fill(rows *state.Rows, get getter) {
	for id, cell := range rows.Erasures {
		cell.Old = get(id, "").Erasure
		cell.New = cell.Old
	}
}

func (erasures) changes(rows *state.Rows, put putter) {
	for id, cell := range rows.Erasures {
		if now := cell.New; now != cell.Old {
			put(id, "", func(r *state.Row) bool { r.Erasure = now; return true })
		}
	}
}

// Erasure returns the erasure with the given ID, or nil.
func (r Rows) Erasure(id string) *region.Erasure {
	return r[ID{Class: region.Erasures, Key: id}].Erasure
}

// RowsOfClass returns the sorted rows of a data class, including rows of deleted records that await garbage collection.
func (r Rows) Class(class region.Class) (rows []state.Row) {
	for id, row := range r {
		if id.Class == class {
			rows = append(rows, row)
		}
	}
	slices.SortFunc(rows, compare)
	return rows
}

// IsRelease reports whether row is the tombstone of a released handle.
func IsRelease(row state.Row) bool { return row.Class == region.Handle && row.Register.Null }

// InAnySpan reports whether the string text lies in one of the key ranges in spans.
func Within(spans []region.KeyRange, text string) bool {
	return slices.ContainsFunc(spans, func(s region.KeyRange) bool { return s.From <= text && text < s.Below })
}

// RecordsInSpans returns, in order, the records of a data class that lie in the given key ranges and still have a row,
// even if only a tombstone.
func (r Rows) Remnants(class region.Class, spans region.ErasureRanges) (found []region.ErasureMatch) {
	for _, row := range r.Class(class) {
		claimant := region.ParseHandleState(row.Register).Claimant
		switch {
		case class == region.Handle && (Within(spans.HandleNames, row.Key) || Within(spans.Claimants, claimant)):
			found = append(found, region.ErasureMatch{Key: row.Key, Claimant: claimant, NeedsDeletion: !IsRelease(row)})
		case class != region.Handle && Within(spans.Keys, row.Key):
			found = append(found, region.ErasureMatch{Key: row.Key, NeedsDeletion: r.needsDeletion(region.Ref{Class: class, Key: row.Key})})
		}
	}
	return slices.Compact(found)
}

func (r Rows) needsDeletion(ref region.Ref) bool {
	lifecycle := r.Lifecycle(ref)
	return lifecycle.Empty() || lifecycle.Expires() != "" || r.Read([]region.Ref{ref}, 1<<30, nil).Items[0].Exists
}
