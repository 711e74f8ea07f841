package store

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// Tombstone is a removed field of prefs.
type Tombstone struct {
	Field state.Member
	crdt.Register
	// Last is set if the tombstone may be all that says that the object exists: it has no later field and none that is set, or it has hidden rows.
	Last bool
}

// tombstonesAfter looks at no more rows than it returns, but for the fields of an object whose last one was removed.
const tombstonesAfter = `
	select key, field, stamp, origin, seq, ordinal,
		exists (select from life where class = 'prefs' and life.key = p.key and ` + hiding + `) or
		not exists (select from prefs q where q.key = p.key and q.field > p.field offset 0)
		and not exists (select from prefs q where q.key = p.key and not q.removed offset 0)
	from prefs p where removed and (key, field) > ($1, $2) order by key, field limit $3`

// Tombstones reads the next removed fields after one.
func (s *Store) Tombstones(ctx context.Context, after state.Member, limit int) (page []Tombstone, err error) {
	var t Tombstone
	t.Null = true
	rows, _ := s.pool.Query(ctx, tombstonesAfter, after.Key, after.Name, limit)
	_, err = pgx.ForEachRow(rows, []any{&t.Field.Key, &t.Field.Name, &t.Stamp, scanOrigin(&t.Origin), &t.Seq, &t.Ordinal, &t.Last}, func() error {
		page = append(page, t)
		return nil
	})
	return page, unavailable("find tombstones", err)
}

// hiding are the rows of life that hide rows of a deleted record.
const hiding = "part like '" + state.ClearedPart + "%'"

// hidingIndex lets Hidden skip all other tombstones. It is no new version of the schema.
const hidingIndex = `do $$ begin if to_regclass('life_hiding') is null then
create index life_hiding on life (class, key) where ` + hiding + `;
end if; end $$`

// Hidden reads the next parts of lives, after those of a record, that hide rows. It exceeds limit to return all of the last record.
func (s *Store) Hidden(ctx context.Context, after region.Ref, limit int) ([]Part, error) {
	const next = hiding + " and (class, key) > ($1, $2)"
	return s.parts(ctx, next+` and (class, key) <= (
		select class, key from (select class, key from life where `+next+` order by class, key limit $3) page order by class desc, key desc limit 1)
		order by class, key`, className(after.Class), after.Key, limit)
}
