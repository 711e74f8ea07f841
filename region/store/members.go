package store

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// MembersOf lists the next rows of some records of a class, hidden ones too, by the names that state.Cycle.Purge takes. The class is
// one whose rows can be hidden. keys are sorted, and none is before after.
func (s *Store) MembersOf(ctx context.Context, class region.Class, keys []string, after state.Member, limit int) ([]state.Member, error) {
	next := map[region.Class]string{
		region.Tags:  "select tag from tags where key = wanted and tag > last order by tag",
		region.Prefs: "select field from prefs where key = wanted and field > last order by field",
		region.Text: `select origin || ' ' || lpad(letter::text, 19, '0') from text_run where key = wanted
			and (origin, letter) > (split_part(last, ' ', 1), ('0' || split_part(last, ' ', 2))::bigint) order by origin, letter`,
	}[class]
	rows, _ := s.pool.Query(ctx, `select wanted, name from (select wanted, case when wanted = $2 then $3 else '' end from unnest($1::text[]) wanted) asked(wanted, last)
		cross join lateral (`+next+` limit $4) member(name) limit $4`, keys, after.Key, after.Name, limit)
	members, err := pgx.CollectRows(rows, pgx.RowToStructByPos[state.Member])
	return members, unavailable("list the rows of deleted records", err)
}
