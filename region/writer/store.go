package writer

import (
	"context"
	"iter"
	"time"
	"uuid"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// Store is the region's database. Package store documents its methods, and those of the types that they return.
type Store interface {
	Acquire(ctx context.Context, timeout time.Duration) (Session, error)
	// Snapshot calls the function use with a consistent snapshot of the region's database.
	Snapshot(ctx context.Context, use func(Snapshot) error) error

	IsCold() bool
	Prefetch(ctx context.Context, isBulk bool, accesses func() []state.Access)
	PreloadTexts(ctx context.Context, keys ...string) (size int, err error)
	Erasures(ctx context.Context, stage region.ErasureStage, after store.Erasure, limit int) ([]store.Erasure, error)
}

// Snapshot is the region's state at one moment, as read by a store.Snapshot.
type Snapshot struct {
	Header           region.SnapshotHeader
	Rows             iter.Seq2[state.Row, error]
	UnappliedEntries iter.Seq2[region.EncodedEntry, error]
}

// Session is the writer's exclusive connection to the database. See store.Session for its methods.
type Session interface {
	ID() uuid.UUID
	PreviousSessionID() uuid.UUID
	DatabaseMismatchReason() string
	DatabaseMoved() bool
	IsReadOnly() bool
	AdoptDatabase(ctx context.Context) error
	StreamID() string
	SetStreamID(ctx context.Context, id string) error
	HadStockAtOpen() bool
	RollbackSuspicion() region.RollbackSuspicion
	Membership() region.World
	PinnedPrefixes() region.Pins
	PinPrefixesToRegion(ctx context.Context, prefixes []string) (shared map[string]string, err error)
	UnpinUnusedPrefixes(ctx context.Context, prefixes []string) error
	ReadAllRegionPins(ctx context.Context) (region.Pins, error)
	SaveAllRegionPins(ctx context.Context, pins region.Pins) error
	Head() store.LogHead
	Positions() map[crdt.Origin]region.LogProgress
	WasCommitted(e *region.Entry, head store.LogHead) (bool, error)

	LoadReadSet(ctx context.Context, rows *state.Rows) error
	ReadReceivedEntries(ctx context.Context, log crdt.Origin, from uint64, maxBytes int) ([]region.EncodedEntry, error)
	ReadLogEntry(ctx context.Context, log crdt.Origin, seq uint64) (*region.Entry, bool, error)

	ConfirmDurable(ctx context.Context) error
	Commit(ctx context.Context, c *store.Commit) error
	BeginInstall(ctx context.Context) (SnapshotInstallTx, error)
	BeginEpoch(ctx context.Context, epoch uint32, suspicion region.RollbackSuspicion) error
	SetRollbackSuspicion(ctx context.Context, d region.RollbackSuspicion) error
	EscrowAccount() region.EscrowAccount
	SetEscrowVerified(ctx context.Context, verified bool) error
	SyncedWithPeers() bool
	SetSyncedWithPeers(ctx context.Context, synced bool) error
	UnsyncedLogsStableUpTo() crdt.Vector
	SetUnsyncedLogsStableUpTo(ctx context.Context, stable crdt.Vector) error
	SetMembership(ctx context.Context, world region.World) error
	EnablePacking(ctx context.Context) error
	Ping(ctx context.Context) error
	EnableReads()
	Close()
}

// SnapshotInstallTx is the transaction that installs a snapshot. See store.SnapshotInstallTx for its methods.
type SnapshotInstallTx interface {
	WriteRows(ctx context.Context, rows *state.Rows, account *state.LedgerDelta) error
	StoreEntries(ctx context.Context, entries []*region.Entry) error
	Commit(ctx context.Context, logs map[crdt.Origin]region.LogProgress, floor crdt.Stamp) error
	Rollback(ctx context.Context)
}

// Postgres adapts a store.Store to the Store interface.
type Postgres struct{ *store.Store }

// Acquire implements Store.
func (p Postgres) Acquire(ctx context.Context, timeout time.Duration) (Session, error) {
	s, err := p.Store.AcquireWriterSession(ctx, timeout)
	if err != nil {
		return nil, err
	}
	return postgresSession{s}, nil
}

// Snapshot implements Store.
func (p Postgres) Snapshot(ctx context.Context, use func(Snapshot) error) error {
	return p.Store.Snapshot(ctx, func(s *store.Snapshot) error { return use(Snapshot{s.Header, s.Rows(), s.UnappliedEntries()}) })
}

type postgresSession struct{ *store.Session }

func (s postgresSession) BeginInstall(ctx context.Context) (SnapshotInstallTx, error) {
	j, err := s.Session.BeginSnapshotInstall(ctx)
	if err != nil {
		return nil, err
	}
	return j, nil
}
