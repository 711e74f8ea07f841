package store

import (
	"cmp"
	"context"
	"fmt"
	"time"
	"uuid"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// lastDurableCommit identifies the last commit that the writer knows to be durable. Readers check their results against
// it. Older data means that a backup was restored. Newer data may not have reached the standby, and could be lost in a
// failover.
type lastDurableCommit struct {
	sessionID         uuid.UUID     // ID of the writer session, as stored in log_head.writer
	sessionNumber     int64         // serial number of the writer session within this process, assigned by EnableReads
	commitCountAtOpen int64         // commit count when the session opened
	commitCount       int64         // total number of writer transactions up to the last durable one
	sessionClosed     bool          // whether the session has closed
	superseded        chan struct{} // closed when a newer lastDurableCommit replaces this one
}

// selectLastCommit selects the ID of the session that committed last, and the commit count.
const selectLastCommit = "select writer, cycle from " + newestHeadSQL

// writerReconnectTimeout bounds how long readers wait for the writer to reconnect.
const writerReconnectTimeout = time.Second

var errSessionLost = fmt.Errorf("%w: the writer has lost its connection, or another copy has taken the database's place", region.ErrUnavailable)

func (s *Store) publishDurableCommit(d lastDurableCommit) {
	d.superseded = make(chan struct{})
	close(s.lastDurable.Swap(&d).superseded)
}

// waitSuperseded blocks until the writer publishes a newer lastDurableCommit, or ctx is cancelled.
func (d *lastDurableCommit) waitSuperseded(ctx context.Context) error {
	select {
	case <-d.superseded:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// readAndWaitDurable runs the callback read, and waits until the data that it saw is durable. The callback must return
// the result of selectLastCommit from the same snapshot. It is run again if the writer has to reconnect.
func (s *Store) readAndWaitDurable(ctx context.Context, read func() (session uuid.UUID, commits int64, err error)) error {
	for start := s.lastDurable.Load(); ; {
		generation := s.owner.Generation()
		session, commits, err := read()
		if err == nil {
			if ok, err := s.waitDurable(ctx, start, session, commits); ok || err != nil {
				return err
			}
		} else if s.owner.Generation() == generation { // Otherwise the reconnect has closed the read's connection.
			return err
		}
		if start, err = s.waitForNextSession(ctx, start); err != nil {
			return err
		}
	}
}

// waitDurable waits until the commit that a read has seen is durable. It returns false if the read must be discarded:
// the data is older than durableBeforeRead, or the writer's session has changed or closed.
func (s *Store) waitDurable(ctx context.Context, durableBeforeRead *lastDurableCommit, session uuid.UUID, commitCount int64) (bool, error) {
	for now := durableBeforeRead; session == now.sessionID && commitCount >= durableBeforeRead.commitCount; now = s.lastDurable.Load() {
		if commitCount <= now.commitCount || now.sessionClosed {
			return commitCount <= now.commitCount, nil
		}
		if err := now.waitSuperseded(ctx); err != nil {
			return false, err
		}
	}
	return false, nil
}

// waitForNextSession waits until the writer has reconnected. It fails if the database may have lost the commit
// durableBeforeRead, because reads could then go back in time.
func (s *Store) waitForNextSession(ctx context.Context, durableBeforeRead *lastDurableCommit) (*lastDurableCommit, error) {
	limited, cancel := context.WithTimeout(ctx, writerReconnectTimeout)
	defer cancel()
	now := s.lastDurable.Load()
	for ; now.sessionNumber == durableBeforeRead.sessionNumber; now = s.lastDurable.Load() {
		if now.waitSuperseded(limited) != nil {
			return nil, cmp.Or(ctx.Err(), errSessionLost)
		}
	}
	if now.sessionNumber > durableBeforeRead.sessionNumber+1 || now.commitCountAtOpen < durableBeforeRead.commitCount {
		return nil, errSessionLost
	}
	return now, nil
}

// withReadTx calls use with a read-only, repeatable-read transaction that sees only durable commits.
func (s *Store) withReadTx(ctx context.Context, use func(pgx.Tx) error) error {
	return s.withReadTxAt(ctx, func(tx pgx.Tx, _ int64) error { return use(tx) })
}

// enableSeqScan re-enables sequential scans for a transaction that reads whole tables. While they are disabled, their
// cost penalty makes the planner choose poor plans for such queries.
const enableSeqScan = "set local enable_seqscan = on"

// withReadTxAt is like withReadTx, but also passes the number of commits that the transaction sees.
func (s *Store) withReadTxAt(ctx context.Context, use func(tx pgx.Tx, commitCount int64) error) error {
	var tx pgx.Tx
	var commits int64
	end := func() {
		if tx != nil {
			_ = tx.Rollback(context.WithoutCancel(ctx))
		}
	}
	defer end()
	err := s.readAndWaitDurable(ctx, func() (session uuid.UUID, _ int64, err error) {
		end()
		if tx, err = s.pool.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}); err == nil {
			err = tx.QueryRow(ctx, selectLastCommit).Scan(&session, &commits)
		}
		return session, commits, err
	})
	if err != nil {
		return wrapUnavailable("begin a snapshot", err)
	}
	return use(tx, commits)
}
