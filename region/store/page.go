package store

import (
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/rowcache"
)

// longPageRecords is the size from which a page of a list, as of an export, yields to requests.
const longPageRecords = 500

// List returns the first page of the records in r. The page ends early once its records exceed maxBytes, or
// r.MaxSkippedRows expired or deleted rows have been skipped.
func (s *Store) List(ctx context.Context, r region.Range, maxBytes int) (region.Page, error) {
	if r.Limit >= longPageRecords {
		defer s.requests.newYield(ctx)()
	}
	return s.readPage(ctx, r.TagLimit != nil, func(tx pageTx, p *region.Page) error {
		l := s.classes.layoutOf(r.Class)
		keys, stoppedAt, err := l.listKeys(ctx, tx, r)
		if err != nil {
			return err
		}
		if listed := keys[:min(len(keys), r.Limit)]; r.Class == region.Tags && r.TagLimit != nil {
			sets := make([]*setRead, len(listed))
			for i, key := range listed {
				sets[i] = &setRead{region.TagQuery{Limit: *r.TagLimit}, region.Item{Ref: region.Ref{Class: r.Class, Key: key}}}
			}
			p.Items, _, err = s.readSets(ctx, tx, sets, maxBytes)
		} else {
			p.Items, _, err = l.readRecords(ctx, tx, listed, maxBytes)
		}
		if p.Next = stoppedAt; err == nil && len(p.Items) < len(keys) {
			p.Next = keys[len(p.Items)-1]
		}
		p.More = p.Next != ""
		return err
	})
}

// Read returns the records named by refs, in that order. If they exceed maxBytes, it returns none and sets Page.More.
// tagQueries selects parts of sets, by their index in refs.
func (s *Store) Read(ctx context.Context, refs []region.Ref, tagQueries map[int]region.TagQuery, maxBytes int) (region.Page, error) {
	if s.requests.note(); len(tagQueries) == 0 {
		if p, ok := s.readFromCache(refs, maxBytes); ok {
			return p, nil
		}
	}
	keys := map[region.Class][]string{}
	var sets []*setRead
	for i, ref := range refs {
		if q, partial := tagQueries[i]; partial {
			sets = append(sets, &setRead{q, region.Item{Ref: ref}})
		} else {
			keys[ref.Class] = append(keys[ref.Class], ref.Key)
		}
	}
	return s.readPage(ctx, len(sets) > 0, func(tx pageTx, p *region.Page) error {
		parts, maxBytes, err := s.readSets(ctx, tx, sets, maxBytes)
		found := map[region.Class][]region.Item{}
		for class := range keys {
			if maxBytes >= 0 && err == nil {
				found[class], maxBytes, err = s.classes.layoutOf(class).readRecords(ctx, tx, keys[class], maxBytes)
			}
		}
		if p.More = maxBytes < 0; p.More || err != nil {
			return err
		}
		for i, ref := range refs {
			if _, partial := tagQueries[i]; partial {
				p.Items, parts = append(p.Items, parts[0]), parts[1:]
			} else {
				p.Items, found[ref.Class] = append(p.Items, found[ref.Class][0]), found[ref.Class][1:]
			}
		}
		return nil
	})
}

// pageTx is the transaction of a multi-record read.
type pageTx struct {
	pgx.Tx
	commitCount    int64
	sizes          *rowcache.SizeView // nil unless the read needs the sizes of sets
	maxCountedRows int                // the number of stored tags or index entries at which a count fails with errLongCount
}

// readPage calls fill in a repeatable-read transaction, and sets the page's version vector from the same transaction.
//
// A read that must count a large set starts again in a separate queue, so that it does not delay other reads. That
// queue runs one read at a time: the first counts the set, and the others find its size in the cache.
func (s *Store) readPage(ctx context.Context, needsSizes bool, fill func(pageTx, *region.Page) error) (region.Page, error) {
	if !needsSizes {
		return s.readPageInSlot(ctx, s.pageReadSlots, 0, fill)
	}
	p, err := s.readPageInSlot(ctx, s.pageReadSlots, longCountRows, fill)
	if errors.Is(err, errLongCount) {
		return s.readPageInSlot(ctx, s.longCountSlot, math.MaxInt, fill)
	}
	return p, err
}

func (s *Store) readPageInSlot(ctx context.Context, slots semaphore, maxCountedRows int, fill func(pageTx, *region.Page) error) (p region.Page, err error) {
	if err := slots.acquire(ctx); err != nil {
		return p, err
	}
	defer slots.release()
	if slots == s.longCountSlot {
		defer s.requests.newYield(ctx)()
	}
	var sizes *rowcache.SizeView
	if maxCountedRows > 0 {
		sizes = s.setSizes.OpenView()
		defer sizes.Close()
	}
	err = s.withReadTxAt(ctx, func(tx pgx.Tx, commitCount int64) (err error) {
		if p.Vector, err = readVector(ctx, tx, "select origin, applied from vector"); err == nil {
			err = fill(pageTx{tx, commitCount, sizes, maxCountedRows}, &p)
		}
		return wrapUnavailable("read records", err)
	})
	return p, err
}

// expirySQL returns a query for the expiry of the record named by the SQL expression key.
func (l *tableLayout) expirySQL(key string) string {
	return fmt.Sprintf("select value from life where class = '%s' and life.key = %s and part = 'expires'", l.class, key)
}
