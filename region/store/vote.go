package store

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// createVoteTable creates the table for the region's Paxos state (region.Vote). It is separate from the writer's
// tables, which a snapshot installation may lock for minutes.
//
// A missing row, as in a new or rolled-back database, means that the region may have voted and lost the record of it. A
// database upgraded from a build without elections has never voted, so it gets a row with an empty vote.
const createVoteTable = `do $$ begin
	if to_regclass('vote') is null then
		create table vote (
			one   boolean primary key default true check (one),
			cycle bigint not null,   -- revision, for compare-and-swap
			vote  jsonb  not null
		);
		insert into vote (cycle, vote) select 1, '{}' where exists (select from log_head);
	end if;
end $$`

// LoadVote returns the region's stored Paxos state, and the revision number to pass to SaveVote. The revision is 0 if
// nothing is stored.
func (s *Store) LoadVote(ctx context.Context) (v region.Vote, revision int64, err error) {
	err = s.votePool.QueryRow(ctx, "select cycle, vote from vote").Scan(&revision, &v)
	if errors.Is(err, pgx.ErrNoRows) {
		err = nil
	}
	return v, revision, wrapUnavailable("read the vote", err)
}

// electionSchemaVersion is the first schema version with leader elections. Older builds, which take their leaders from
// topology.yaml, refuse to open such a database.
const electionSchemaVersion = 6

// SaveVote stores v if the stored vote still has the given revision (compare-and-swap). After an error the outcome is
// unknown: read the vote and save it again before reporting it to any peer.
func (s *Store) SaveVote(ctx context.Context, v region.Vote, revision int64) error {
	return wrapUnavailable("save the vote", pgx.BeginFunc(ctx, s.votePool, func(tx pgx.Tx) error {
		sql := "update vote set cycle = cycle + 1, vote = $2 where cycle = $1"
		if revision == 0 {
			sql = "insert into vote (cycle, vote) values ($1::bigint + 1, $2) on conflict do nothing"
		}
		saved, err := tx.Exec(ctx, sql, revision, v)
		switch {
		case err != nil:
			return err
		case saved.RowsAffected() == 0:
			return fmt.Errorf("%w: the vote is no longer at revision %d", region.ErrFenced, revision)
		case v.Assignment.HasLeaders():
			_, err = tx.Exec(ctx, raiseSchemaVersion, electionSchemaVersion)
		}
		return err
	}))
}
