package store

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// LoadVote returns the region's stored Paxos state, and the revision number to pass to SaveVote. The revision is 0 if
// nothing is stored.
func (s *Store) LoadVote(ctx context.Context) (v region.Vote, revision int64, err error) {
	err = s.owner.Votes.QueryRow(ctx, "select cycle, vote from vote").Scan(&revision, &v)
	if errors.Is(err, pgx.ErrNoRows) {
		err = nil
	}
	return v, revision, wrapUnavailable("read the vote", err)
}

// SaveVote stores v if the stored vote still has the given revision (compare-and-swap). After an error the outcome is
// unknown: read the vote and save it again before reporting it to any peer.
func (s *Store) SaveVote(ctx context.Context, v region.Vote, revision int64) error {
	err := pgx.BeginFunc(ctx, s.owner.Votes, func(tx pgx.Tx) error {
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
	})
	if err == nil {
		s.savedVoteRevision.Store(revision + 1)
	}
	return wrapUnavailable("save the vote", err)
}
