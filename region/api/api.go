package api

import (
	"cmp"
	"context"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/escrow"
	"github.com/pangea-db/pangea/region/feed"
	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trace"
	"github.com/pangea-db/pangea/region/trust"
)

// Writer commits writes. An error that wraps region.ErrUnavailable had no effect,
// one that wraps region.ErrUnknown may have had one.
type Writer interface {
	Do(ctx context.Context, w region.Write) (region.Result, error)
	// DoAll commits writes in order per key, each with its own result or error.
	DoAll(ctx context.Context, ws []region.Write) ([]region.Result, []error)
}

// Positions knows what this region and its peers hold.
type Positions interface {
	Vector() crdt.Vector
	// Replacements changes when the database is replaced by one that lacks something of Vector.
	Replacements() uint64
	// Shorten shortens a vector that names very many logs to one that demands the same.
	Shorten(v crdt.Vector) crdt.Vector
	WaitApplied(ctx context.Context, v crdt.Vector) error
	WaitStored(ctx context.Context, v crdt.Vector, all bool) error
	Reachable(region string) bool
	// RegionExists is false if no region of that name is known.
	RegionExists(region string) bool
	// WorldClock is the time by which records end.
	WorldClock() time.Time
	Ready() (ok bool, reason string)
}

// Books are the region's accounts of its own state. Class 0 is every class, and
// bucket -1 none.
type Books interface {
	Digest(ctx context.Context, class region.Class, bucket int) (region.Digest, error)
	Ledger(ctx context.Context) ([]region.LedgerRow, error)
	// Conflicts are the newest whose id is below before.
	Conflicts(ctx context.Context, before int64, limit int) ([]region.Conflict, error)
}

// Config says who answers, and within which bounds.
type Config struct {
	Region   string
	Topology func() *topology.Topology // the present one
	// Trust says who is admitted. Defaults to everybody.
	Trust *trust.Trust
	// Timeout bounds a request for state, besides the waits that the client asked for.
	// Defaults to 10s.
	Timeout time.Duration
	// HeadTimeout bounds how long a client may take for a request's line and headers, or
	// for the first one on a connection. Defaults to 5s.
	HeadTimeout time.Duration
	// BodyTimeout bounds how long a client may take for each share of a body, which is 1 KiB for each second
	// of it. Defaults to 30s.
	BodyTimeout time.Duration
	// WriteTimeout bounds how long a client, or a peer, may take for each such share of an answer. Defaults to 1m.
	WriteTimeout time.Duration
	// IdleTimeout bounds how long a connection is kept between requests. Defaults to 11m.
	IdleTimeout time.Duration
	// ChunkTimeout bounds how long the database may take for a chunk of a snapshot, which is
	// about 64 KiB. Defaults to 30s.
	ChunkTimeout time.Duration
	// Batches bounds how many parts of batches are committed at once. Defaults to 16.
	Batches int
	// OnGap is told of an entry that a peer did not find in this region's stream.
	// Defaults to nothing.
	OnGap func(seq uint64)
	// Registerer takes the metrics, and Gatherer is what /metrics shows. They
	// default to none and to nothing.
	Registerer prometheus.Registerer
	Gatherer   prometheus.Gatherer
	// Logger hears of errors that no client can be blamed for, and of traced requests. Defaults to silence.
	Logger *slog.Logger
}

func (c Config) withDefaults() Config {
	c.Timeout = cmp.Or(c.Timeout, 10*time.Second)
	c.HeadTimeout = cmp.Or(c.HeadTimeout, 5*time.Second)
	c.BodyTimeout = cmp.Or(c.BodyTimeout, httpserver.BodyTimeout)
	c.WriteTimeout = cmp.Or(c.WriteTimeout, httpserver.WriteTimeout)
	c.IdleTimeout = cmp.Or(c.IdleTimeout, httpserver.IdleTimeout)
	c.ChunkTimeout = cmp.Or(c.ChunkTimeout, 30*time.Second)
	c.Batches = cmp.Or(c.Batches, 16)
	if c.OnGap == nil {
		c.OnGap = func(uint64) {}
	}
	if c.Gatherer == nil {
		c.Gatherer = prometheus.NewRegistry()
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return c
}

// Parts are what the API answers from.
type Parts struct {
	Writer    Writer
	Reader    Reader
	Positions Positions
	Handles   *handles.Handles
	Rights    *escrow.Rights
	Books     Books
	Feed      *feed.Feed
	// Log reads entries of any log that the region holds, from one on, up to about
	// maxBytes of them. region.ErrTrimmed says that the first one is no longer kept.
	Log func(ctx context.Context, origin crdt.Origin, from uint64, maxBytes int) ([]region.Record, error)
	// Snapshot writes the region's state for a peer to w, as package snapshot does. An
	// error before the first write, such as region.ErrUnavailable, is an answer; after it,
	// the peer has half a snapshot and starts over.
	Snapshot func(ctx context.Context, peer string, w io.Writer) error
	Status   func(context.Context) (region.Status, error)
	World    func() region.WorldStatus
	Stall    func() string // says why merges keep failing, or ""; may be nil
	// Erasure says how far one has come, if the region knows it.
	Erasure func(ctx context.Context, id string) (status region.ErasureStatus, known bool, err error)
	// Erasures lists some that are not done, and reports whether there are more.
	Erasures func(context.Context) (list []region.ErasureStatus, more bool, err error)
	// Count counts what an erasure would match in this region.
	Count func(context.Context, region.Subject) (region.Matched, error)
	// Releaser names the region that releases frozen stock. Freeze has this one give up its till, which it returns.
	Releaser func() string
	Freeze   func(context.Context) (crdt.Origin, error)
}

// API answers the requests to a region.
type API struct {
	Parts
	cfg       Config
	routes    map[shape]*resource
	nowhere   *resource // counts requests that match no route
	calls     sync.Pool
	deadlines *deadlines
	serving   context.Context         // ends when the region begins to stop
	spelled   atomic.Pointer[spelled] // the last vector in an answer
	metrics   *metrics
	tracer    *trace.Tracer
	batches   chan struct{} // holds a value per part that is being committed
	donations chan struct{} // holds a value per snapshot being sent
}

// New registers the metrics. It starts nothing.
func New(cfg Config, parts Parts) *API {
	cfg = cfg.withDefaults()
	a := &API{
		Parts: parts, cfg: cfg,
		deadlines: newDeadlines(context.Background()),
		serving:   context.Background(),
		metrics:   newMetrics(cfg.Registerer),
		tracer:    trace.New(cfg.Logger),
		batches:   make(chan struct{}, cfg.Batches),
		donations: make(chan struct{}, maxDonations),
	}
	a.calls.New = func() any { return &call{api: a} }
	a.routes, a.nowhere = a.table(), &resource{answered: a.metrics.answered("other")}
	return a
}

// accountsTimeout bounds /digest and its like, which read whole tables.
const accountsTimeout = time.Minute

func (a *API) timeout(op *operation) time.Duration {
	if op.touch == accounts {
		return accountsTimeout
	}
	return a.cfg.Timeout
}

func (a *API) peers() []string { return a.cfg.Topology().Peers(a.cfg.Region) }

// Answer answers one request.
func (a *API) Answer(req *fasthttp.RequestCtx) {
	c := a.begin(req, req.Time())
	defer c.rescue()
	err := c.route()
	if err == nil {
		err = c.run()
	}
	if err != nil {
		c.fail(err)
	}
	if !c.streams {
		c.end(false)
	}
}
