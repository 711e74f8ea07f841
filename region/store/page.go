package store

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// pageConnections is how many of the readers' connections may read pages. The others stay free for single records and votes.
const pageConnections = 3

// List reads the first records of a range. It stops after the record with which their parts exceed maxBytes.
func (s *Store) List(ctx context.Context, r region.Range, maxBytes int) (region.Page, error) {
	return s.page(ctx, func(tx pgx.Tx, p *region.Page) error {
		l := s.classes.of(r.Class)
		keys, err := l.listKeys(ctx, tx, r)
		if err != nil {
			return err
		}
		p.Items, _, err = l.readItems(ctx, tx, keys[:min(len(keys), r.Limit)], maxBytes)
		p.More = len(p.Items) < len(keys)
		return err
	})
}

// Read reads records of any classes, in the order of refs. If their parts exceed maxBytes, it returns none and sets More.
func (s *Store) Read(ctx context.Context, refs []region.Ref, maxBytes int) (region.Page, error) {
	keys := map[region.Class][]string{}
	for _, ref := range refs {
		keys[ref.Class] = append(keys[ref.Class], ref.Key)
	}
	return s.page(ctx, func(tx pgx.Tx, p *region.Page) (err error) {
		found := map[region.Class][]region.Item{}
		for class := range keys {
			found[class], maxBytes, err = s.classes.of(class).readItems(ctx, tx, keys[class], maxBytes)
			if p.More = maxBytes < 0; p.More || err != nil {
				return err
			}
		}
		for _, ref := range refs {
			p.Items, found[ref.Class] = append(p.Items, found[ref.Class][0]), found[ref.Class][1:]
		}
		return nil
	})
}

// page calls fill in a transaction that shows the database at one moment, and adds the vector of that moment.
func (s *Store) page(ctx context.Context, fill func(pgx.Tx, *region.Page) error) (p region.Page, err error) {
	select {
	case s.pages <- struct{}{}:
		defer func() { <-s.pages }()
	case <-ctx.Done():
		return p, ctx.Err()
	}
	err = s.frozen(ctx, func(tx pgx.Tx) (err error) {
		if p.Vector, err = readVector(ctx, tx, "select origin, applied from vector"); err == nil {
			err = fill(tx, &p)
		}
		return unavailable("read records", err)
	})
	return p, err
}

// listKeys returns up to r.Limit+1 keys. It looks each one up in the index: a scan would read all rows of a large set.
func (l *layout) listKeys(ctx context.Context, tx pgx.Tx, r region.Range) ([]string, error) {
	from, below := r.Bounds()
	within, args := "key >= $2 and "+l.unended(), []any{r.Limit, from, string(region.ExpiryAt(r.Now))}
	if below != "" {
		within, args = within+" and key < $4", append(args, below)
	}
	order, beyond := "asc", ">"
	if r.Descending {
		order, beyond = "desc", "<"
	}
	rows, _ := tx.Query(ctx, fmt.Sprintf(`with recursive page(n, found) as (
			(select 1, key from (%[1]s) keys where %[2]s order by key %[3]s limit 1)
			union all
			select n + 1, key from page,
				lateral (select key from (%[1]s) keys where %[2]s and key %[4]s found order by key %[3]s limit 1) next
			where n <= $1
		) select found from page order by n`, l.keys, within, order, beyond), args...)
	return pgx.CollectRows(rows, pgx.RowTo[string])
}

// expiry selects when the record with a key ends.
func (l *layout) expiry(key string) string {
	return fmt.Sprintf("select value from life where class = '%s' and life.key = %s and part = 'expires'", l.class, key)
}

// unended is true of the keys whose records have not ended by $3.
func (l *layout) unended() string { return "coalesce((" + l.expiry("keys.key") + ") > $3, true)" }

// readItems reads one record after the other until their parts exceed maxBytes, and returns what is left of maxBytes. The
// server counts the bytes: a thousand texts may have gigabytes.
func (l *layout) readItems(ctx context.Context, tx pgx.Tx, keys []string, maxBytes int) (items []region.Item, left int, err error) {
	rows, _ := tx.Query(ctx, `with recursive page(n, room, present, names, contents) as (
			select 0, $2::bigint, false, null::text[] collate "C", null::text[]
			union all
			select n + 1, room - bytes, item.present, item.names, item.contents from page,
				lateral (select ($1::text[])[n + 1] as wanted) asked,
				lateral (select count(*) > 0 as present, coalesce(sum(octet_length(name) + octet_length(content)), 0) as bytes,
					array_agg(name collate "C" order by name) filter (where content is not null) as names,
					array_agg(content order by name) filter (where content is not null) as contents
					from (`+l.parts+`) part(name, content)) item
			where n < cardinality($1) and room >= 0
		) select room, present, names, contents, coalesce((`+l.expiry("($1::text[])[n]")+`), '') from page where n > 0 order by n`, keys, maxBytes)
	var (
		exists          bool
		expires         region.Expiry
		names, contents []string
	)
	_, err = pgx.ForEachRow(rows, []any{&maxBytes, &exists, &names, &contents, &expires}, func() error {
		item := region.Item{Ref: region.Ref{Class: l.class, Key: keys[len(items)]}, Exists: exists, Expires: expires, Parts: make([]region.Field, len(names))}
		for i := range names {
			item.Parts[i] = region.Field{Name: names[i], Value: contents[i]}
		}
		items = append(items, item)
		return nil
	})
	return items, maxBytes, err
}
