package store

import (
	"cmp"
	"context"
	"hash/maphash"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/rowcache"
)

// Config configures a Store.
type Config struct {
	// DSN is the libpq connection string, as a URL or as keywords.
	DSN string

	// PasswordFile names a file that contains only the password. If it is empty, the DSN or PGPASSFILE supplies the
	// password. The files are read again for each connection.
	PasswordFile string

	// Region names the region that owns the database. It is recorded in a new database, and checked in an existing one.
	Region string

	// EntriesPerPartition is the number of entries in one partition of a log. Defaults to 65,536.
	EntriesPerPartition uint64

	// MaxPartitionBytes is the size from which a partition gets no more entries. Defaults to 512 MiB.
	MaxPartitionBytes int64

	// MinRowsToCacheSetSize is the number of stored tags below which a set is counted for each read. Defaults to 256.
	MinRowsToCacheSetSize int

	// MaxConnections limits all connections to the database, including the writer's. Defaults to DefaultConnections.
	MaxConnections int

	// CacheBytes is the size of the row cache. Defaults to rowcache.DefaultBytes.
	CacheBytes int

	// SessionIdleTimeout is how long a Session may be idle before the server ends it, which releases the region's lock.
	// Zero means no limit.
	SessionIdleTimeout time.Duration

	// Registerer and Logger may be nil.
	Registerer prometheus.Registerer
	Logger     *slog.Logger
}

// Store is the connection pool and row cache of one region's database. It is safe for concurrent use.
type Store struct {
	cfg Config
	connections
	lifetime    context.Context // ends with Close, and with it the prefetches and scans of keys
	endLifetime context.CancelFunc
	metrics     metrics

	cold                              coldDetector
	queryCost                         queryCost
	requests                          requestClock
	recentAccesses                    recentAccesses
	requestPrefetches, bulkPrefetches prefetchQueue

	cache               rowcache.Cache
	setSizes            rowcache.SetSizes
	classes             dataClassStores
	unnormalizedHandles unnormalizedNameIndex
	lastDurable         atomic.Pointer[lastDurableCommit]
	indexes             atomic.Pointer[index.Catalog]
	databaseEncoding    atomic.Pointer[string]
	writerPID           atomic.Uint32 // process ID of the Postgres backend of the latest session

	packing packingState

	savedVoteRevision atomic.Int64 // revision of the last vote that this process has saved; 0 after its deletion

	mayHaveDeletions atomic.Bool // whether the database may have applied a deletion or expiry
	// partitionGeneration is incremented to invalidate all cached information about the log partitions.
	partitionGeneration   atomic.Int64
	firstRetainedSeqCache atomic.Pointer[firstSeqCache]
	walPositionHidden     atomic.Bool // whether the server refuses to report its WAL position
}

// Open creates the readers' connection pool. It does not wait for the database; until the database is reachable, reads
// return region.ErrUnavailable.
func Open(ctx context.Context, cfg Config) (*Store, error) {
	cfg.EntriesPerPartition = cmp.Or(cfg.EntriesPerPartition, 1<<16)
	cfg.MaxPartitionBytes = cmp.Or(cfg.MaxPartitionBytes, 512<<20)
	cfg.MinRowsToCacheSetSize = cmp.Or(cfg.MinRowsToCacheSetSize, rowcache.MaxRowsPerKey)
	s := &Store{cfg: cfg}
	if err := s.connections.open(ctx, cfg); err != nil {
		return nil, err
	}
	s.lifetime, s.endLifetime = context.WithCancel(context.Background())
	s.cache.MaxBytes, s.cold.start, s.requests.start, s.recentAccesses.seed = cfg.CacheBytes, time.Now(), time.Now(), maphash.MakeSeed()
	s.requestPrefetches.store, s.bulkPrefetches.store = s, s
	s.registerMetrics(cfg.Registerer)
	s.classes = newDataClassStores(s)
	s.lastDurable.Store(&lastDurableCommit{sessionClosed: true, superseded: make(chan struct{})})
	s.firstRetainedSeqCache.Store(&firstSeqCache{})
	s.indexes.Store(&index.Catalog{})
	return s, nil
}

// Close closes all connections, also that of a Session.
func (s *Store) Close() {
	s.endLifetime()
	s.owner.Close()
}

// IsInitialized reports whether a region has already created its tables in the database. It changes nothing.
func IsInitialized(ctx context.Context, cfg Config) (initialized bool, err error) {
	var c connections
	if err := c.open(ctx, cfg); err != nil {
		return false, err
	}
	defer c.owner.Close()
	err = c.pool.QueryRow(ctx, "select to_regclass('log_head') is not null").Scan(&initialized)
	return initialized, wrapUnavailable("look for the region's tables", err)
}
