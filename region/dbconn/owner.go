package dbconn

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// ReservedConnections are those beside the shared pool: of the writer, the logs, the election and the monitor.
const ReservedConnections = 4

// Owner opens, monitors and replaces the connections to one database. It is safe for concurrent use.
type Owner struct {
	Shared, Logs, Votes *pgxpool.Pool // Logs and Votes have one connection each

	cfg         Config
	address     string
	lifetime    context.Context
	endLifetime context.CancelFunc
	monitoring  sync.WaitGroup

	mu          sync.Mutex // serializes replacements
	generations int
	current     atomic.Pointer[generation]
}

// generation is a set of connections that are replaced together, and what they have shown of their server.
type generation struct {
	server server
	all    scope // includes the writer's connection, which outlives a generation when it begins the next
	pooled scope // includes the monitor's connection

	isReadOnly, isUnreadable atomic.Bool
	connectFailure           atomic.Pointer[connectFailure]
}

// scope is the lifetime of some sockets.
type scope struct {
	context.Context
	close context.CancelFunc
}

func newScope(parent context.Context) scope {
	ctx, cancel := context.WithCancel(parent)
	return scope{ctx, cancel}
}

// Open creates the pools and starts the monitor. It does not wait for the database.
func Open(ctx context.Context, cfg Config) (*Owner, error) {
	template, err := cfg.parse(ctx)
	if err != nil {
		return nil, err
	}
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	first := template.ConnConfig
	o := &Owner{cfg: cfg, address: fmt.Sprintf("%s@%s:%d/%s", first.User, first.Host, first.Port, first.Database)}
	o.lifetime, o.endLifetime = context.WithCancel(context.Background())
	o.beginGeneration(server{}, newScope(o.lifetime))
	template.HealthCheckPeriod, template.PingTimeout, template.AfterConnect = 5*time.Second, responseTimeout, enforceSettings
	template.BeforeConnect = func(_ context.Context, conn *pgx.ConnConfig) error { return o.configurePooled(o.current.Load(), conn) }
	// Pool.Reset misses a connection that the pool was opening in the background.
	template.PrepareConn = func(_ context.Context, conn *pgx.Conn) (bool, error) {
		return socketOf(conn).lifetime.Err() == nil, nil
	}
	for pool, size := range map[**pgxpool.Pool]int{&o.Shared: cfg.SharedPoolSize, &o.Logs: 1, &o.Votes: 1} {
		sized := template.Copy()
		sized.MaxConns, sized.MinConns = int32(size), 1
		if *pool, err = pgxpool.NewWithConfig(ctx, sized); err != nil {
			return nil, fmt.Errorf("open the readers' pool: %w", err)
		}
	}
	o.monitoring.Go((&monitor{owner: o}).run)
	return o, nil
}

// Address returns user@host:port/database for the first host, without the password.
func (o *Owner) Address() string { return o.address }

// closeTimeout is how long Close waits for queries to end before it closes their sockets.
const closeTimeout = time.Second

// Close closes all connections.
func (o *Owner) Close() {
	defer time.AfterFunc(closeTimeout, o.endLifetime).Stop()
	o.forEachPool((*pgxpool.Pool).Close)
	o.endLifetime()
	o.monitoring.Wait()
}

func (o *Owner) forEachPool(do func(*pgxpool.Pool)) {
	do(o.Shared)
	do(o.Logs)
	do(o.Votes)
}

// Generation returns a number that changes whenever the pools' connections are replaced.
func (o *Owner) Generation() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.generations
}

func (o *Owner) beginGeneration(s server, all scope) {
	o.generations++
	g := &generation{server: s, all: all, pooled: newScope(all)}
	g.isReadOnly.Store(s.wasReadOnly)
	o.current.Store(g)
}

// configurePooled overwrites conn with the settings for a connection to the server of g.
func (o *Owner) configurePooled(g *generation, conn *pgx.ConnConfig) error {
	loaded, err := o.cfg.load(g.pooled)
	if err != nil {
		g.recordConnect(err)
		return err
	}
	g.server.restrict(loaded)
	loaded.Tracer = connectRecorder{loaded.Tracer.(deadlines), g}
	*conn = *loaded
	return nil
}

// WriterConn is a connection outside the pools, to a primary.
type WriterConn struct {
	*pgx.Conn
	server server
}

// IsReadOnly reports whether no server accepted writes when the connection was opened. After ReplacePooled, such a
// connection is closed as soon as one does.
func (c WriterConn) IsReadOnly() bool { return c.server.wasReadOnly }

// ConnectWriter opens a connection that can hold a session-level lock. It returns ErrUnusableDSN if a retry cannot help.
func (o *Owner) ConnectWriter(ctx context.Context, onNotice pgconn.NoticeHandler) (WriterConn, error) {
	conn, err := o.connect(ctx, onNotice, CheckNotReadOnly)
	if errors.Is(err, ErrReadOnly) {
		if readOnly, failure := o.connect(ctx, onNotice); failure == nil {
			readOnly.server.wasReadOnly = true
			conn, err = readOnly, nil
		}
	}
	if err != nil {
		return conn, classifyConnectError(err)
	}
	if was := o.current.Load().server.address; was != "" && was != conn.server.address {
		o.ReplacePooled(conn) // The check for a pooler needs more connections to the same server.
	}
	if err = o.checkNoConnectionPooler(ctx, conn.Conn); err == nil {
		err = enforceSettings(ctx, conn.Conn)
	}
	if err != nil {
		_ = conn.Close(ctx)
	}
	return conn, err
}

// connect connects to the first primary that passes the checks.
func (o *Owner) connect(ctx context.Context, onNotice pgconn.NoticeHandler, checks ...pgconn.ValidateConnectFunc) (conn WriterConn, err error) {
	cfg, err := o.cfg.load(o.current.Load().all)
	if err != nil {
		return conn, err
	}
	cfg.OnNotice = onNotice
	maps.Copy(cfg.RuntimeParams, serverKeepalives())
	for _, check := range checks {
		require(cfg, check)
	}
	conn.server.recordLookups(cfg)
	if conn.Conn, err = pgx.ConnectConfig(ctx, cfg); err == nil {
		conn.server.address = socketOf(conn.Conn).dialedAddress
	}
	return conn, err
}

// ReplacePooled closes all connections of the pools, and opens new ones only to the server of writer. Even with the
// same address, the old ones may lead through a proxy to a former primary.
func (o *Owner) ReplacePooled(writer WriterConn) {
	o.mu.Lock()
	defer o.mu.Unlock()
	old := o.current.Load()
	o.beginGeneration(writer.server, old.all)
	o.forEachPool((*pgxpool.Pool).Reset)
	old.pooled.close()
}

// replaceAll closes all connections, so that the writer chooses a server again. It does nothing if old has been replaced.
func (o *Owner) replaceAll(old *generation, reason string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.current.Load() != old {
		return
	}
	o.cfg.Logger.Warn("closing all connections to the database", "because", reason)
	o.beginGeneration(server{}, newScope(o.lifetime))
	o.forEachPool((*pgxpool.Pool).Reset)
	old.all.close()
}
