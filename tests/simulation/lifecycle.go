package simulation

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/tests/kit/memrows"
)

// ListRecordTombstones implements gc.Store.
func (d *simStore) ListRecordTombstones(ctx context.Context, after region.Ref, limit int) ([]store.LifecycleRow, error) {
	parts, err := d.lifecycleRows(ctx, false)
	slices.SortStableFunc(parts, func(a, b store.LifecycleRow) int { return compareByClassAndKey(a.Ref, b.Ref) })
	parts = slices.DeleteFunc(parts, func(p store.LifecycleRow) bool { return after.Class != 0 && compareByClassAndKey(p.Ref, after) <= 0 })
	return parts[:min(len(parts), limit)], err
}

// TombstonesWithUnpurgedRows implements gc.Store.
func (d *simStore) TombstonesWithUnpurgedRows(ctx context.Context, after region.Ref, limit int) ([]store.LifecycleRow, error) {
	parts, err := d.ListRecordTombstones(ctx, after, 1<<30)
	parts = slices.DeleteFunc(parts, func(p store.LifecycleRow) bool { return !strings.HasPrefix(p.PartName, state.SoftDeletedRowPrefix) })
	for limit < len(parts) && parts[limit].Ref == parts[limit-1].Ref {
		limit++
	}
	return parts[:min(len(parts), limit)], err
}

// ExpiredRecords implements gc.Store.
func (d *simStore) ExpiredRecords(ctx context.Context, after store.LifecycleRow, by region.Expiry, limit int) ([]store.LifecycleRow, error) {
	order := func(a, b store.LifecycleRow) int {
		return cmp.Or(cmp.Compare(a.Value, b.Value), compareByClassAndKey(a.Ref, b.Ref))
	}
	parts, err := d.lifecycleRows(ctx, true)
	slices.SortFunc(parts, order)
	parts = slices.DeleteFunc(parts, func(p store.LifecycleRow) bool { return order(p, after) <= 0 || p.Value > string(by) })
	return parts[:min(len(parts), limit)], err
}

// compareByClassAndKey orders records as Postgres does, by the name of their class. The zero Ref comes first.
func compareByClassAndKey(a, b region.Ref) int {
	if a.Class == 0 || b.Class == 0 {
		return cmp.Compare(a.Class, b.Class)
	}
	return cmp.Or(cmp.Compare(a.Class.String(), b.Class.String()), cmp.Compare(a.Key, b.Key))
}

// lifecycleRows returns the expiry rows of all records if wantExpiries is true, and their tombstone rows otherwise.
func (d *simStore) lifecycleRows(ctx context.Context, wantExpiries bool) (parts []store.LifecycleRow, err error) {
	t, err := d.readDurable(ctx)
	if err != nil {
		return nil, err
	}
	for _, row := range t.rows.LifecycleRows() {
		if memrows.IsExpiryRow(row) == wantExpiries {
			parts = append(parts, store.LifecycleRow{Ref: region.Ref{Class: row.Class, Key: row.Key}, PartName: row.LifecycleRowName, Register: row.Register})
		}
	}
	return parts, nil
}

// ListRecordMembers implements gc.Store.
func (d *simStore) ListRecordMembers(ctx context.Context, class region.Class, keys []string, after state.Member, limit int) (members []state.Member, err error) {
	t, err := d.readDurable(ctx)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		for _, name := range t.rows.MemberNames(region.Ref{Class: class, Key: key}) {
			if key != after.Key || name > after.Name {
				rows := max(1, len(t.rows[memrows.RowID{Class: class, Key: key, MemberName: name}].Dots))
				members = append(members, slices.Repeat([]state.Member{{Key: key, Name: name}}, rows)...)
			}
		}
	}
	return members[:min(len(members), limit)], nil
}
