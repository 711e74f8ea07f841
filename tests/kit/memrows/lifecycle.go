package memrows

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// Lifecycle returns the deletion and expiry state of the record ref.
func (r Rows) Lifecycle(ref region.Ref) (lifecycle state.Lifecycle) {
	for id, row := range r {
		if id.LifecyclePart != "" && id.Class == ref.Class && id.Key == ref.Key {
			lifecycle.MergeEncodedRegister(id.LifecyclePart, row.Register)
		}
	}
	return lifecycle
}

// LifecycleRows returns the tombstone and expiry rows of all records, sorted by record.
func (r Rows) LifecycleRows() (parts []state.Row) {
	for id, row := range r {
		if id.LifecyclePart != "" {
			parts = append(parts, row)
		}
	}
	slices.SortFunc(parts, compare)
	return parts
}

// IsExpiryRow reports whether row holds a record's expiry. All other lifecycle rows are tombstones.
func IsExpiryRow(row state.Row) bool {
	return row.LifecycleRowName == state.ExpiryRowName && !row.Register.Null
}

// withoutDeletedContent returns the row without the content that is deleted but not yet garbage-collected. It also
// reports whether the row belongs in a snapshot.
func (r Rows) withoutDeletedContent(row state.Row) (state.Row, bool) {
	if row.LifecycleRowName != "" || row.Class != region.Tags && row.Class != region.Prefs && row.Class != region.Text {
		return row, !strings.HasPrefix(row.LifecycleRowName, state.SoftDeletedRowPrefix)
	}
	lifecycle := r.Lifecycle(region.Ref{Class: row.Class, Key: row.Key})
	switch row.Class {
	case region.Tags:
		row.Dots = slices.DeleteFunc(slices.Clone(row.Dots), lifecycle.IsSoftDeleted)
		return row, len(row.Dots) > 0
	case region.Text:
		row.Runs = slices.DeleteFunc(slices.Clone(row.Runs), func(run text.Run) bool { return deletionHidesTextRun(&lifecycle, run) })
		return row, len(row.Runs) > 0
	}
	return row, !lifecycle.IsFieldSoftDeleted(row.Register)
}

func deletionHidesTextRun(lifecycle *state.Lifecycle, run text.Run) bool {
	return run.N > 0 && lifecycle.IsSoftDeleted(crdt.Dot{Origin: run.Origin, Seq: run.Seq})
}

func textRunName(run text.Run) string { return fmt.Sprintf("%s %019d", run.Origin, run.N) }

func inMemberRange(r state.MemberRange, name string) bool { return r.First <= name && name <= r.Last }

// MemberNames returns the names of a record's tags, fields or text runs, in the order of the database's index. It
// includes deleted ones that await garbage collection.
func (r Rows) MemberNames(ref region.Ref) (names []string) {
	for _, row := range r.RowsOfClass(ref.Class) {
		if row.Key != ref.Key || row.LifecycleRowName != "" {
			continue
		}
		if ref.Class != region.Text {
			names = append(names, row.MemberName)
		}
		for _, run := range row.Runs {
			if run.N > 0 {
				names = append(names, textRunName(run))
			}
		}
	}
	slices.Sort(names)
	return names
}

// FirstMembers returns the first tags, fields or text runs of each record, up to the record's limit.
func (r Rows) FirstMembers(limits map[region.Ref]int) (map[region.Ref][]string, error) {
	names := map[region.Ref][]string{}
	for ref, n := range limits {
		all := r.MemberNames(ref)
		names[ref] = all[:min(len(all), n)]
	}
	return names, nil
}

// LiveMembers implements state.MemberLister.
func (r Rows) LiveMembers(refs []region.Ref, limit, _ int, visit func(*state.Row)) error {
	for _, ref := range refs {
		live := slices.DeleteFunc(r.ForKey(ref.Class, ref.Key), func(row state.Row) bool { return row.LifecycleRowName != "" || row.Register.Null })
		for i := range min(len(live), limit) {
			visit(&live[i])
		}
	}
	return nil
}

// FieldsAfter implements state.MemberLister.
func (r Rows) FieldsAfter(keys []string, after crdt.Vector) (fields []state.Member, _ error) {
	for _, key := range keys {
		ref := region.Ref{Class: region.Prefs, Key: key}
		for name := range r.Lifecycle(ref).RevivableWrites {
			fields = append(fields, state.Member{Key: key, Name: name})
		}
		for _, name := range r.MemberNames(ref) {
			field := r[RowID{Class: region.Prefs, Key: key, MemberName: name}].Register
			if last, listed := after[field.Origin]; listed && field.Seq > last {
				fields = append(fields, state.Member{Key: key, Name: name})
			}
		}
	}
	return fields, nil
}

// loadLifecycles loads the tombstones and expiries of the records in a transaction's read set. It also looks up the
// tags and fields that operations on whole records need.
func (r Rows) loadLifecycles(rows *state.Rows) {
	_ = rows.AddRequestedMembersToReadSet(r) // listing in-memory rows cannot fail
	for _, swept := range rows.Sweep.Ranges {
		for _, name := range r.MemberNames(region.Ref{Class: rows.Sweep.Class, Key: swept.Key}) {
			if inMemberRange(swept, name) && rows.Sweep.Class != region.Text {
				rows.AddMemberRead(rows.Sweep.Class, state.Member{Key: swept.Key, Name: name})
			}
		}
	}
	for class, cells := range rows.Lifecycles {
		for key, cell := range cells {
			cell.Old = r.Lifecycle(region.Ref{Class: class, Key: key})
			cell.New = cell.Old.Clone()
		}
	}
}

func lifecycleChanges(rows *state.Rows) (changes []RowChange) {
	for class, cells := range rows.Lifecycles {
		for key, cell := range cells {
			for part, now := range state.ChangedLifecycleRows(&cell.Old, &cell.New) {
				changes = append(changes, RowChange{RowID{Class: class, Key: key, LifecyclePart: part}, func(r *state.Row) bool {
					r.Register = now
					return !now.Empty()
				}})
			}
		}
	}
	return changes
}

// Expires returns the expiry of the record ref, or "" if it has none.
func (read Reader) Expires(ctx context.Context, ref region.Ref) (region.Expiry, error) {
	rows, err := read(ctx, ref.Class, ref.Key)
	if at := slices.IndexFunc(rows, IsExpiryRow); at >= 0 {
		return region.Expiry(rows[at].Register.Value), err
	}
	return "", err
}

// dataRows returns the rows of a record, except for its tombstone and expiry rows.
func (read Reader) dataRows(ctx context.Context, class region.Class, key string) ([]state.Row, error) {
	rows, err := read(ctx, class, key)
	return slices.DeleteFunc(rows, func(row state.Row) bool { return row.LifecycleRowName != "" }), err
}
