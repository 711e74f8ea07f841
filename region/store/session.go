package store

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// lockKey names the region's writer lock. The database holds one region.
const lockKey = 0x70616e676561 // "pangea"

// lockTimeout is how long a statement waits for others who lock a table.
const lockTimeout = "2s"

// Head is the end of this region's own log, with what only its writer needs.
type Head struct {
	Origin crdt.Origin
	region.Head
	Floor crdt.Stamp // no collected tombstone has a higher stamp
	Cycle int64      // transactions of the writer so far

	Format format.Version // as in state.Rows, of any transaction so far
}

// Session is the writer's connection, which holds the region's lock. It is not safe for
// concurrent use.
type Session struct {
	store  *Store
	conn   *pgx.Conn
	writer uuid.UUID // this session's name in log_head
	alone  bool      // a commit may be on no standby

	head        Head
	schema      int32 // the database has at least this version
	begun       int64 // head.Cycle at the start
	nth         int64 // of the sessions that were shared; 0 if it was not
	positions   map[crdt.Origin]region.Progress
	last        uuid.UUID // the session that wrote before this one
	identity    string    // the expression for which database this is
	moved       string    // why this is not the database that the log was begun in
	doubt       region.Doubt
	till        region.Till
	synced      bool
	stableUnmet crdt.Vector
	world       region.World
	pins        region.Pins

	partitions map[string]uint64     // end of the last partition, by table of a log
	room       map[crdt.Origin]int64 // bytes left in the partition that is written to
	changes    int64                 // Store.changes, when partitions was loaded
}

// Acquire opens a session: it takes the region's lock, brings the schema up to date, and reads
// head and positions. These may not be durable before Confirm returns.
//
// It waits at most patience for the lock. A dead process's backend holds it until its last
// transaction has ended. Then it returns region.ErrUnavailable if that is the backend of this
// Store's last session, and region.ErrFenced, with who has the lock, otherwise.
func (s *Store) Acquire(ctx context.Context, patience time.Duration) (*Session, error) {
	w := &Session{store: s, writer: uuid.New()}
	var err error
	if w.conn, err = s.connect(ctx, w.listen); errors.Is(err, ErrAddress) {
		return nil, err
	} else if err != nil {
		return nil, unavailable("connect the writer", err)
	}
	useColumns(w.conn.TypeMap())
	if err := w.open(ctx, patience); err != nil {
		w.Close()
		return nil, err
	}
	// Another process may have written, and readers may be connected to a database from before a failover (I7).
	s.cache.Clear()
	s.pool.Reset()
	s.changes.Add(1)
	return w, nil
}

// Confirm makes durable what the session has read: a commit whose wait for the standby was broken off
// may be on this server only. An empty commit is not durable before all those before it are (I1). Its
// errors are those of Commit.
func (w *Session) Confirm(ctx context.Context) error {
	if err := w.Commit(ctx, &Commit{Rows: state.NewRows(), Account: &state.Account{}}); err != nil {
		return err
	}
	_, err := w.conn.Exec(ctx, "reset default_transaction_read_only")
	return unavailable("reset default_transaction_read_only", err)
}

func (w *Session) open(ctx context.Context, patience time.Duration) error {
	if err := w.waitForLocks(ctx, fmt.Sprint(patience.Milliseconds())); err != nil {
		return err
	}
	if err := w.checkDatabase(ctx); err != nil {
		return err
	}
	if err := w.lock(ctx, patience); err != nil {
		return err
	}
	if err := w.store.migrateSchema(ctx, w.conn); err != nil {
		return err
	}
	// After the migrations, each of which ends with RESET ALL.
	// To open a database writes to it, even if its provider has made it read-only. Confirm ends this.
	if _, err := w.conn.Exec(ctx, "set lock_timeout = '"+lockTimeout+"'; set default_transaction_read_only = off"); err != nil {
		return unavailable("set lock_timeout", err)
	}
	if err := insist(ctx, w.conn); err != nil {
		return unavailable("set synchronous_commit", err)
	}
	for _, step := range []func(context.Context) error{
		w.loadWorld, w.loadHead, w.createReports, w.loadTill, w.loadSynced, w.loadSpellings, w.numberConflicts, w.identify, w.loadPositions, w.loadPins, w.loadFormat,
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (w *Session) lock(ctx context.Context, patience time.Duration) error {
	var backend uint32
	err := w.conn.QueryRow(ctx, "select pg_backend_pid() from pg_advisory_lock($1)", int64(lockKey)).Scan(&backend)
	if lockTimedOut(err) {
		return w.locked(ctx, patience)
	}
	if err != nil {
		return unavailable("take the region's lock", err)
	}
	w.store.backend.Store(backend)
	return nil
}

// waitForLocks sets how long the next statements wait for others who lock a table.
func (w *Session) waitForLocks(ctx context.Context, timeout string) error {
	_, err := w.conn.Exec(ctx, "set lock_timeout = '"+timeout+"'")
	return unavailable("set lock_timeout", err)
}

// locked returns an error that names who holds the lock. If it is the backend of this Store's last
// session, which may still wait for its disk, there is no other process to stop.
func (w *Session) locked(ctx context.Context, patience time.Duration) error {
	var pid uint32
	var who string
	err := w.conn.QueryRow(ctx, `select l.pid, a.application_name from pg_locks l join pg_stat_activity a using (pid)
		where l.locktype = 'advisory' and l.granted and l.classid::bigint << 32 | l.objid::bigint = $1
			and l.database = (select oid from pg_database where datname = current_database())`, int64(lockKey)).Scan(&pid, &who)
	if err != nil { // nobody, by now
		return unavailable("find who holds the region's lock", err)
	}
	if pid == w.store.backend.Load() {
		return fmt.Errorf("%w: database process %d of the last session holds the lock until it has ended", region.ErrUnavailable, pid)
	}
	return fmt.Errorf("%w: %s (database process %d) holds the lock for more than %s; stop it first",
		region.ErrFenced, who, pid, patience)
}

// Share lets readers use the cache, and see in the database what this session commits.
func (w *Session) Share() {
	if w.nth == 0 {
		w.nth = w.store.durable.Load().nth + 1
	}
	w.store.cache.Share()
	w.advance(w.head)
}

// advance moves the head to that of a durable commit.
func (w *Session) advance(to Head) {
	w.head = to
	if w.nth > 0 {
		w.store.setDurable(durable{session: w.writer, nth: w.nth, begun: w.begun, cycle: to.Cycle})
	}
}

// Close ends the session and with it the lock.
func (w *Session) Close() {
	if w.nth > 0 {
		w.store.cache.Clear() // another process may write from now on
		w.store.setDurable(durable{session: w.writer, nth: w.nth, begun: w.begun, cycle: w.head.Cycle, closed: true})
		w.nth = 0
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = w.conn.Close(ctx)
}

// Head is the end of the own log as of the last commit of this session.
func (w *Session) Head() Head { return w.head }

// Positions are those of the other logs. The map is the session's own: read only.
func (w *Session) Positions() map[crdt.Origin]region.Progress { return w.positions }

// LastWriter is the session that had written last when this one began.
func (w *Session) LastWriter() uuid.UUID { return w.last }

// ID names this session among those that LastWriter may be.
func (w *Session) ID() uuid.UUID { return w.writer }

// Wrote reports whether the entry that an earlier session was committing on top of head is in the
// database. Call it after Confirm and before any other commit. It returns ErrUnknownOutcome if the entry
// is missing and this may be another database, or an older copy, than the one that it was sent to.
func (w *Session) Wrote(e *region.Entry, head Head) (bool, error) {
	switch {
	case w.head.Origin == e.Origin && w.head.Seq == e.Seq && w.head.Checksum == e.Checksum:
		return true, nil
	case w.moved == "" && w.head.Origin == head.Origin && w.head.Head == head.Head && w.head.Cycle > head.Cycle:
		return false, nil
	}
	return false, ErrUnknownOutcome
}

// Ping shows that the database answers and that the lock is still held.
func (w *Session) Ping(ctx context.Context) error {
	return unavailable("ping", w.conn.Ping(ctx))
}

// loadHead reads the head, or writes the first one of a new database. That one may replace a lost
// database, hence the doubt.
func (w *Session) loadHead(ctx context.Context) error {
	h, sum := &w.head, []byte(nil)
	_, err := w.conn.Exec(ctx, `insert into log_head (region, epoch, seq, ordinal, checksum, clock, cycle, writer, doubt)
		values ($1, 1, 0, 0, $2, 0, 0, $3, $4) on conflict do nothing`, w.store.cfg.Region, make([]byte, len(h.Checksum)), w.writer, region.Empty)
	if err == nil {
		err = w.conn.QueryRow(ctx, "select region, epoch, seq, ordinal, checksum, clock, cycle, writer, doubt from log_head").
			Scan(&h.Origin.Region, &h.Origin.Epoch, &h.Seq, &h.Ordinal, &sum, &h.Floor, &h.Cycle, &w.last, &w.doubt)
	}
	if err != nil {
		return unavailable("read the log's head", err)
	}
	h.Checksum, w.begun = region.Checksum(sum), h.Cycle
	return w.store.checkOwner(h.Origin.Region) // two regions may have found the database empty
}

func (w *Session) loadPositions(ctx context.Context) error {
	rows, _ := w.conn.Query(ctx, "select "+progressColumns+" from positions")
	var err error
	w.positions, err = scanProgress(rows)
	return unavailable("read positions", err)
}
