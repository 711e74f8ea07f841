package simulation

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/google/uuid"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/writer"
)

// session implements writer.Session.
type session struct {
	disk                  *simStore
	id                    uuid.UUID
	restarts, disconnects int // the database's restart and disconnect counts when the session connected; a change breaks the session
	shareNumber           int // the session's ordinal among those whose commits readers can see; 0 until reads are enabled

	head               store.LogHead
	initialCommitCount int64 // the commit count when the session began
	positions          map[crdt.Origin]region.LogProgress
	lastWriter         uuid.UUID
	moved              string
	suspicion          region.RollbackSuspicion
	escrowAccount      region.EscrowAccount
	synced             bool
	stableUnsynced     crdt.Vector
	world              region.World
	pins               region.Pins

	// database.mu guards the fields below.
	pendingWrites int     // the number of transactions that the server has not finished
	latest        *tables // the tables after the session's last commit
	closed        bool
}

// Acquire implements writer.Store.
func (d *simStore) Acquire(ctx context.Context, timeout time.Duration) (writer.Session, error) {
	time.Sleep(commitTime)
	s := &session{disk: d, id: uuid.New()}
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	down := false
	var holder *session
	err := d.wait(limited, func() bool {
		s.restarts, s.disconnects, down = d.restarts, d.disconnects, d.down || d.dead
		if holder = d.lockHolder; holder != nil && (holder.restarts != d.restarts || holder.broken() && holder.pendingWrites == 0) {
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
		return nil, errDown
	case holder != nil && holder.disk == d:
		return nil, fmt.Errorf("%w: the last session holds the lock", region.ErrUnavailable)
	case holder != nil:
		return nil, region.ErrFenced
	}
	s.load()
	return s, nil
}

// loadOrCreateTables initializes a new session from the database: the head of the region's own log, its progress in
// other logs, and its recovery state. If the database is empty, it first creates the tables.
func (s *session) load() {
	d := s.disk.database
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.tables == nil {
		d.tables = newTables(d.name, s.id, d.identity)
	}
	t := d.tables
	s.latest, s.pins = t, t.pins
	s.head, s.initialCommitCount, s.positions, s.lastWriter, s.suspicion, s.world = t.head, t.head.CommitCount, maps.Clone(t.positions), t.writer, t.suspicion, t.world
	s.escrowAccount, s.synced = cmp.Or(t.escrowAccount, region.EscrowAccount{Name: t.head.Origin}), t.synced
	s.stableUnsynced = t.stableUnsynced
	if t.identity != d.identity {
		s.moved = fmt.Sprintf("the log was begun in database %d and this is %d", t.identity, d.identity)
	}
}

// broken reports whether the connection has ended. The caller has locked the database.
func (s *session) broken() bool {
	return s.closed || s.disk.dead || s.disk.restarts != s.restarts || s.disk.disconnects != s.disconnects
}

var errLost = fmt.Errorf("%w: the connection to the database broke", store.ErrUnknownOutcome)

// EscrowAccount implements writer.Session.
func (s *session) EscrowAccount() region.EscrowAccount { return s.escrowAccount }

// UnsyncedLogsStableUpTo implements writer.Session.
func (s *session) UnsyncedLogsStableUpTo() crdt.Vector { return s.stableUnsynced }

// SyncedWithPeers implements writer.Session.
func (s *session) SyncedWithPeers() bool { return s.synced }

// Ping implements writer.Session.
func (s *session) Ping(context.Context) error { _, err := s.read(); return err }

func (s *session) read() (*tables, error) {
	t, err := s.disk.read()
	s.disk.mu.Lock()
	defer s.disk.mu.Unlock()
	if s.broken() {
		return nil, errDown
	}
	return t, err
}

// LoadReadSet implements writer.Session. It simulates the row cache: once reads are enabled, only handles and idempotency keys
// cost a database query.
func (s *session) LoadReadSet(_ context.Context, rows *state.Rows) (err error) {
	s.disk.mu.Lock()
	t := s.latest
	s.disk.mu.Unlock()
	if s.shareNumber == 0 || len(rows.Handle)+len(rows.Idempotency) > 0 {
		t, err = s.read()
	}
	if err == nil {
		t.fill(rows)
	}
	return err
}

// ReadReceivedEntries implements writer.Session.
func (s *session) ReadReceivedEntries(_ context.Context, log crdt.Origin, from uint64, maxBytes int) ([]region.EncodedEntry, error) {
	t, err := s.read()
	if err != nil {
		return nil, err
	}
	return page(t.entriesFrom(log, from), maxBytes), nil
}

// ReadLogEntry implements writer.Session.
func (s *session) ReadLogEntry(_ context.Context, log crdt.Origin, seq uint64) (*region.Entry, bool, error) {
	t, err := s.read()
	if err != nil {
		return nil, false, err
	}
	if found := t.entriesFrom(log, seq); len(found) > 0 && found[0].Seq == seq {
		return found[0], true, nil
	}
	return nil, false, nil
}

// WasCommitted implements writer.Session.
func (s *session) WasCommitted(e *region.Entry, head store.LogHead) (bool, error) {
	switch {
	case s.head.Origin == e.Origin && s.head.Seq == e.Seq && s.head.Checksum == e.Checksum:
		return true, nil
	case s.moved == "" && s.head.Origin == head.Origin && s.head.LogHead == head.LogHead && s.head.CommitCount > head.CommitCount:
		return false, nil
	}
	return false, store.ErrUnknownOutcome
}

// EnableReads implements writer.Session.
func (s *session) EnableReads() {
	if s.shareNumber == 0 {
		s.disk.sessions++
		s.shareNumber = s.disk.sessions
	}
	s.advance(s.head)
}

// advanceLogHead records the new end of the region's log after a durable commit, and makes the commit visible to
// readers.
func (s *session) advance(to store.LogHead) {
	s.disk.change(func() {
		if s.head = to; s.shareNumber > 0 {
			s.disk.visible = visibleCommit{s, s.latest, to.CommitCount}
		}
	})
}

// Close implements writer.Session.
func (s *session) Close() { s.disk.change(func() { s.closed = true }) }

// The accessors below implement writer.Session.

func (s *session) ID() uuid.UUID                                 { return s.id }
func (s *session) PreviousSessionID() uuid.UUID                  { return s.lastWriter }
func (s *session) DatabaseMismatchReason() string                { return s.moved }
func (s *session) RollbackSuspicion() region.RollbackSuspicion   { return s.suspicion }
func (s *session) Membership() region.World                      { return s.world }
func (s *session) Head() store.LogHead                           { return s.head }
func (s *session) Positions() map[crdt.Origin]region.LogProgress { return s.positions }
