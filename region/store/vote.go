package store

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// voteTable has the region's vote (region.Vote), apart from the writer's tables: a join may hold those for
// minutes. A database that is new, or known to be an older copy, has no row: it has forgotten its vote. One of a
// build that did not vote gets an empty one.
const voteTable = `do $$ begin
	if to_regclass('vote') is null then
		create table vote (
			one   boolean primary key default true check (one),
			cycle bigint not null,   -- changes so far: only who has read the last one may make the next
			vote  jsonb  not null
		);
		insert into vote (cycle, vote) select 1, '{}' where exists (select from log_head);
	end if;
end $$`

// Vote reads the region's vote, and its cycle: 0 if there is none.
func (s *Store) Vote(ctx context.Context) (v region.Vote, cycle int64, err error) {
	err = s.pool.QueryRow(ctx, "select cycle, vote from vote").Scan(&cycle, &v)
	if errors.Is(err, pgx.ErrNoRows) {
		err = nil
	}
	return v, cycle, unavailable("read the vote", err)
}

// agreedSchema is the version of the schema from which regions agree on who decides about handles. Builds that
// decide by topology.yaml alone refuse to start with it.
const agreedSchema = 6

// SaveVote replaces the vote that was read, or saved, with cycle. After an error that may have happened: read
// it again, and save it once more before anybody is told of it.
func (s *Store) SaveVote(ctx context.Context, v region.Vote, cycle int64) error {
	return unavailable("save the vote", pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) error {
		sql := "update vote set cycle = cycle + 1, vote = $2 where cycle = $1"
		if cycle == 0 {
			sql = "insert into vote (cycle, vote) values ($1::bigint + 1, $2) on conflict do nothing"
		}
		saved, err := tx.Exec(ctx, sql, cycle, v)
		switch {
		case err != nil:
			return err
		case saved.RowsAffected() == 0:
			return fmt.Errorf("%w: the vote is no longer at cycle %d", region.ErrFenced, cycle)
		case v.Assignment.Leads():
			_, err = tx.Exec(ctx, refuseOlderBuilds, agreedSchema)
		}
		return err
	}))
}
