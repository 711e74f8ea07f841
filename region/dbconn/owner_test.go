package dbconn_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/region/dbconn"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

func TestMain(m *testing.M) { regiontest.Main(m) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// testServer is a Postgres server behind a proxy.
type testServer struct {
	*regiontest.DBProxy
	admin     *pgx.Conn
	proxyPort uint16
}

func startServer(t *testing.T) testServer {
	t.Helper()
	tier.Full(t)
	cluster, err := postgres.StartTemporary(t.Context(), "")
	must(t, err)
	t.Cleanup(func() { must(t, cluster.Close()) })
	admin, err := pgx.Connect(t.Context(), cluster.DSN("postgres"))
	must(t, err)
	t.Cleanup(func() { _ = admin.Close(context.Background()) })
	proxy := regiontest.NewDBProxy(t, cluster.DSN("postgres"))
	cfg, err := pgx.ParseConfig(proxy.DSN)
	must(t, err)
	return testServer{proxy, admin, cfg.Port}
}

func (s testServer) set(t *testing.T, name, value string) {
	t.Helper()
	for _, statement := range []string{"alter system set " + name + " = " + value, "select pg_reload_conf()"} {
		_, err := s.admin.Exec(t.Context(), statement)
		must(t, err)
	}
	waitUntil(t, name+" has changed", func() (changed bool) {
		must(t, s.admin.QueryRow(t.Context(), "select setting = $2 from pg_settings where name = $1", name, value).Scan(&changed))
		return changed
	})
}

func waitUntil(t *testing.T, what string, holds func() bool) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if holds() {
			return ""
		}
		return "it is not true that " + what
	})
}

func open(t *testing.T, cfg dbconn.Config) *dbconn.Owner {
	t.Helper()
	cfg.SharedPoolSize = 2
	o, err := dbconn.Open(t.Context(), cfg)
	must(t, err)
	t.Cleanup(o.Close)
	return o
}

func connectWriter(t *testing.T, o *dbconn.Owner) dbconn.WriterConn {
	t.Helper()
	writer, err := o.ConnectWriter(t.Context(), nil)
	must(t, err)
	o.ReplacePooled(writer)
	return writer
}

func wantPoolAt(t *testing.T, o *dbconn.Owner, s testServer) {
	t.Helper()
	var port uint16
	must(t, o.Shared.QueryRow(t.Context(), "select current_setting('port')::int").Scan(&port))
	if want := s.admin.Config().Port; port != want {
		t.Errorf("the pool uses the server at port %d, want %d", port, want)
	}
}

func withBothHosts(a, b testServer) string {
	return fmt.Sprintf("%s host=127.0.0.1,localhost port=%d,%d connect_timeout=20", a.DSN, a.proxyPort, b.proxyPort)
}

func TestOwner_ClosesAllConnectionsToASilentServer(t *testing.T) {
	t.Parallel()
	s := startServer(t)
	o := open(t, dbconn.Config{DSN: s.DSN + " connect_timeout=20"})
	writer := connectWriter(t, o)
	vote, err := o.Votes.Acquire(t.Context())
	must(t, err)
	_, err = vote.Exec(t.Context(), "select pg_sleep(10)") // A slow query is no silence.
	must(t, err)
	s.SilenceConnections()
	ctx, cancel := context.WithTimeout(t.Context(), 14*time.Second)
	defer cancel()
	if writer.Ping(ctx) == nil || vote.Ping(ctx) == nil || ctx.Err() != nil {
		t.Errorf("the connections were not closed in time: %v", ctx.Err())
	}
	vote.Release()
	ctx, cancel = context.WithTimeout(t.Context(), 10*time.Second) // pgx would keep the pool's slot for 15 s.
	defer cancel()
	must(t, o.Votes.Ping(ctx))
}

func TestOwner_LeavesAReadOnlyServer(t *testing.T) {
	t.Parallel()
	blue, green := startServer(t), startServer(t)
	green.set(t, "default_transaction_read_only", "on")
	o := open(t, dbconn.Config{DSN: withBothHosts(blue, green)})
	writer := connectWriter(t, o)
	blue.set(t, "default_transaction_read_only", "on")
	waitUntil(t, "the server is known to be read-only", func() bool { return o.Health().IsReadOnly })
	if conn, err := o.ConnectWriter(t.Context(), nil); err != nil || !conn.IsReadOnly() {
		t.Errorf("got no read-only connection: %v", err)
	}
	must(t, writer.Ping(t.Context()))
	wantPoolAt(t, o, blue)
	green.set(t, "default_transaction_read_only", "off")
	waitUntil(t, "the writer is disconnected", func() bool { return writer.Ping(t.Context()) != nil })
	connectWriter(t, o)
	wantPoolAt(t, o, green)
	if o.Health().IsReadOnly {
		t.Error("the new server counts as read-only")
	}
}

func TestOwner_LeavesAnAddressThatRefusesConnections(t *testing.T) {
	t.Parallel()
	first, second := startServer(t), startServer(t)
	o := open(t, dbconn.Config{DSN: withBothHosts(first, second) + " pool_max_conn_lifetime=100ms"})
	writer := connectWriter(t, o)
	first.Redirect("unix", t.TempDir())
	waitUntil(t, "the pool cannot connect", func() bool { return o.Shared.Ping(t.Context()) != nil })
	waitUntil(t, "the writer is disconnected", func() bool { return writer.Ping(t.Context()) != nil })
	connectWriter(t, o)
	wantPoolAt(t, o, second)
}

func TestOwner_ReplacesConnectionsThatAreInUse(t *testing.T) {
	t.Parallel()
	o := open(t, dbconn.Config{DSN: startServer(t).DSN + " connect_timeout=20"})
	conn, err := o.Shared.Acquire(t.Context())
	must(t, err)
	defer conn.Release()
	connectWriter(t, o)
	if _, err := conn.Exec(t.Context(), "select pg_sleep(10)"); err == nil {
		t.Error("a connection has outlived the writer's reconnect")
	}
}

func TestOwner_GivesEveryQueryADeadline(t *testing.T) {
	t.Parallel()
	o := open(t, dbconn.Config{DSN: startServer(t).DSN + " connect_timeout=20", QueryTimeout: time.Second})
	longer, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	held, err := o.Votes.Acquire(longer)
	must(t, err)
	defer held.Release()
	_, err = held.Exec(longer, "select pg_sleep(1.2)")
	must(t, err)
	const slow = "select pg_sleep(10)"
	batch := &pgx.Batch{}
	batch.Queue(slow)
	for what, err := range map[string]error{
		"a query": o.Shared.QueryRow(t.Context(), slow).Scan(nil), "a batch": o.Shared.SendBatch(t.Context(), batch).Close(),
		"a wait for the pool": o.Votes.Ping(t.Context()),
	} {
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("%s ended with %v", what, err)
		}
	}
}

func TestOwner_HonoursTheConnectionString(t *testing.T) {
	t.Parallel()
	s := startServer(t)
	check := func(keywords string, want bool) {
		t.Helper()
		if _, err := open(t, dbconn.Config{DSN: s.DSN + " " + keywords}).ConnectWriter(t.Context(), nil); (err == nil) != want {
			t.Errorf("with %q: got the error %v", keywords, err)
		}
	}
	for attrs, want := range map[string]bool{"any": true, "read-write": true, "primary": true, "prefer-standby": true, "standby": false} {
		check("connect_timeout=20 target_session_attrs="+attrs, want)
	}
	s.set(t, "pre_auth_delay", "3")
	check("", false)
	check("connect_timeout=30", true)
}
