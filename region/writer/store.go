package writer

import (
	"context"
	"iter"
	"time"

	"github.com/google/uuid"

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

	LoadTexts(ctx context.Context, keys ...string) (size int, err error)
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
	LastWriter() uuid.UUID
	IdentityMismatch() string
	Suspicion() region.RollbackSuspicion
	World() region.World
	Pins() region.Pins
	Pin(ctx context.Context, prefixes []string) (shared map[string]string, err error)
	Unpin(ctx context.Context, prefixes []string) error
	KnownPins(ctx context.Context) (region.Pins, error)
	SetKnownPins(ctx context.Context, pins region.Pins) error
	Head() store.Head
	Positions() map[crdt.Origin]region.LogProgress
	WasCommitted(e *region.Entry, head store.Head) (bool, error)

	Fill(ctx context.Context, rows *state.Rows) error
	ReadInbox(ctx context.Context, log crdt.Origin, from uint64, maxBytes int) ([]region.EncodedEntry, error)
	Entry(ctx context.Context, log crdt.Origin, seq uint64) (*region.Entry, bool, error)

	ConfirmDurable(ctx context.Context) error
	Commit(ctx context.Context, c *store.Commit) error
	BeginInstall(ctx context.Context) (SnapshotInstallTx, error)
	BeginEpoch(ctx context.Context, epoch uint32, suspicion region.RollbackSuspicion) error
	SetSuspicion(ctx context.Context, d region.RollbackSuspicion) error
	EscrowAccount() region.EscrowAccount
	SetEscrowVerified(ctx context.Context, verified bool) error
	Synced() bool
	SetSynced(ctx context.Context, synced bool) error
	StableUnsynced() crdt.Vector
	SetStableUnsynced(ctx context.Context, stable crdt.Vector) error
	SetWorld(ctx context.Context, world region.World) error
	Ping(ctx context.Context) error
	EnableReads()
	Close()
}

// SnapshotInstallTx is the transaction that installs a snapshot. See store.Install for its methods.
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
	s, err := p.Store.Acquire(ctx, timeout)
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
	j, err := s.Session.BeginInstall(ctx)
	if err != nil {
		return nil, err
	}
	return j, nil
}
