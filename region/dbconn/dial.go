package dbconn

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/internal/socket"
)

// defaultUserTimeout is how long sent data or keepalives may remain unacknowledged, unless the connection string has
// tcp_user_timeout. Linux would otherwise retransmit for 15 minutes.
const defaultUserTimeout = 10 * time.Second

// errReplaced is the error of a connection attempt that began before the connections were replaced.
var errReplaced = errors.New("the connections to the database were replaced")

// dialer opens sockets that are closed when lifetime ends, even while a query waits on them.
type dialer struct {
	lifetime    context.Context
	userTimeout time.Duration
}

func newDialer(lifetime context.Context, userTimeoutMillis string) dialer {
	if n, err := strconv.ParseInt(userTimeoutMillis, 10, 32); err == nil && n > 0 {
		return dialer{lifetime, time.Duration(n) * time.Millisecond}
	}
	return dialer{lifetime, defaultUserTimeout}
}

// dial fails once the lifetime has ended. That matters because pgx sends a cancel request for each broken connection,
// and a pool does not replace the connection before that request has ended.
func (d dialer) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if d.lifetime.Err() != nil {
		return nil, errReplaced
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(d.lifetime, cancel)()
	keepAlive := net.KeepAliveConfig{Enable: true, Idle: 4 * time.Second, Interval: 2 * time.Second, Count: 3}
	conn, err := socket.Dial(ctx, &net.Dialer{KeepAliveConfig: keepAlive}, network, address)
	if err != nil {
		if d.lifetime.Err() != nil {
			err = errReplaced // Callers would take context.Canceled for the end of their own request.
		}
		return nil, err
	}
	conn.(*socket.Conn).SetUserTimeout(d.userTimeout)
	return &ownedSocket{conn, address, d.lifetime, context.AfterFunc(d.lifetime, func() { _ = conn.Close() })}, nil
}

type ownedSocket struct {
	net.Conn
	dialedAddress string
	lifetime      context.Context
	stopWatching  func() bool
}

func (s *ownedSocket) Close() error {
	s.stopWatching()
	return s.Conn.Close()
}

func socketOf(conn *pgx.Conn) *ownedSocket {
	c := conn.PgConn().Conn()
	if encrypted, ok := c.(*tls.Conn); ok {
		c = encrypted.NetConn()
	}
	return c.(*ownedSocket)
}
