package api

import (
	"cmp"
	"context"
	"io"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/escrow"
	"github.com/pangea-db/pangea/region/feed"
	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/service"
	"github.com/pangea-db/pangea/region/snapshot"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trace"
	"github.com/pangea-db/pangea/region/trust"
)

// AuditReader reads the data with which operators verify replication: hashes of the stored records (digests), counts of
// writes by outcome (the ledger), and writes that lost a conflict.
type AuditReader interface {
	Digest(ctx context.Context, q region.DigestQuery) (region.Digest, error)
	Ledger(ctx context.Context) ([]region.LedgerRow, error)
	// Conflicts returns up to limit matching conflicts whose number is less than before, newest first. If next is not 0,
	// the search has stopped early, and continues with next as before.
	Conflicts(ctx context.Context, filter region.ConflictFilter, before int64, limit int) (found []region.Conflict, next int64, err error)
}

// Config holds the API's region name, timeouts and limits.
type Config struct {
	Region   string
	Topology func() *topology.Topology // returns the current topology
	// Trust authenticates and authorizes callers. If it is nil, all requests are allowed.
	Trust *trust.Trust
	// RequestTimeout bounds a read or write, not counting the waits that the client asked for. Defaults to 10s.
	RequestTimeout time.Duration
	// HeaderTimeout bounds the time to receive the request line and headers, and the wait for a connection's first
	// request. Defaults to 5s.
	HeaderTimeout time.Duration
	// BodyTimeout ends an upload that averages less than 1 KiB/s for this long. Defaults to 30s.
	BodyTimeout time.Duration
	// WriteTimeout ends a response that the client reads at less than 1 KiB/s for this long. Defaults to 1m.
	WriteTimeout time.Duration
	// IdleTimeout bounds how long a connection is kept between requests. Defaults to 11m.
	IdleTimeout time.Duration
	// SnapshotChunkTimeout bounds how long the database may take for a chunk of a snapshot, which is
	// about 64 KiB. In a resumable snapshot it applies only to the first. Defaults to 30s.
	SnapshotChunkTimeout time.Duration
	// SnapshotKeepTime is how long a resumable snapshot is kept without a request. Defaults to snapshot.KeepTime.
	SnapshotKeepTime time.Duration
	// BatchShutdownGrace is how long batches may continue once a shutdown waits for them. It must be shorter than that
	// wait. Defaults to 8s.
	BatchShutdownGrace time.Duration
	// RefuseBatches, if set, is called when batches must end. It makes the writer refuse the rest of the chunks in progress.
	RefuseBatches func()
	// MaxConcurrentBatches limits how many batches may be committing at once. Defaults to 16.
	MaxConcurrentBatches int
	// OnStreamGap, if set, is called when a peer reports that log entry seq is missing from this region's replication stream.
	OnStreamGap func(seq uint64)
	// DrainFile, if set, keeps the value of contract.DrainHeader across restarts.
	DrainFile string
	// Registerer registers the API's metrics, and Gatherer supplies /metrics. Both are optional.
	Registerer prometheus.Registerer
	Gatherer   prometheus.Gatherer
	// Logger, if set, receives server-side errors and traced requests.
	Logger *slog.Logger
}

func (c Config) withDefaults() Config {
	c.RequestTimeout = cmp.Or(c.RequestTimeout, 10*time.Second)
	c.HeaderTimeout = cmp.Or(c.HeaderTimeout, 5*time.Second)
	c.BodyTimeout = cmp.Or(c.BodyTimeout, httpserver.BodyTimeout)
	c.WriteTimeout = cmp.Or(c.WriteTimeout, httpserver.WriteTimeout)
	c.IdleTimeout = cmp.Or(c.IdleTimeout, httpserver.IdleTimeout)
	c.SnapshotChunkTimeout = cmp.Or(c.SnapshotChunkTimeout, 30*time.Second)
	c.SnapshotKeepTime = cmp.Or(c.SnapshotKeepTime, snapshot.KeepTime)
	c.BatchShutdownGrace = cmp.Or(c.BatchShutdownGrace, 8*time.Second)
	c.MaxConcurrentBatches = cmp.Or(c.MaxConcurrentBatches, 16)
	if c.OnStreamGap == nil {
		c.OnStreamGap = func(uint64) {}
	}
	if c.Gatherer == nil {
		c.Gatherer = prometheus.NewRegistry()
	}
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	return c
}

// Backends are the components of a region that the API calls to serve requests.
type Backends struct {
	Writer    service.Writer
	Reader    service.Reader
	Indexes   service.IndexReader
	Positions service.ReplicationProgress
	Handles   *handles.Handles
	Escrow    *escrow.Manager
	Audit     AuditReader
	Feed      *feed.Feed
	// ReadLog reads about maxBytes of any stored log, starting at sequence number from. It returns region.ErrTrimmed if
	// that entry is no longer retained.
	ReadLog func(ctx context.Context, origin crdt.Origin, from uint64, maxBytes int) ([]region.EncodedEntry, error)
	// WriteSnapshot writes the region's state to w in the format of package snapshot. An error before the first write
	// becomes an error response. A later error truncates the snapshot, and the peer starts over.
	WriteSnapshot    func(ctx context.Context, peer string, w io.Writer) error
	Status           func(context.Context) (region.Status, error)
	WorldStatus      func() region.WorldStatus
	MergeStallReason func() string // returns why applying replicated entries keeps failing, or ""; may be nil
	CannotMerge      func() bool   // reports whether the database is full or read-only, or merges are stalled; may be nil
	Alone            func() bool   // reports whether the database has yet to catch up with any peer; may be nil
	// Bootstrap, if set, returns the progress of installing a snapshot, or nil.
	Bootstrap func() *region.BootstrapStatus
	// ErasureStatus returns the progress of the erasure with the given ID.
	ErasureStatus func(ctx context.Context, id string) (status region.ErasureStatus, known bool, err error)
	// UnfinishedErasures returns the first page of the erasures that are still in progress, and reports whether there are more.
	UnfinishedErasures func(context.Context) (list []region.ErasureStatus, more bool, err error)
	// CountErasureMatches counts the records and handles (unique names) in this region that an erasure request would delete.
	CountErasureMatches func(context.Context, region.Subject) (region.ErasureMatchCounts, error)
	// StockReleaseRegion returns the name of the only region that may put frozen (blocked) stock back on sale.
	StockReleaseRegion func() string
	// FreezeEscrow stops all sales from this region's current share of the stock (its escrow account), and returns the name
	// of that account.
	FreezeEscrow func(context.Context) (crdt.Origin, error)
}

// API serves the HTTP requests to a region.
type API struct {
	Backends
	cfg               Config
	service           *service.Service
	endpoints         map[*contract.Route]*endpoint
	unknownEndpoint   *endpoint // counts the requests without a route
	callPool          sync.Pool
	deadlines         *deadlineCache
	servingCtx        context.Context               // cancelled when the server stops accepting connections
	lastEncodedVector atomic.Pointer[encodedVector] // cached encoding of the last response's version vector
	drainMark         atomic.Value                  // the string for contract.DrainHeader
	writes            writeAdmission
	metrics           *metrics
	tracer            *trace.Tracer
	batchSlots        chan struct{} // semaphore that limits concurrent batch commits
	bulkTurns         chan struct{} // limits the processors that parse and encode large requests
	snapshotSlots     chan struct{} // semaphore that limits concurrent snapshot transfers

	resumableSnapshots sync.Map // the latest *snapshotTransfer of each peer, by its name
}

// New returns an API and registers its metrics. Call Run to serve requests.
func New(cfg Config, backends Backends) *API {
	cfg = cfg.withDefaults()
	a := &API{
		Backends: backends, cfg: cfg,
		deadlines:     newDeadlineCache(context.Background()),
		servingCtx:    context.Background(),
		metrics:       newMetrics(cfg.Registerer),
		tracer:        trace.New(cfg.Logger),
		bulkTurns:     newBulkTurns(),
		batchSlots:    make(chan struct{}, cfg.MaxConcurrentBatches),
		snapshotSlots: make(chan struct{}, maxSnapshotTransfers),
	}
	mark, _ := os.ReadFile(cfg.DrainFile) // A region that was never drained has no file.
	a.drainMark.Store(string(mark))
	a.callPool.New = func() any { return &httpCall{api: a} }
	a.service = &service.Service{Region: cfg.Region, Topology: cfg.Topology, Writer: a.Writer, Reader: a.Reader, Indexes: a.Indexes, Positions: a.Positions, Handles: a.Handles, Escrow: a.Escrow, Releaser: a.StockReleaseRegion}
	a.endpoints, a.unknownEndpoint = a.buildEndpoints(), &endpoint{Route: &contract.Route{}, responsesByStatusClass: a.metrics.responseCounters("other")}
	return a
}

// auditTimeout bounds /conflicts. The scans of /digest and /ledger may take as long as they make progress.
const auditTimeout = time.Minute

func (a *API) peerNames() []string { return a.cfg.Topology().Peers(a.cfg.Region) }
