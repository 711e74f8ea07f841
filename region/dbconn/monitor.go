package dbconn

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/internal/poll"
)

const (
	monitorInterval = time.Second
	// responseTimeout is how long the server may take for a query that needs neither its disk nor a lock. TCP timeouts do
	// not suffice, because a proxy acknowledges packets for a server that is gone.
	responseTimeout = 7 * time.Second
	// searchInterval is the time between two attempts to find a better server.
	searchInterval = 2 * time.Second
	// refusalPeriod is how long new connections must keep failing before Health reports it.
	refusalPeriod = 5 * time.Second
)

// Health describes the server to which the pools connect.
type Health struct {
	IsReadOnly   bool
	ConnectError error // why new connections keep failing, or nil
	IsUnreadable bool  // whether they do, and the shared pool has no connection left
}

// Health returns what the monitor has last found. It runs no query.
func (o *Owner) Health() Health {
	g := o.current.Load()
	h := Health{IsReadOnly: g.isReadOnly.Load()}
	if f := g.connectFailure.Load(); f != nil && f.duration >= refusalPeriod {
		h.ConnectError, h.IsUnreadable = f.err, g.isUnreadable.Load()
	}
	return h
}

// connectFailure is a period in which all connection attempts have failed.
type connectFailure struct {
	since    time.Time
	duration time.Duration // up to the last attempt
	err      error
}

func (g *generation) recordConnect(err error) {
	if err == nil {
		g.connectFailure.Store(nil)
		return
	}
	since := time.Now()
	if f := g.connectFailure.Load(); f != nil {
		since = f.since
	}
	g.connectFailure.Store(&connectFailure{since, time.Since(since), err})
}

// connectRecorder is a tracer that also records the outcome of a connection attempt.
type connectRecorder struct {
	deadlines
	generation *generation
}

func (connectRecorder) TraceConnectStart(ctx context.Context, _ pgx.TraceConnectStartData) context.Context {
	return ctx
}

func (r connectRecorder) TraceConnectEnd(_ context.Context, data pgx.TraceConnectEndData) {
	r.generation.recordConnect(data.Err)
}

// monitor has a connection of its own, because a query on a busy pool or a slow commit says nothing about the server's liveness.
type monitor struct {
	owner        *Owner
	generation   *generation
	conn         *pgx.Conn // belongs to generation, or is nil
	nextSearchAt time.Time
}

func (m *monitor) run() {
	defer m.disconnect()
	for m.owner.lifetime.Err() == nil {
		g := m.owner.current.Load()
		if g != m.generation {
			m.disconnect()
			m.generation = g
		}
		m.checkServer()
		pool := m.owner.Shared.Stat()
		g.isUnreadable.Store(pool.IdleConns()+pool.AcquiredConns() == 0)
		if time.Now().After(m.nextSearchAt) && (g.isReadOnly.Load() || g.connectFailure.Load() != nil) {
			m.searchForBetterServer()
			m.nextSearchAt = time.Now().Add(searchInterval)
		}
		poll.Sleep(g.pooled, monitorInterval)
	}
}

// checkServer records whether the server is read-only, and closes all connections if it does not respond.
func (m *monitor) checkServer() {
	if m.conn == nil {
		m.conn = m.connect()
	}
	if m.conn == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), responseTimeout) // The end of the generation closes the socket.
	defer cancel()
	err := CheckNotReadOnly(ctx, m.conn.PgConn())
	m.generation.isReadOnly.Store(errors.Is(err, ErrReadOnly) || m.generation.server.wasReadOnly)
	if err == nil || errors.Is(err, ErrReadOnly) {
		return
	}
	if ctx.Err() != nil {
		m.owner.replaceAll(m.generation, fmt.Sprintf("it has not responded for %s", responseTimeout))
	}
	m.disconnect()
}

// searchForBetterServer closes all connections if the writer would now reach a server that is better than the current one.
func (m *monitor) searchForBetterServer() {
	g := m.generation
	if g.connectFailure.Load() != nil && m.conn != nil {
		closeConn(m.connect()) // The pools may need no new connection, and so would never record a success.
	}
	if g.server.address == "" || !g.isReadOnly.Load() && m.owner.Health().ConnectError == nil {
		return
	}
	found, err := m.owner.connect(g.pooled, nil, CheckNotReadOnly)
	closeConn(found.Conn)
	switch {
	case err != nil:
	case g.isReadOnly.Load():
		m.owner.replaceAll(g, "they are read-only, and "+found.server.address+" accepts writes")
	case found.server.address != g.server.address:
		m.owner.replaceAll(g, g.server.address+" refuses connections, and "+found.server.address+" accepts them")
	}
}

// connect returns a new connection to the current server, or nil. The generation records the error.
func (m *monitor) connect() (conn *pgx.Conn) {
	var cfg pgx.ConnConfig
	if m.owner.configurePooled(m.generation, &cfg) == nil {
		conn, _ = pgx.ConnectConfig(m.generation.pooled, &cfg)
	}
	return conn
}

func (m *monitor) disconnect() {
	closeConn(m.conn)
	m.conn = nil
}

func closeConn(conn *pgx.Conn) {
	if conn != nil {
		ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
		defer cancel()
		_ = conn.Close(ctx)
	}
}
