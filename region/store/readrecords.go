package store

import (
	"context"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// readRecords reads the records of keys in order until their total size exceeds maxBytes, and returns the unused part of
// maxBytes.
func (l *tableLayout) readRecords(ctx context.Context, tx pgx.Tx, keys []string, maxBytes int) (items []region.Item, bytesLeft int, err error) {
	if l.packedTable == "" {
		return l.readUnpackedRecords(ctx, tx, keys, maxBytes)
	}
	items, unpackedKeys, err := l.readPackedRecords(ctx, tx, keys)
	var unpacked []region.Item
	if err == nil && len(unpackedKeys) > 0 {
		unpacked, _, err = l.readUnpackedRecords(ctx, tx, unpackedKeys, maxBytes)
	}
	n := 0
	for ; n < len(items) && maxBytes >= 0 && err == nil; n++ {
		if items[n].Members == nil {
			if len(unpacked) == 0 {
				return items[:n], -1, nil
			}
			items[n], unpacked = unpacked[0], unpacked[1:]
		}
		for _, m := range items[n].Members {
			maxBytes -= len(m.Name) + len(m.Value)
		}
	}
	return items[:n], maxBytes, err
}

// readPackedRecords returns an item for each key. Members is nil in those of unpackedKeys, which remain to be read.
func (l *tableLayout) readPackedRecords(ctx context.Context, tx pgx.Tx, keys []string) (items []region.Item, unpackedKeys []string, err error) {
	rows, _ := tx.Query(ctx, `select coalesce(value, ''), coalesce(stamp, 0), coalesce(origin, ''), coalesce(seq, 0), coalesce(ordinal, 0),
			value is null and exists (select from prefs_field where key = wanted offset 0),
			coalesce(case when (select min(key) from life where class = 'prefs') is not null then (`+l.expirySQL("wanted")+`) end, '')
		from unnest($1::text[]) with ordinality asked(wanted, n) left join lateral (`+selectPackedRows+` where key = wanted offset 0) packed on true order by n`, keys)
	var (
		row        crdt.Register
		isUnpacked bool
		expires    string
	)
	items = make([]region.Item, 0, len(keys))
	_, err = pgx.ForEachRow(rows, []any{&row.Value, (*int64)(&row.Stamp), newOriginScanner(&row.Origin), &row.Seq, &row.Ordinal, &isUnpacked, &expires}, func() (err error) {
		item := region.Item{Ref: region.Ref{Class: l.class, Key: keys[len(items)]}, Expires: region.Expiry(expires)}
		switch {
		case isUnpacked:
			unpackedKeys = append(unpackedKeys, item.Key)
		case row.Empty():
			item.Members = []region.Field{}
		default:
			err = addPrefsRow(&item, &state.Lifecycle{}, packedRowName, row)
		}
		items = append(items, item)
		return err
	})
	return items, unpackedKeys, err
}

// readUnpackedRecords is readRecords for the main table. Postgres enforces the limit, because a thousand texts may amount
// to gigabytes.
func (l *tableLayout) readUnpackedRecords(ctx context.Context, tx pgx.Tx, keys []string, maxBytes int) (items []region.Item, bytesLeft int, err error) {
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
