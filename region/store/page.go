package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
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

// listKeys returns the keys of up to r.Limit+1 records that are neither deleted nor expired. It gives up after skipping
// r.MaxSkippedRows rows, and then returns the last examined key as stoppedAt.
//
// It finds each key by a separate index lookup, because a scan would read every row of a record with many tags or
// fields.
func (l *tableLayout) listKeys(ctx context.Context, tx pgx.Tx, r region.Range) (keys []string, stoppedAt string, err error) {
	from, below := r.Bounds()
	within, args := "key >= $3", []any{r.Limit, r.MaxSkippedRows, from, string(region.ExpiryAt(r.Now))}
	if below != "" {
		within, args = within+" and key < $5", append(args, below)
	}
	order, beyond := "asc", " and key > found"
	if r.Descending {
		order, beyond = "desc", " and key < found"
	}
	rows, _ := tx.Query(ctx, fmt.Sprintf(`with recursive page(found, visible, listed, skipped) as (
			select key, hidden = 0, (hidden = 0)::int, hidden from (%s) step
			union all
			select key, hidden = 0, listed + (hidden = 0)::int, skipped + hidden from page, lateral (%s) step
			where listed <= $1 and skipped < $2
		) select found, visible from page where visible or skipped >= $2 order by listed, skipped`,
		l.nextKeySQL(within, order), l.nextKeySQL(within+beyond, order)), args...)
	var key string
	var visible bool
	_, err = pgx.ForEachRow(rows, []any{&key, &visible}, func() error {
		if visible {
			keys = append(keys, key)
		} else {
			stoppedAt = key
		}
		return nil
	})
	return keys, stoppedAt, err
}

// nextKeySQL returns a query for the first key that satisfies where, and for the number of rows that a listing skips at
// that key:
//
//   - 0 for a live record;
//   - 1 for a record that has expired by the time $4;
//   - the row count, capped at $2, for a deleted record.
//
// For speed, OFFSET 0 makes Postgres compute that number once, and the materialized CTE reads the tombstones once.
func (l *tableLayout) nextKeySQL(where, order string) string {
	rows := fmt.Sprintf("(select %s as key from %s) stored", cmp.Or(l.keyColumn, "key"), l.table)
	return fmt.Sprintf(`select key, case
			when (%[1]s) <= $4 then 1
			when (with life as materialized (select * from life where class = '%[6]s' and key = next.key)
				select true from (%[2]s) keys where key = next.key limit 1) then 0
			else (select count(*) from (select from %[3]s where key = next.key limit $2) counted)
		end as hidden from (select key from %[3]s where %[4]s order by key %[5]s limit 1) next offset 0`,
		l.expirySQL("next.key"), l.selectKeysSQL, rows, where, order, l.class)
}

// expirySQL returns a query for the expiry of the record named by the SQL expression key.
func (l *tableLayout) expirySQL(key string) string {
	return fmt.Sprintf("select value from life where class = '%s' and life.key = %s and part = 'expires'", l.class, key)
}

// readRecords reads the records of keys in order until their total size exceeds maxBytes, and returns the unused part of
// maxBytes. Postgres enforces the limit, because a thousand texts may amount to gigabytes.
func (l *tableLayout) readRecords(ctx context.Context, tx pgx.Tx, keys []string, maxBytes int) (items []region.Item, bytesLeft int, err error) {
	versionsSQL := "''"
	if l.hasETag {
		versionsSQL = "string_agg(concat_ws(' ', stamp, origin, ordinal), ' ' order by name) filter (where content is not null)"
	}
	rows, _ := tx.Query(ctx, `with recursive page(n, room, present, names, contents, versions) as (
			select 0, $2::bigint, false, null::text[] collate "C", null::text[], null::text
			union all
			select n + 1, room - bytes, item.present, item.names, item.contents, item.versions from page,
				lateral (select ($1::text[])[n + 1] as wanted) asked,
				lateral (select count(*) > 0 as present, coalesce(sum(octet_length(name) + octet_length(content)), 0) as bytes,
					array_agg(name collate "C" order by name) filter (where content is not null) as names,
					array_agg(content order by name) filter (where content is not null) as contents, coalesce(`+versionsSQL+`, '') as versions
					from (`+l.selectRecordContentSQL+`) part(name, content)) item
			where n < cardinality($1) and room >= 0
		) select room, present, names, contents, versions, coalesce((`+l.expirySQL("($1::text[])[n]")+`), '') from page where n > 0 order by n`, keys, maxBytes)
	var (
		exists          bool
		expires         region.Expiry
		names, contents []string
		versions        string
	)
	_, err = pgx.ForEachRow(rows, []any{&maxBytes, &exists, &names, &contents, &versions, &expires}, func() error {
		item := region.Item{Ref: region.Ref{Class: l.class, Key: keys[len(items)]}, Exists: exists, Expires: expires, Members: make([]region.Field, len(names))}
		for i := range names {
			item.Members[i] = region.Field{Name: names[i], Value: contents[i]}
		}
		if l.hasETag && exists {
			item.ETag = etagOf(names, strings.Fields(versions))
		}
		items = append(items, item)
		return nil
	})
	return items, maxBytes, err
}

// etagOf returns the ETag of an existing record. versions holds the stamp, origin and ordinal of each field.
func etagOf(fields, versions []string) region.ETag {
	etag := region.ETag(1) // An existing record without fields has this tag.
	for i, field := range fields {
		stamp, _ := strconv.ParseInt(versions[3*i], 10, 64)
		origin, _ := crdt.ParseOrigin(versions[3*i+1])
		ordinal, _ := strconv.ParseUint(versions[3*i+2], 10, 64)
		etag = etag.With(field, crdt.Register{Meta: crdt.Meta{Stamp: crdt.Stamp(stamp), Origin: origin, Ordinal: ordinal}})
	}
	return etag
}
