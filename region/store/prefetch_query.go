package store

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/rowcache"
	"github.com/pangea-db/pangea/region/state"
)

// prefetchBatch collects the queries of one prefetch.
type prefetchBatch struct {
	pgx.Batch
	indexes index.Catalog
	// leases are called with the outcome of the queries. Each caches the rows that no commit has changed meanwhile.
	leases []func(error)
}

// prefetch reads the rows of accesses and then the pages of their index entries.
func (s *Store) prefetch(ctx context.Context, accesses []*state.Access, isSample bool) error {
	b, byClass := &prefetchBatch{indexes: s.Indexes()}, map[region.Class][]*state.Access{}
	var idempotencyKeys []string
	for _, a := range accesses {
		if byClass[a.Class] = append(byClass[a.Class], a); a.IdempotencyKey != "" {
			idempotencyKeys = append(idempotencyKeys, a.IdempotencyKey)
		}
	}
	if len(idempotencyKeys) > 0 {
		b.Queue("select from idempotency where key = any($1)", idempotencyKeys)
	}
	prefs := s.classes.prefs.queuePrefetch(b, byClass[region.Prefs])
	stored := s.classes.queuePrefetches(b, byClass, prefs)
	sample := sampleIf(isSample, len(accesses))
	err := s.readDurable(ctx, &b.Batch, sample)
	whyUncached := cmp.Or(err, checkWorthCaching(accesses))
	for _, end := range b.leases {
		end(whyUncached)
	}
	if fields := prefs.remainingFields(b); err == nil && fields.Len() > 0 {
		err = s.sendReads(ctx, fields, sample)
	}
	entries := &pgx.Batch{}
	for _, ix := range b.indexes {
		queueIndexPrefetch(entries, ix, byClass[ix.Class], stored)
	}
	if err != nil || entries.Len() == 0 {
		return err
	}
	return s.sendReads(ctx, entries, sample)
}

// checkWorthCaching returns an error if only an index needs the rows. A build reads every record once, and would fill the cache.
func checkWorthCaching(accesses []*state.Access) error {
	if slices.ContainsFunc(accesses, func(a *state.Access) bool { return a.IndexChange == nil }) {
		return nil
	}
	return errors.New("the rows were read only for an index")
}

// queuePrefetches queues the queries for the other tables of records. Once they have run, the result returns the values from
// which index entries are made.
func (c *dataClassStores) queuePrefetches(b *prefetchBatch, byClass map[region.Class][]*state.Access, prefs *prefsPrefetch) (stored func(ref region.Ref, name string) string) {
	for class, accesses := range byClass {
		if t := c.lifecycles[class]; t != nil {
			t.queuePrefetch(b, slices.DeleteFunc(slices.Clone(accesses), func(a *state.Access) bool { return !a.WritesLifecycle && t.cache.Has(a.Key) }))
		}
	}
	c.tags.queuePrefetch(b, byClass[region.Tags])
	c.handle.queuePrefetch(b, byClass[region.Handle])
	c.stock.queuePrefetch(b, byClass[region.Stock])
	profiles, counters := c.profile.queuePrefetch(b, byClass[region.Profile]), c.counter.queuePrefetch(b, byClass[region.Counter])
	return func(ref region.Ref, name string) string {
		switch ref.Class {
		case region.Profile:
			return profiles.Get(ref.Key, name).Value
		case region.Counter:
			return counters.Get(ref.Key, name).Value().String()
		}
		return prefs.value(ref.Key, name)
	}
}

// queuePrefetch queues a query for the rows of accesses, and returns where it will put them. It also looks up keys that
// are known to be absent, which reads the pages of the B-tree into which they will be inserted.
func (t *classTable[K, R]) queuePrefetch(b *prefetchBatch, accesses []*state.Access) *rowcache.Rows[R] {
	if len(accesses) == 0 {
		return nil
	}
	var whole, keys, names []string
	for _, a := range accesses {
		if t.selectTagsOrFieldsSQL == "" || a.ReadsWhole && !t.cache.Has(a.Key) {
			whole = append(whole, a.Key)
		}
		if t.selectTagsOrFieldsSQL != "" {
			for _, name := range b.memberNames(a) {
				keys, names = append(keys, a.Key), append(names, name)
			}
		}
	}
	sql, args, found := t.selectByKeysSQL, []any{whole}, new(rowcache.Rows[R])
	if t.selectTagsOrFieldsSQL != "" {
		sql, args = t.selectTagsOrFieldsSQL, []any{whole, rowcache.MaxRowsPerKey + 1, keys, names}
	}
	if t.cache != nil {
		end := t.cache.Lease(whole)
		b.leases = append(b.leases, func(err error) { end(*found, err) })
	}
	b.Queue(sql, args...).Query(func(rows pgx.Rows) (err error) {
		*found, err = collectByKey(rows, t.scan)
		return err
	})
	return found
}

// memberNames returns the tags or fields that a writes, and the fields that its index entries depend on.
func (b *prefetchBatch) memberNames(a *state.Access) (names []string) {
	for _, m := range a.Members {
		names = append(names, m.Name)
	}
	for _, ix := range b.indexes {
		if a.Class == region.Prefs && a.Affects(ix) {
			for _, field := range ix.Fields {
				names = append(names, field.Name)
			}
		}
	}
	return names
}

func queueIndexPrefetch(b *pgx.Batch, ix index.Stored, accesses []*state.Access, stored func(region.Ref, string) string) {
	var sortKeys [][]byte
	for _, a := range accesses {
		if !a.Affects(ix) {
			continue
		}
		for _, e := range a.IndexEntries(ix.Definition, func(name string) string { return stored(a.Ref, name) }) {
			if e.SortKey != "" {
				sortKeys = append(sortKeys, []byte(e.SortKey))
			}
		}
	}
	if len(sortKeys) > 0 {
		b.Queue("select count(key) from "+indexTable(ix.ID)+" where sort_key = any($1)", sortKeys)
	}
}
