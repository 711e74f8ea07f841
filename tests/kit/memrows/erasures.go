package memrows

import (
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

type erasureClass struct{}

// convergentState returns the part of an erasure request that must be equal in all regions, with its keys sorted. It
// omits the list of finished regions, which may differ after a restore.
func (erasureClass) convergentState(row state.Row) any {
	return region.Erasure{Stage: row.Erasure.Stage, Subject: row.Erasure.Subject.Join(region.Subject{}), AffectedEntries: row.Erasure.AffectedEntries}
}

func (erasureClass) originsOfLiveEvents(state.Row) []crdt.Origin  { return nil }
func (erasureClass) responseField(state.Row) (region.Field, bool) { return region.Field{}, false }

func (erasureClass) loadReadSet(rows *state.Rows, get rowGetter) {
	for id, cell := range rows.Erasures {
		cell.Old = get(id, "").Erasure
		cell.New = cell.Old
	}
}

func (erasureClass) emitChanges(rows *state.Rows, put changeRecorder) {
	for id, cell := range rows.Erasures {
		if now := cell.New; now != cell.Old {
			put(id, "", func(r *state.Row) bool { r.Erasure = now; return true })
		}
	}
}

// Erasure returns the erasure with the given ID, or nil.
func (r Rows) Erasure(id string) *region.Erasure {
	return r[RowID{Class: region.Erasures, Key: id}].Erasure
}

// RowsOfClass returns the sorted rows of a data class, including rows of deleted records that await garbage collection.
func (r Rows) RowsOfClass(class region.Class) (rows []state.Row) {
	for id, row := range r {
		if id.Class == class {
			rows = append(rows, row)
		}
	}
	slices.SortFunc(rows, compare)
	return rows
}

// IsReleasedHandle reports whether row is the tombstone of a released handle.
func IsReleasedHandle(row state.Row) bool { return row.Class == region.Handle && row.Register.Null }

// InAnyKeyRange reports whether key lies in one of ranges.
func InAnyKeyRange(ranges []region.KeyRange, key string) bool {
	return slices.ContainsFunc(ranges, func(s region.KeyRange) bool { return s.From <= key && key < s.Below })
}

// RecordsInKeyRanges returns, in order, the records of a data class that lie in the given key ranges and still have a row,
// even if only a tombstone.
func (r Rows) RecordsInKeyRanges(class region.Class, spans region.ErasureRanges) (found []region.ErasureMatch) {
	for _, row := range r.RowsOfClass(class) {
		claimant := region.ParseHandleState(row.Register).Claimant
		switch {
		case class == region.Handle && (InAnyKeyRange(spans.HandleNames, row.Key) || InAnyKeyRange(spans.Claimants, claimant)):
			found = append(found, region.ErasureMatch{Key: row.Key, Claimant: claimant, NeedsDeletion: !IsReleasedHandle(row)})
		case class != region.Handle && InAnyKeyRange(spans.Keys, row.Key):
			found = append(found, region.ErasureMatch{Key: row.Key, NeedsDeletion: r.needsDeletion(region.Ref{Class: class, Key: row.Key})})
		}
	}
	return slices.Compact(found)
}

func (r Rows) needsDeletion(ref region.Ref) bool {
	lifecycle := r.Lifecycle(ref)
	return lifecycle.Empty() || lifecycle.Expires() != "" || r.Read([]region.Ref{ref}, nil, 1<<30, nil).Items[0].Exists
}
