package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/dbconn"
)

// advisoryLockKey is the key of the writer's advisory lock, which lets one process write at a time (I12). One key
// suffices, because a database holds one region.
const advisoryLockKey = 0x70616e676561 // "pangea"

const (
	// WriterIdleTimeout is the Config.SessionIdleTimeout of a region, whose writer pings every second. Behind a TCP proxy,
	// which answers keepalives itself, nothing else ends the session of a lost machine.
	WriterIdleTimeout = 6 * time.Second
	// reconnectGracePeriod is how long a waiting process leaves a free lock to a holder that has lost its connection.
	// With WriterIdleTimeout, it exceeds the time that the holder needs to notice a silent connection.
	reconnectGracePeriod = 4 * time.Second
	// failoverGracePeriod replaces reconnectGracePeriod if the waiting process has lost its connection too. The holder
	// may notice a failover later, or get the new address later.
	failoverGracePeriod = 15 * time.Second
	// exitPeriod is how long the session of a process that has just exited may still hold the lock.
	exitPeriod       = 500 * time.Millisecond
	lockPollInterval = 200 * time.Millisecond
)

// selectLockHolder describes the session that holds the lock $1. It also ends that session if it has waited for the rest
// of a pipeline for longer than $2, because no timeout of the server applies in that state.
const selectLockHolder = `with holder as materialized (
		select a.* from pg_locks l join pg_stat_activity a using (pid)
		where l.locktype = 'advisory' and l.granted and l.classid::bigint << 32 | l.objid::bigint = $1 and a.datname = current_database())
	select pid, application_name || coalesce(' at ' || host(client_addr), ''),
		case when usename = current_user and state = 'active' and wait_event = 'ClientRead' and state_change < now() - $2::interval then pg_terminate_backend(pid) end
	from holder`

// lockHolder is the session that holds the region's lock. Its pid is 0 if the lock is free.
type lockHolder struct {
	pid  uint32
	name string
}

func (h lockHolder) String() string { return fmt.Sprintf("%s (database process %d)", h.name, h.pid) }

func (w *Session) findLockHolder(ctx context.Context) (h lockHolder, err error) {
	err = w.conn.QueryRow(ctx, selectLockHolder, int64(advisoryLockKey), WriterIdleTimeout).Scan(&h.pid, &h.name, nil)
	if errors.Is(err, pgx.ErrNoRows) {
		return h, nil
	}
	return h, wrapUnavailable("find who holds the region's lock", err)
}

func (w *Session) setIdleTimeout(ctx context.Context, timeout time.Duration) error {
	_, err := w.conn.Exec(ctx, fmt.Sprintf("set idle_session_timeout = %d; set idle_in_transaction_session_timeout = %[1]d", timeout.Milliseconds()))
	return wrapUnavailable("set idle_session_timeout", err)
}

// acquireLock takes the region's lock. It joins Postgres's queue only behind this Store's previous session, so that no
// process takes the lock from another that merely reconnects.
func (w *Session) acquireLock(ctx context.Context, timeout time.Duration) error {
	switch h, err := w.findLockHolder(ctx); {
	case err != nil:
		return err
	case h.pid != 0 && h.pid == w.store.writerPID.Load():
		err := w.lockWith(ctx, "select pg_backend_pid() from pg_advisory_lock($1)")
		if lockTimedOut(err) {
			return fmt.Errorf("%w: database process %d of the last session holds the lock until it has ended", region.ErrUnavailable, h.pid)
		}
		return err
	}
	deadline := time.Now().Add(timeout)
	return w.pollForLock(ctx, 0, func(h lockHolder) error {
		if time.Now().After(deadline) {
			return fmt.Errorf("%w: %s holds the lock for more than %s; stop it first, or wait for it with --wait-for-lock", region.ErrFenced, h, timeout)
		}
		return nil
	})
}

func (w *Session) lockWith(ctx context.Context, query string) error {
	var backend uint32
	if err := w.conn.QueryRow(ctx, query, int64(advisoryLockKey)).Scan(&backend); err != nil {
		return wrapUnavailable("take the region's lock", err)
	}
	w.store.writerPID.Store(backend)
	return nil
}

// pollForLock takes the lock once it has been free for a grace period, which is firstGrace until a holder is seen. It
// calls onHeld whenever the lock is held, and stops if that returns an error.
func (w *Session) pollForLock(ctx context.Context, firstGrace time.Duration, onHeld func(lockHolder) error) error {
	begun := time.Now()
	for notBefore := begun.Add(firstGrace); ; poll.Sleep(ctx, lockPollInterval) {
		switch h, err := w.findLockHolder(ctx); {
		case err != nil:
			return err
		case h.pid != 0:
			if time.Since(begun) > exitPeriod || w.store.writerPID.Load() != 0 {
				notBefore = time.Now().Add(reconnectGracePeriod)
			}
			if err := onHeld(h); err != nil {
				return err
			}
		case time.Now().After(notBefore):
			if err := w.lockWith(ctx, "select pg_backend_pid() where pg_try_advisory_lock($1)"); !errors.Is(err, pgx.ErrNoRows) {
				return err
			}
		}
	}
}

// WaitForLock waits until no other process runs the region, and takes the region's lock. It writes nothing, and outlasts
// outages of the database. The caller calls release immediately before its writer starts; other waiting processes leave
// the lock free for long enough. cfg.Logger must be set.
func WaitForLock(ctx context.Context, cfg Config) (release func(), err error) {
	s, err := Open(ctx, cfg)
	if err != nil {
		return nil, err
	}
	var lastMessage string
	report := func(message string, attrs ...any) {
		if message != lastMessage {
			cfg.Logger.Info(message, attrs...)
		}
		lastMessage = message
	}
	for grace := reconnectGracePeriod; ; grace = failoverGracePeriod {
		w, err := s.connectAndLock(ctx, grace, func(h lockHolder) error {
			report("waiting for the database's lock; no port is open until its holder ends", "holder", h.String())
			return nil
		})
		if err == nil {
			return sync.OnceFunc(func() { w.Close(); s.Close() }), nil
		}
		if ctx.Err() != nil || IsUnsuitable(err) {
			s.Close()
			return nil, err
		}
		report("waiting for the database, which is not available", "err", err)
		poll.Sleep(ctx, time.Second)
	}
}

// startTimeout is how long a process may hold the lock between WaitForLock and the start of its writer.
const startTimeout = time.Minute

func (s *Store) connectAndLock(ctx context.Context, grace time.Duration, onHeld func(lockHolder) error) (*Session, error) {
	conn, err := s.owner.ConnectWriter(ctx, nil)
	if err != nil {
		return nil, err
	}
	w := &Session{store: s, conn: conn.Conn}
	if conn.IsReadOnly() {
		w.Close()
		return nil, dbconn.ErrReadOnly
	}
	s.owner.ReplacePooled(conn)
	if err = cmp.Or(w.checkDatabase(ctx), w.setIdleTimeout(ctx, startTimeout)); err == nil {
		err = w.pollForLock(ctx, grace, onHeld)
	}
	if err == nil {
		err = dbconn.CheckNotReadOnly(ctx, conn.PgConn()) // The lock of a former primary is free because the holder has left that server.
	}
	if err != nil {
		w.Close()
	}
	return w, err
}
