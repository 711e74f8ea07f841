package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pangea-db/pangea/internal/socket"
)

// poolConfig parses the connection string and reads the files that it names. The error does not quote the string,
// because a malformed string may have the password anywhere.
func (c Config) poolConfig() (*pgxpool.Config, error) {
	pool, err := pgxpool.ParseConfig(c.DSN)
	if err != nil {
		return nil, errors.New("the database's address is not a valid connection string: check -postgres, or postgres in topology.yaml, and the files that it names")
	}
	conn := pool.ConnConfig
	if err := stripLibpqOnlyKeywords(conn); err != nil {
		return nil, err
	}
	conn.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		return socket.Dial(ctx, &net.Dialer{}, network, address)
	}
	conn.ConnectTimeout = 2 * time.Second
	// Connect only to a primary: a standby may lag, and stale rows would enter the cache. Do not require read-write
	// mode, because a primary that is low on disk space may be read-only.
	conn.ValidateConnect = pgconn.ValidateConnectTargetSessionAttrsPrimary
	conn.RuntimeParams["application_name"] = cmp.Or(conn.RuntimeParams["application_name"], "region-"+c.Region)
	maps.Copy(conn.RuntimeParams, connSettings())
	return pool, nil
}

// reloadConnConfig overwrites conn with the connection string and the current contents of the credential files. It runs
// before each connection, because passwords and certificates are rotated while the region runs.
func (c Config) reloadConnConfig(_ context.Context, conn *pgx.ConnConfig) error {
	pool, err := c.poolConfig()
	if err != nil {
		return err
	}
	*conn = *pool.ConnConfig
	if c.PasswordFile == "" {
		return nil
	}
	text, err := os.ReadFile(c.PasswordFile)
	if err != nil {
		return fmt.Errorf("read the database's password: %w", err)
	}
	conn.Password = strings.TrimRight(string(text), "\r\n")
	return nil
}

// connect opens a connection for the writer. If the writer's machine or network disappears, the server
// ends the session, and releases the region's lock, within 11 s instead of two hours.
func (s *Store) connect(ctx context.Context, onNotice pgconn.NoticeHandler) (*pgx.Conn, error) {
	conn := &pgx.ConnConfig{}
	if err := s.cfg.reloadConnConfig(ctx, conn); err != nil {
		return nil, err
	}
	conn.OnNotice = onNotice
	maps.Copy(conn.RuntimeParams, map[string]string{
		"tcp_keepalives_idle": "5", "tcp_keepalives_interval": "2", "tcp_keepalives_count": "3",
		"tcp_user_timeout": "11000", // milliseconds that sent data may remain unacknowledged
	})
	c, err := pgx.ConnectConfig(ctx, conn)
	if err != nil {
		return nil, classifyConnectError(err)
	}
	if err := s.checkNoConnectionPooler(ctx, c); err != nil {
		_ = c.Close(ctx)
		return nil, err
	}
	return c, nil
}

// Address returns user@host:port/database, without the password.
func (s *Store) Address() string {
	return fmt.Sprintf("%s@%s:%d/%s", s.connConfig.User, s.connConfig.Host, s.connConfig.Port, s.connConfig.Database)
}

// IsInitialized reports whether a region has already created its tables in the database. It changes nothing.
func IsInitialized(ctx context.Context, cfg Config) (initialized bool, err error) {
	var address pgx.ConnConfig
	if err := cfg.reloadConnConfig(ctx, &address); err != nil {
		return false, err
	}
	conn, err := pgx.ConnectConfig(ctx, &address)
	if err != nil {
		return false, wrapUnavailable("connect", err)
	}
	defer conn.Close(ctx)
	err = conn.QueryRow(ctx, "select to_regclass('log_head') is not null").Scan(&initialized)
	return initialized, wrapUnavailable("look for the region's tables", err)
}
