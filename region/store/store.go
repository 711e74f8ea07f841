package store

import (
	"cmp"
	"context"
	"embed"
	"fmt"
	"io/fs"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/tern/v2/migrate"

	"github.com/pangea-db/pangea/region/rowcache"
)

//go:embed schema/*.sql
var schema embed.FS

// Config says where the database is.
type Config struct {
	// DSN of the database, a URL or keywords, as libpq understands it.
	DSN string

	// PasswordFile holds nothing but the password. Defaults to what the DSN, or PGPASSFILE, says. Each connection
	// reads these files again.
	PasswordFile string

	// Region is the database's owner. A new database gets it.
	Region string

	// PartitionEntries is the number of entries in one partition of a log. Defaults to 65,536.
	PartitionEntries uint64

	// PartitionBytes is the size from which a partition gets no more entries. Defaults to 512 MiB.
	PartitionBytes int64
}

// readConnections is how many connections serve reads.
const readConnections = 8

// Store is one region's database, as its readers see it.
type Store struct {
	cfg  Config
	conn *pgx.ConnConfig // as it was at the start
	pool *pgxpool.Pool

	cache     rowcache.Cache
	classes   classes
	spellings spellings
	loads     chan struct{} // one for each call of LoadTexts that may read
	pages     chan struct{} // one for each page that is being read
	durable   atomic.Pointer[durable]
	encoding  atomic.Pointer[string]
	backend   atomic.Uint32 // the database's process for the last session

	deletions atomic.Bool  // the database may have applied a deletion
	changes   atomic.Int64 // of partitions and entries, but for commits and what DropBelow drops from a log's front
	begins    atomic.Pointer[beginnings]
	hidden    atomic.Bool // the server does not tell the position of its write-ahead log
}

// Open connects the readers. It does not wait for the database: one that is not
// there yet answers each read with region.ErrUnavailable.
func Open(ctx context.Context, cfg Config) (*Store, error) {
	cfg.PartitionEntries = cmp.Or(cfg.PartitionEntries, 1<<16)
	cfg.PartitionBytes = cmp.Or(cfg.PartitionBytes, 512<<20)
	pool, err := cfg.parse()
	if err != nil {
		return nil, err
	}
	pool.MaxConns, pool.MinConns = readConnections, 1
	pool.HealthCheckPeriod = 5 * time.Second
	pool.BeforeConnect = cfg.renew
	pool.AfterConnect = func(ctx context.Context, conn *pgx.Conn) error { useColumns(conn.TypeMap()); return insist(ctx, conn) }
	s := &Store{cfg: cfg, conn: pool.ConnConfig, loads: make(chan struct{}, queriesPerClass), pages: make(chan struct{}, pageConnections)}
	if s.pool, err = pgxpool.NewWithConfig(ctx, pool); err != nil {
		return nil, fmt.Errorf("open the readers' pool: %w", err)
	}
	s.classes = newClasses(s)
	s.durable.Store(&durable{closed: true, next: make(chan struct{})})
	s.begins.Store(&beginnings{})
	return s, nil
}

// Close ends the readers' connections, but no Session.
func (s *Store) Close() { s.pool.Close() }

// refuseOlderBuilds raises the version of the schema. A build that does not know that version refuses the database.
const refuseOlderBuilds = "update schema_version set version = $1 where version < $1"

// migrateSchema brings the database to this build's schema. The caller holds the
// region's lock, so that one process does it at a time.
func (s *Store) migrateSchema(ctx context.Context, conn *pgx.Conn) error {
	m, err := migrate.NewMigrator(ctx, conn, "schema_version")
	if err != nil {
		return fmt.Errorf("read the schema's version: %w", err)
	}
	if err := s.ensureReplicaIdentities(ctx, conn); err != nil { // each migration updates schema_version
		return err
	}
	files, err := fs.Sub(schema, "schema")
	if err != nil {
		return err
	}
	if err := m.LoadMigrations(files); err != nil {
		return fmt.Errorf("load migrations: %w", err)
	}
	if len(m.Migrations) >= agreedSchema {
		return fmt.Errorf("migration %d would not run: databases reach that version without it, so use layout.create", agreedSchema)
	}
	version, err := m.GetCurrentVersion(ctx)
	if err != nil {
		return fmt.Errorf("read the schema's version: %w", err)
	}
	if known := s.classes.schema(); version > known {
		return fmt.Errorf("the database's schema is version %d of a newer build; this build knows %d: start that build again, "+
			"or give this one an empty database, and it joins a peer's snapshot", version, known)
	}
	if version >= agreedSchema { // reached by refuseOlderBuilds, not by migration
		return nil
	}
	if err := m.MigrateTo(ctx, agreedSchema-1); err != nil {
		return fmt.Errorf("migrate: %w", err)
	}
	return nil
}
