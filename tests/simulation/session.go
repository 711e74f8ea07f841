package simulation

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"time"
	"uuid"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/writer"
)

// writerSession implements writer.Session.
type writerSession struct {
	store                                   *simStore
	id                                      uuid.UUID
	restartsAtConnect, disconnectsAtConnect int // the database's restart and disconnect counts when the session connected; a change breaks the session
	readableSessionNumber                   int // counts the sessions that have enabled reads, up to this one; 0 before EnableReads

	logHead            store.LogHead
	initialCommitCount int64 // the commit count when the session began
	logPositions       map[crdt.Origin]region.LogProgress
	lastWriter         uuid.UUID
	identityMismatch   string
	moved, hadStock    bool
	streamID           string
	rollbackSuspicion  region.RollbackSuspicion
	escrowAccount      region.EscrowAccount
	syncedWithPeer     bool
	stableUnsyncedLogs crdt.Vector
	world              region.World
	pinnedPrefixes     region.Pins

	// database.mu guards the fields below.
	pendingWrites       int     // the number of transactions that the server has not finished
	lastCommittedTables *tables // the tables after the session's last commit
	closed              bool
}

// Acquire implements writer.Store.
func (d *simStore) Acquire(ctx context.Context, timeout time.Duration) (writer.Session, error) {
	time.Sleep(commitLatency)
	s := &writerSession{store: d, id: uuid.New()}
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	down := false
	var holder *writerSession
	err := d.waitUntil(limited, func() bool {
		s.restartsAtConnect, s.disconnectsAtConnect, down = d.restartCount, d.disconnectCount, d.down || d.processKilled
		if holder = d.lockHolder; holder != nil && (holder.restartsAtConnect != d.restartCount || holder.isDisconnected() && holder.pendingWrites == 0) {
			holder = nil
		}
		if holder == nil && !down {
			d.lockHolder = s
		}
		return holder == nil || down
	})
	switch {
	case err != nil && ctx.Err() != nil:
		return nil, ctx.Err()
	case down:
		return nil, errDatabaseDown
	case holder != nil && holder.store == d:
		return nil, fmt.Errorf("%w: the last session holds the lock", region.ErrUnavailable)
	case holder != nil:
		return nil, region.ErrFenced
	}
	s.loadOrCreateTables()
	return s, nil
}

// loadOrCreateTables initializes a new session from the database: the head of the region's own log, its progress in
// other logs, and its recovery state. If the database is empty, it first creates the tables.
func (s *writerSession) loadOrCreateTables() {
	d := s.store.database
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.tables == nil {
		d.tables = newTables(d.name, s.id, d.instanceID)
	}
	t := d.tables
	s.lastCommittedTables, s.pinnedPrefixes = t, t.pinnedPrefixes
	s.logHead, s.initialCommitCount, s.logPositions, s.lastWriter, s.rollbackSuspicion, s.world = t.logHead, t.logHead.CommitCount, maps.Clone(t.logPositions), t.lastWriterID, t.rollbackSuspicion, t.world
	s.escrowAccount, s.syncedWithPeer = cmp.Or(t.escrowAccount, region.EscrowAccount{Name: t.logHead.Origin}), t.syncedWithPeer
	s.stableUnsyncedLogs, s.store.publishedIndexes = t.stableUnsyncedLogs, t.indexes
	if t.databaseInstanceID != d.instanceID {
		s.identityMismatch = fmt.Sprintf("the log was begun in database %d and this is %d", t.databaseInstanceID, d.instanceID)
		s.moved = t.databaseInstanceID != rolledBackInstanceID && t.voteVersion >= s.store.savedVoteVersion
	}
	s.streamID = t.streamID
	for row := range t.rows {
		s.hadStock = s.hadStock || row.Class == region.Stock
	}
}

// isDisconnected reports whether the connection has ended. The caller has locked the database.
func (s *writerSession) isDisconnected() bool {
	return s.closed || s.store.processKilled || s.store.restartCount != s.restartsAtConnect || s.store.disconnectCount != s.disconnectsAtConnect
}

var errConnectionLost = fmt.Errorf("%w: the connection to the database broke", store.ErrUnknownOutcome)

// EscrowAccount implements writer.Session.
func (s *writerSession) EscrowAccount() region.EscrowAccount { return s.escrowAccount }

// UnsyncedLogsStableUpTo implements writer.Session.
func (s *writerSession) UnsyncedLogsStableUpTo() crdt.Vector { return s.stableUnsyncedLogs }

// SyncedWithPeers implements writer.Session.
func (s *writerSession) SyncedWithPeers() bool { return s.syncedWithPeer }

// Ping implements writer.Session.
func (s *writerSession) Ping(context.Context) error { _, err := s.readTables(); return err }

func (s *writerSession) readTables() (*tables, error) {
	t, err := s.store.readTables()
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	if s.isDisconnected() {
		return nil, errDatabaseDown
	}
	return t, err
}

// LoadReadSet implements writer.Session. It simulates the row cache and the window of idempotency keys: once reads are
// enabled, only handles cost a database query.
func (s *writerSession) LoadReadSet(_ context.Context, rows *state.Rows) (err error) {
	s.store.mu.Lock()
	t := s.lastCommittedTables
	s.store.mu.Unlock()
	if s.readableSessionNumber == 0 || len(rows.Handle) > 0 {
		t, err = s.readTables()
	}
	if err == nil {
		t.loadReadSet(rows)
	}
	return err
}

// ReadReceivedEntries implements writer.Session.
func (s *writerSession) ReadReceivedEntries(_ context.Context, log crdt.Origin, from uint64, maxBytes int) ([]region.EncodedEntry, error) {
	t, err := s.readTables()
	if err != nil {
		return nil, err
	}
	return firstPageOfEntries(t.entriesFrom(log, from), maxBytes), nil
}

// ReadLogEntry implements writer.Session.
func (s *writerSession) ReadLogEntry(_ context.Context, log crdt.Origin, seq uint64) (*region.Entry, bool, error) {
	t, err := s.readTables()
	if err != nil {
		return nil, false, err
	}
	if found := t.entriesFrom(log, seq); len(found) > 0 && found[0].Seq == seq {
		return found[0], true, nil
	}
	return nil, false, nil
}

// WasCommitted implements writer.Session.
func (s *writerSession) WasCommitted(e *region.Entry, head store.LogHead) (bool, error) {
	switch {
	case s.logHead.Origin == e.Origin && s.logHead.Seq == e.Seq && s.logHead.Checksum == e.Checksum:
		return true, nil
	case s.identityMismatch == "" && s.logHead.Origin == head.Origin && s.logHead.LogHead == head.LogHead && s.logHead.CommitCount > head.CommitCount:
		return false, nil
	}
	return false, store.ErrUnknownOutcome
}

// EnableReads implements writer.Session.
func (s *writerSession) EnableReads() {
	if s.readableSessionNumber == 0 {
		s.store.numSessionsWithReadsEnabled++
		s.readableSessionNumber = s.store.numSessionsWithReadsEnabled
	}
	s.advanceLogHead(s.logHead)
}

// advanceLogHead records the new end of the region's log after a durable commit, and makes the commit visible to
// readers.
func (s *writerSession) advanceLogHead(to store.LogHead) {
	s.store.updateAndNotify(func() {
		s.store.publishedIndexes = s.lastCommittedTables.indexes
		if s.logHead = to; s.readableSessionNumber > 0 {
			s.store.lastVisibleCommit = visibleCommit{s, s.lastCommittedTables, to.CommitCount}
		}
	})
}

// Close implements writer.Session.
func (s *writerSession) Close() { s.store.updateAndNotify(func() { s.closed = true }) }

// The accessors below implement writer.Session.

func (s *writerSession) ID() uuid.UUID                                 { return s.id }
func (s *writerSession) PreviousSessionID() uuid.UUID                  { return s.lastWriter }
func (s *writerSession) DatabaseMismatchReason() string                { return s.identityMismatch }
func (s *writerSession) RollbackSuspicion() region.RollbackSuspicion   { return s.rollbackSuspicion }
func (s *writerSession) DatabaseMoved() bool                           { return s.moved }
func (s *writerSession) StreamID() string                              { return s.streamID }
func (s *writerSession) HadStockAtOpen() bool                          { return s.hadStock }
func (s *writerSession) Membership() region.World                      { return s.world }
func (s *writerSession) Head() store.LogHead                           { return s.logHead }
func (s *writerSession) Positions() map[crdt.Origin]region.LogProgress { return s.logPositions }
func (s *writerSession) IsReadOnly() bool                              { return false }
