package simulation

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/state"
)

// sourceRowBytes is the pretended size of each row, so that the build of a small index takes several steps.
const sourceRowBytes = 100 << 10

// indexesAfter returns the catalog and the entries after a commit of rows.
func (t *tables) indexesAfter(rows *state.Rows, commitCount int64) (index.Catalog, map[int64]map[string]index.Entry) {
	catalog, entries := t.indexes, map[int64]map[string]index.Entry{}
	if rows.IndexChange != nil {
		catalog = catalog.Apply(*rows.IndexChange, commitCount)
	}
	for _, ix := range catalog {
		entries[ix.ID] = cloneMap(t.indexEntries[ix.ID])
		for _, key := range rows.KeysToUnpark(ix) {
			unpark(entries[ix.ID], key)
		}
		rows.ForEachIndexChange(ix, func(removed, added index.Entry) {
			if delete(entries[ix.ID], removed.SortKey); added.SortKey != "" {
				entries[ix.ID][added.SortKey] = added
			}
		})
	}
	return catalog, entries
}

// unpark moves the parked entries of a record back to their places.
func unpark(entries map[string]index.Entry, key string) {
	for stored, e := range entries {
		if sortKey, parked := strings.CutPrefix(stored, index.ParkedPrefix(key)); parked {
			delete(entries, stored)
			entries[sortKey] = index.Entry{SortKey: sortKey, Key: key, Tag: e.Tag}
		}
	}
}

// Indexes implements gc.IndexStore.
func (d *simStore) Indexes() index.Catalog {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.publishedIndexes
}

// IndexSourceRows implements gc.IndexStore. Unlike Postgres, it lists a row once even if several logs have written it.
func (d *simStore) IndexSourceRows(_ context.Context, of index.Definition, after index.SourceRow, limit int) (page []index.SourceRow, err error) {
	t, err := d.readLatest()
	if err != nil {
		return nil, err
	}
	for _, row := range t.rows.RowsOfClass(of.Class) {
		if of.Class == region.Prefs {
			row.MemberName = ""
		}
		beyond := cmp.Or(cmp.Compare(row.Key, after.Key), cmp.Compare(row.MemberName, after.Member)) > 0
		if beyond && row.LifecycleRowName == "" && strings.HasPrefix(row.Key, of.Prefix) && len(page) < limit {
			after = index.SourceRow{Key: row.Key, Member: row.MemberName, Bytes: sourceRowBytes}
			after.Deleted = of.Class == region.Prefs && !t.rows.Read([]region.Ref{{Class: of.Class, Key: row.Key}}, nil, math.MaxInt, nil).Items[0].Exists
			page = append(page, after)
		}
	}
	return page, nil
}

// LastIndexSourceKey implements gc.IndexStore.
func (d *simStore) LastIndexSourceKey(ctx context.Context, of index.Definition) (string, error) {
	rows, err := d.IndexSourceRows(ctx, of, index.SourceRow{}, math.MaxInt)
	if len(rows) == 0 {
		return "", err
	}
	return rows[len(rows)-1].Key, nil
}

// SampleOfEmptyIndex implements gc.IndexStore.
func (d *simStore) SampleOfEmptyIndex(ctx context.Context, scan index.Scan) (region.Item, error) {
	t, err := d.readDurable(ctx)
	if err != nil {
		return region.Item{}, err
	}
	ix := t.indexes.Find(scan.Definition)
	if !ix.Build.Done {
		return region.Item{}, &index.BuildingError{IndexStatus: ix.Status()}
	}
	for sortKey := range t.indexEntries[ix.ID] {
		if scan.From <= sortKey && sortKey < scan.Below {
			return region.Item{}, nil
		}
	}
	items := t.rows.List(region.Range{Class: scan.Class, Prefix: scan.Prefix, Limit: scan.Limit, Now: scan.Now, MaxSkippedRows: scan.MaxSkipped}, math.MaxInt, nil).Items
	if len(items) == 0 {
		return region.Item{}, nil
	}
	return items[max(0, slices.IndexFunc(items, func(i region.Item) bool { return scan.Covers(i.Key) }))], nil
}

// QueryIndex implements api.IndexReader.
func (d *simStore) QueryIndex(ctx context.Context, scan index.Scan, maxBytes int) (region.Page, error) {
	t, err := d.readDurable(ctx)
	if err != nil {
		return region.Page{}, err
	}
	ix := t.indexes.Find(scan.Definition)
	if !ix.Build.Done {
		return region.Page{}, &index.BuildingError{IndexStatus: ix.Status()}
	}
	return t.rows.IndexPage(slices.Collect(maps.Values(t.indexEntries[ix.ID])), scan, maxBytes, t.appliedVector()), nil
}

// CountIndex implements api.IndexReader.
func (d *simStore) CountIndex(ctx context.Context, scan index.Scan) (int, region.Page, error) {
	scan.Limit = index.MaxCountedEntries
	page, err := d.QueryIndex(ctx, scan, math.MaxInt)
	return len(page.Items), region.Page{Vector: page.Vector}, err
}
