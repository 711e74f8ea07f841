package store

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// lastDurableCommit identifies the last commit that the writer knows to be durable. Readers check their results against it,
// because the database can differ in both directions. It is older if it was restored from a backup. It is newer if a
// commit was waiting for a standby when the connection broke: that commit becomes visible, but is lost if the standby
// is promoted.
type lastDurableCommit struct {
	sessionID         uuid.UUID     // ID of the writer session, as stored in log_head.writer
	sessionNumber     int64         // serial number of the writer session within this process, assigned by EnableReads
	commitCountAtOpen int64         // commit count when the session opened
	commitCount       int64         // total number of writer transactions up to the last durable one
	sessionClosed     bool          // whether the session has closed
	superseded        chan struct{} // closed when a newer lastDurableCommit replaces this one
}

// selectLastCommit selects the ID of the session that committed last, and the commit count.
const selectLastCommit = "select writer, cycle from log_head where one"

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

// readAndWaitDurable calls read, and waits until the data that read saw is durable. To identify that data, read must also
// query the table log_head, and return its session ID and commit count. If the writer has lost its connection,
// readAndWaitDurable waits until it reconnects, and calls read again.
func (s *Store) readAndWaitDurable(ctx context.Context, read func() (session uuid.UUID, commits int64, err error)) error {
	for start := s.lastDurable.Load(); ; {
		session, commits, err := read()
		if err != nil {
			return err
		}
		if ok, err := s.waitDurable(ctx, start, session, commits); ok || err != nil {
			return err
		}
		if start, err = s.waitForNextSession(ctx, start); err != nil {
			return err
		}
	}
}

// waitDurable waits until the commit that a read has seen, identified by session and commits, is durable. start is the
// last durable commit from before the read.
//
// It returns false if the read cannot be trusted: the read saw another writer session or data older than start, or the
// session closed before the commit became durable.
func (s *Store) waitDurable(ctx context.Context, start *lastDurableCommit, session uuid.UUID, commits int64) (bool, error) {
	for now := start; session == now.sessionID && commits >= start.commitCount; now = s.lastDurable.Load() {
		if commits <= now.commitCount || now.sessionClosed {
			return commits <= now.commitCount, nil
		}
		if err := now.waitSuperseded(ctx); err != nil {
			return false, err
		}
	}
	return false, nil
}

// waitForNextSession waits until the writer has reconnected after the commit start. It fails if the database may have lost
// that commit, because a reader could then return data older than the version vector of its response.
func (s *Store) waitForNextSession(ctx context.Context, start *lastDurableCommit) (*lastDurableCommit, error) {
	limited, cancel := context.WithTimeout(ctx, writerReconnectTimeout)
	defer cancel()
	now := s.lastDurable.Load()
	for ; now.sessionNumber == start.sessionNumber; now = s.lastDurable.Load() {
		if now.waitSuperseded(limited) != nil {
			return nil, cmp.Or(ctx.Err(), errSessionLost)
		}
	}
	if now.sessionNumber > start.sessionNumber+1 || now.commitCountAtOpen < start.commitCount {
		return nil, errSessionLost
	}
	return now, nil
}

// withReadTx calls use with a read-only, repeatable-read transaction that sees only durable commits.
func (s *Store) withReadTx(ctx context.Context, use func(pgx.Tx) error) error {
	var tx pgx.Tx
	end := func() {
		if tx != nil {
			_ = tx.Rollback(context.WithoutCancel(ctx))
		}
	}
	defer end()
	err := s.readAndWaitDurable(ctx, func() (session uuid.UUID, commits int64, err error) {
		end()
		if tx, err = s.pool.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}); err == nil {
			err = tx.QueryRow(ctx, selectLastCommit).Scan(&session, &commits)
		}
		return session, commits, err
	})
	if err != nil {
		return wrapUnavailable("begin a snapshot", err)
	}
	return use(tx)
}
