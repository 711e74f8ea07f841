package store

import (
	"context"
	"errors"
	"fmt"
	"time"
	"uuid"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/bulk"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/dbconn"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/state"
)

// lockTimeout is the Postgres lock_timeout of the writer's connection.
const lockTimeout = "2s"

// LogHead is the position of the last entry of the region's own log, with the writer's persistent counters.
type LogHead struct {
	Origin crdt.Origin
	region.LogHead
	MaxPurgedStamp crdt.Stamp // upper bound of the timestamps of all garbage-collected tombstones
	CommitCount    int64      // number of writer transactions so far; serves as the fencing token

	MaxAppliedFormat format.Version // newest log format applied so far; 0 for formats before format.Deletion
}

// Session is the writer's connection, which holds the region's lock. It is not safe for
// concurrent use.
type Session struct {
	store                *Store
	conn                 *pgx.Conn
	id                   uuid.UUID  // session ID, stored in log_head.writer by each commit
	batch                bulk.Batch // reused by each commit
	prefs                prefsTx
	keyWindow            keyWindow
	nextPackingAttemptAt time.Time
	headLocation         headLocation
	isReadOnly           bool
	standbyWaitCancelled bool // whether a commit may have missed the synchronous standby

	head                   LogHead
	schemaVersion          int32 // lower bound of storage_layout.feature_version
	commitCountAtOpen      int64 // commit count when the session opened
	sessionNumber          int64 // serial number of this session within the process; 0 until EnableReads assigns it
	positions              map[crdt.Origin]region.LogProgress
	previousSessionID      uuid.UUID // ID of the session that committed last before this one opened
	databaseIdentitySQL    string    // SQL expression that identifies the database, using only functions that this server permits
	databaseMismatchReason string    // why the database appears to have been replaced, or ""
	databaseMoved          bool      // whether a changed identity is the only such reason
	streamID               string
	hadStockAtOpen         bool
	allHandlesNormalized   bool
	rollbackSuspicion      region.RollbackSuspicion
	escrowAccount          region.EscrowAccount
	syncedWithPeers        bool
	unsyncedLogsStableUpTo crdt.Vector
	membership             region.World
	pinnedPrefixes         region.Pins
	indexes                index.Catalog
	indexStatements        map[int64]indexStatements // by the ID of the index

	lastPartitionEndSeqs     map[string]uint64     // sequence number at which each log's last partition ends, by the log's table name
	partitionBytesLeft       map[crdt.Origin]int64 // bytes until each log's current partition is split
	partitionCacheGeneration int64                 // generation of the cached partition bounds; they are stale once Store.partitionGeneration differs
}

// AcquireWriterSession takes the region's lock, migrates the schema, and reads the log positions. That state may not be
// durable until ConfirmDurable returns.
//
// It waits up to timeout for the lock, which a dead process holds until its last transaction ends. It then returns
// region.ErrFenced if another process holds the lock, or region.ErrUnavailable if this Store's previous session does.
func (s *Store) AcquireWriterSession(ctx context.Context, timeout time.Duration) (*Session, error) {
	w, begun := &Session{store: s, id: uuid.New()}, time.Now()
	conn, err := s.owner.ConnectWriter(ctx, w.onNotice)
	if errors.Is(err, ErrUnusableDSN) {
		return nil, err
	} else if err != nil {
		return nil, wrapUnavailable("connect the writer", err)
	}
	w.conn, w.isReadOnly = conn.Conn, conn.IsReadOnly()
	if err := w.open(ctx, timeout, time.Since(begun)); err != nil {
		w.Close()
		if w.isReadOnly { // ErrFenced is not passed on, because the lock of a former primary is no reason to exit.
			err = fmt.Errorf("%w, and cannot be opened: %s", dbconn.ErrReadOnly, err.Error())
		}
		return nil, err
	}
	// Discard cached rows, because another process may have written. Discard pooled connections, because after a
	// failover they may still lead to the old server (I7).
	s.cache.Clear()
	s.owner.ReplacePooled(conn)
	s.partitionGeneration.Add(1)
	return w, nil
}

// ConfirmDurable waits until all earlier commits are durable, including any that have not reached the standby (I1). It
// commits an empty transaction, because commits become durable in order. It returns the same errors as Commit.
func (w *Session) ConfirmDurable(ctx context.Context) error {
	if w.isReadOnly {
		return w.waitForStandby(ctx)
	}
	return w.Commit(ctx, &Commit{Rows: state.NewRows(), LedgerDelta: &state.LedgerDelta{}})
}

func (w *Session) open(ctx context.Context, timeout, loginTime time.Duration) error {
	if err := w.setLockTimeout(ctx, fmt.Sprint(timeout.Milliseconds())); err != nil {
		return err
	}
	if err := w.checkDatabase(ctx); err != nil {
		return err
	}
	if idle := w.store.cfg.SessionIdleTimeout; idle > 0 {
		if err := w.setIdleTimeout(ctx, max(idle, 2*loginTime)); err != nil { // The writer may have to wait for a login of the pool.
			return err
		}
	}
	if err := w.acquireLock(ctx, timeout); err != nil {
		return err
	}
	if err := w.setLockTimeout(ctx, lockTimeout); err != nil {
		return err
	}
	for _, step := range []func(context.Context) error{
		w.checkSchemaVersion, w.unlessReadOnly(w.createSchema), w.unlessReadOnly(w.setOwners), w.unlessReadOnly(w.ensureReplicaIdentities), w.loadSchemaVersion,
		w.loadMembership, w.loadLogHead, w.unlessReadOnly(w.createReportViews), w.loadEscrowAccount, w.loadPeerSyncState, w.loadUnnormalizedHandles,
		w.unlessReadOnly(w.advanceConflictIDSequence), w.checkDatabaseIdentity, w.loadPositions, w.loadPinnedPrefixes, w.loadIndexes, w.checkPageCounters,
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// setLockTimeout sets lock_timeout for the session's following statements.
func (w *Session) setLockTimeout(ctx context.Context, timeout string) error {
	_, err := w.conn.Exec(ctx, "set lock_timeout = '"+timeout+"'")
	return wrapUnavailable("set lock_timeout", err)
}

// EnableReads lets readers use the cache and see this session's commits in the database.
func (w *Session) EnableReads() {
	if w.sessionNumber == 0 {
		w.sessionNumber = w.store.lastDurable.Load().sessionNumber + 1
	}
	w.store.setSizes.Clear() // A snapshot or another process may have changed any set.
	w.store.cache.EnableReaders(w.appliedVectorAfter(&Commit{}, w.head))
	w.publishDurableLogHead(w.head)
}

// publishDurableLogHead records the log head after a durable commit, and wakes the readers that wait for it.
func (w *Session) publishDurableLogHead(to LogHead) {
	w.head = to
	if w.sessionNumber > 0 {
		w.store.publishDurableCommit(lastDurableCommit{sessionID: w.id, sessionNumber: w.sessionNumber, commitCountAtOpen: w.commitCountAtOpen, commitCount: to.CommitCount})
	}
}

// Close closes the session's connection, which releases the region's advisory lock.
func (w *Session) Close() {
	if w.sessionNumber > 0 {
		w.store.cache.Clear() // Once the lock is released, another process may write and make the cache stale.
		w.store.publishDurableCommit(lastDurableCommit{sessionID: w.id, sessionNumber: w.sessionNumber, commitCountAtOpen: w.commitCountAtOpen, commitCount: w.head.CommitCount, sessionClosed: true})
		w.sessionNumber = 0
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = w.conn.Close(ctx)
}

// Head returns the head of the region's own log as of the session's last commit.
func (w *Session) Head() LogHead { return w.head }

// Positions returns how far each log is stored and applied, except for the log that this region currently writes. The
// caller must not modify the map.
func (w *Session) Positions() map[crdt.Origin]region.LogProgress { return w.positions }

// PreviousSessionID returns the ID of the session that committed last before this session opened.
func (w *Session) PreviousSessionID() uuid.UUID { return w.previousSessionID }

// ID returns the session's unique ID, which a later session may see as PreviousSessionID.
func (w *Session) ID() uuid.UUID { return w.id }

// WasCommitted resolves an in-doubt commit. It reports whether the log entry e, which an earlier session tried to
// append at the position head, is in the database. Call it after ConfirmDurable and before any other commit.
//
// It returns ErrUnknownOutcome if the entry is missing and the database may have been replaced or rolled back since.
func (w *Session) WasCommitted(e *region.Entry, head LogHead) (bool, error) {
	switch {
	case w.head.Origin == e.Origin && w.head.Seq == e.Seq && w.head.Checksum == e.Checksum:
		return true, nil
	case w.databaseMismatchReason == "" && w.head.Origin == head.Origin && w.head.LogHead == head.LogHead && w.head.CommitCount > head.CommitCount:
		return false, nil
	}
	return false, ErrUnknownOutcome
}

// loadLogHead reads the position of the region's own log, or initializes it in a new database. A new database may be
// replacing a lost one, so it is marked as possibly missing writes.
func (w *Session) loadLogHead(ctx context.Context) error {
	h, sum := &w.head, []byte(nil)
	err := w.execUnlessReadOnly(ctx, `insert into log_head (region, epoch, seq, ordinal, checksum, clock, cycle, writer, doubt)
		values ($1, 1, 0, 0, $2, 0, 0, $3, $4) on conflict do nothing`, w.store.cfg.Region, make([]byte, len(h.Checksum)), w.id, region.SuspectEmptyDatabase)
	if err == nil {
		err = w.conn.QueryRow(ctx, "select region, epoch, seq, ordinal, checksum, clock, cycle, writer, doubt from log_head").
			Scan(&h.Origin.Region, &h.Origin.Epoch, &h.Seq, &h.Ordinal, &sum, &h.MaxPurgedStamp, &h.CommitCount, &w.previousSessionID, &w.rollbackSuspicion)
	}
	if err != nil {
		return wrapUnavailable("read the log's head", err)
	}
	if w.isReadOnly {
		w.id = w.previousSessionID // Readers expect the ID of the last commit.
	}
	h.Checksum, w.commitCountAtOpen = region.Checksum(sum), h.CommitCount
	return w.store.checkOwningRegion(h.Origin.Region) // Check again under the lock: another region may have initialized the database first.
}

func (w *Session) loadPositions(ctx context.Context) (err error) {
	rows, _ := w.conn.Query(ctx, "select "+logProgressColumns+" from positions")
	w.positions, err = scanLogProgress(rows)
	return wrapUnavailable("read positions", err)
}
