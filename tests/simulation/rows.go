package simulation

import (
	"cmp"
	"context"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/tests/kit/memrows"
)

// newSimStore returns the store through which a new process accesses the simulated database db.
func newSimStore(db *database, partitionSize uint64) *simStore {
	d := &simStore{database: db, partitionSize: partitionSize}
	d.Reader = func(ctx context.Context, class region.Class, key string) ([]state.Row, error) {
		t, err := d.readCached(ctx)
		if err != nil {
			return nil, err
		}
		return t.rows.ForKey(class, key), nil
	}
	return d
}

// Text returns the content of a text record and the version vector at its last edit, as a real region does when it has
// the text cached.
func (d *simStore) Text(ctx context.Context, key string) (string, crdt.Vector, error) {
	t, err := d.readCached(ctx)
	if err != nil {
		return "", nil, err
	}
	at := t.textVersions[key]
	if at == nil {
		at = t.appliedVector()
	}
	return t.rows.Text(key), at.Clone(), nil
}

// List implements api.Reader.
func (d *simStore) List(ctx context.Context, of region.Range, maxBytes int) (region.Page, error) {
	t, err := d.readDurable(ctx)
	if err != nil {
		return region.Page{}, err
	}
	return t.rows.List(of, maxBytes, t.appliedVector()), nil
}

// Read implements api.Reader.
func (d *simStore) Read(ctx context.Context, refs []region.Ref, tagQueries map[int]region.TagQuery, maxBytes int) (region.Page, error) {
	t, err := d.readDurable(ctx)
	if err != nil {
		return region.Page{}, err
	}
	return t.rows.Read(refs, tagQueries, maxBytes, t.appliedVector()), nil
}

// Handle and Reservations implement handles.Reader.
func (d *simStore) Handle(ctx context.Context, name string) (region.HandleState, error) {
	t, err := d.readDurable(ctx)
	if err != nil {
		return region.HandleState{}, err
	}
	return region.ParseHandleState(t.rows[memrows.RowID{Class: region.Handle, Key: name}].Register), nil
}

func (d *simStore) Reservations(ctx context.Context, limit int) ([]region.Reservation, error) {
	t, err := d.readDurable(ctx)
	if err != nil {
		return nil, err
	}
	return t.rows.Reservations(limit), nil
}

// UnnormalizedHandleNames returns no alternative Unicode spellings of a handle, because simulated clients use only ASCII handles.
func (d *simStore) UnnormalizedHandleNames(string) []string { return nil }

// FieldTombstones, TextsNeedingGC and PreloadTexts serve the garbage collection of removed fields and deleted text.

func (d *simStore) FieldTombstones(ctx context.Context, after state.Member, limit int) (page []store.FieldTombstone, err error) {
	t, err := d.readDurable(ctx)
	if err != nil {
		return nil, err
	}
	prefs := slices.DeleteFunc(t.rows.RowsOfClass(region.Prefs), func(row state.Row) bool { return row.LifecycleRowName != "" })
	set, last := map[string]bool{}, map[string]string{}
	for _, row := range prefs {
		set[row.Key], last[row.Key] = set[row.Key] || !row.Register.Null, row.MemberName
	}
	for _, row := range prefs {
		if row.Register.Null && cmp.Or(cmp.Compare(row.Key, after.Key), cmp.Compare(row.MemberName, after.Name)) > 0 && len(page) < limit {
			softDeleted := len(t.rows.Lifecycle(region.Ref{Class: row.Class, Key: row.Key}).SoftDeletedUpTo) > 0
			page = append(page, store.FieldTombstone{
				Field: state.Member{Key: row.Key, Name: row.MemberName}, Register: row.Register, MayBeRecordsLastRow: softDeleted || !set[row.Key] && last[row.Key] == row.MemberName,
			})
		}
	}
	return page, nil
}

func (d *simStore) TextsNeedingGC(ctx context.Context, after string, limit int) (keys []string, err error) {
	t, err := d.readDurable(ctx)
	if err != nil {
		return nil, err
	}
	for at, row := range t.rows {
		for _, r := range row.Runs {
			if at.Key > after && r.N > 0 && (r.Seen != nil || r.Removed != nil && r.Text != " ") {
				keys = append(keys, at.Key)
			}
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys[:min(len(keys), limit)]), nil
}

func (d *simStore) PreloadTexts(context.Context, ...string) (size int, err error) { return 0, nil }

// IsCold is false, because the simulated database has no disk.
func (d *simStore) IsCold() bool { return false }

// Prefetch does nothing, because the simulated database has no cache.
func (d *simStore) Prefetch(context.Context, bool, func() []state.Access) {}

// EstimateGarbage adds nothing to the backlog that the jobs have seen, because the simulated tables are small.
func (d *simStore) EstimateGarbage(context.Context, store.GarbageQuery) (all, collectable int, err error) {
	return 0, 0, nil
}
