package dbconn

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Config configures the connections to one database.
type Config struct {
	DSN             string // a libpq connection string, as a URL or as keywords
	PasswordFile    string // overrides the password of DSN, unless it is ""
	ApplicationName string // applies unless DSN has one
	SharedPoolSize  int
	QueryTimeout    time.Duration // applies to queries whose context has no deadline. Defaults to DefaultQueryTimeout
	Logger          *slog.Logger  // may be nil
}

// defaultConnectTimeout applies to each host, unless the connection string has connect_timeout.
const defaultConnectTimeout = 2 * time.Second

// ErrReadOnly means that a server is a primary, but accepts no writes.
var ErrReadOnly = errors.New("the database is read-only")

// parse parses the connection string and reads the files that it names. Connections with the result are closed when
// lifetime ends. The error does not quote the string, because a malformed string may have the password anywhere.
func (c Config) parse(lifetime context.Context) (*pgxpool.Config, error) {
	pool, err := pgxpool.ParseConfig(c.DSN)
	if err != nil {
		return nil, errors.New("the database's address is not a valid connection string: check -postgres, or postgres in topology.yaml, and the files that it names")
	}
	conn := pool.ConnConfig
	conn.DialFunc = newDialer(lifetime, conn.RuntimeParams["tcp_user_timeout"]).dial
	if err := stripLibpqOnlyKeywords(conn); err != nil {
		return nil, err
	}
	conn.ConnectTimeout = cmp.Or(conn.ConnectTimeout, defaultConnectTimeout)
	conn.Tracer = deadlines{cmp.Or(c.QueryTimeout, DefaultQueryTimeout)}
	conn.RuntimeParams["application_name"] = cmp.Or(conn.RuntimeParams["application_name"], c.ApplicationName)
	maps.Copy(conn.RuntimeParams, connSettings())
	return pool, nil
}

// load returns the settings for one connection. It reads the credential files each time, because passwords and
// certificates are rotated while the region runs.
//
// Whatever target_session_attrs allows, the server must be a primary: a standby may lag, and stale rows would enter the cache.
func (c Config) load(lifetime context.Context) (*pgx.ConnConfig, error) {
	pool, err := c.parse(lifetime)
	if err != nil {
		return nil, err
	}
	conn := pool.ConnConfig
	require(conn, pgconn.ValidateConnectTargetSessionAttrsPrimary)
	if c.PasswordFile == "" {
		return conn, nil
	}
	text, err := os.ReadFile(c.PasswordFile)
	if err != nil {
		return nil, fmt.Errorf("read the database's password: %w", err)
	}
	conn.Password = strings.TrimRight(string(text), "\r\n")
	return conn, nil
}

// require makes cfg skip the hosts that fail check, in addition to those that it skips already.
func require(cfg *pgx.ConnConfig, check pgconn.ValidateConnectFunc) {
	next := cfg.ValidateConnect
	cfg.ValidateConnect = func(ctx context.Context, conn *pgconn.PgConn) error {
		if err := check(ctx, conn); err != nil || next == nil {
			return err
		}
		return next(ctx, conn)
	}
}

// CheckNotReadOnly returns ErrReadOnly if the server is a primary whose transactions are read-only.
func CheckNotReadOnly(ctx context.Context, conn *pgconn.PgConn) error {
	results, err := conn.Exec(ctx, "select where current_setting('transaction_read_only')::bool and not pg_is_in_recovery()").ReadAll()
	if err == nil && results[0].CommandTag.RowsAffected() > 0 {
		return ErrReadOnly
	}
	return err
}

// server identifies the host of the connection string, and the IP address of that host, to which the writer is connected.
type server struct {
	address     string              // as net.Dial takes it, or "" if the writer has not chosen a server
	ipsByHost   map[string][]string // what the hosts' names resolved to
	wasReadOnly bool                // whether the writer has chosen the server although it was read-only
}

// recordLookups makes cfg store the results of its name lookups in s.
func (s *server) recordLookups(cfg *pgx.ConnConfig) {
	lookup := cfg.LookupFunc
	s.ipsByHost = map[string][]string{}
	cfg.LookupFunc = func(ctx context.Context, host string) ([]string, error) {
		ips, err := lookup(ctx, host)
		s.ipsByHost[host] = append(s.ipsByHost[host], ips...)
		return ips, err
	}
}

// restrict removes all other servers from cfg. It keeps the host's name, with which TLS verifies the certificate.
func (s server) restrict(cfg *pgx.ConnConfig) {
	hosts := append([]*pgconn.FallbackConfig{{Host: cfg.Host, Port: cfg.Port, TLSConfig: cfg.TLSConfig}}, cfg.Fallbacks...)
	hosts = slices.DeleteFunc(hosts, func(h *pgconn.FallbackConfig) bool { return !s.isAt(h.Host, h.Port) })
	if len(hosts) == 0 {
		return
	}
	cfg.Host, cfg.Port, cfg.TLSConfig, cfg.Fallbacks = hosts[0].Host, hosts[0].Port, hosts[0].TLSConfig, hosts[1:]
	cfg.LookupFunc = func(context.Context, string) ([]string, error) { return []string{s.address}, nil }
}

func (s server) isAt(host string, port uint16) bool {
	return slices.ContainsFunc(append([]string{host}, s.ipsByHost[host]...), func(ipOrDirectory string) bool {
		_, address := pgconn.NetworkAddress(ipOrDirectory, port)
		return address == s.address
	})
}
