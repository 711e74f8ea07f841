package store_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// hostedDatabase returns the configuration for a new database, and the name of the database and of its unprivileged owner.
func hostedDatabase(t *testing.T) (cfg store.Config, name string) {
	t.Helper()
	host, port, _, name := guarded(t, "x")
	dsn := fmt.Sprintf("host=%s port=%s user=%s dbname=%[3]s password=x sslmode=disable connect_timeout=20", host, port, name)
	return store.Config{Region: "us", DSN: dsn, MaxConnections: store.MinConnections, Logger: slog.New(slog.DiscardHandler)}, name
}

func openWithSession(t *testing.T, cfg store.Config) (*store.Store, *store.Session) {
	t.Helper()
	s, err := store.Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	session, err := s.AcquireWriterSession(t.Context(), 15*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	return s, session
}

func TestLock_OfALostMachineEndsBehindAProxy(t *testing.T) {
	tier.Full(t)
	for what, lastStep := range map[string]func(*pgconn.PgConn) error{
		"idle":                 func(*pgconn.PgConn) error { return nil },
		"within a transaction": func(conn *pgconn.PgConn) error { return conn.Exec(context.Background(), "begin").Close() },
		"within a pipeline": func(conn *pgconn.PgConn) error {
			pipeline := conn.StartPipeline(context.Background())
			pipeline.SendQueryParams("select 1", nil, nil, nil, nil)
			return pipeline.Flush()
		},
	} {
		cfg, _ := hostedDatabase(t)
		t.Run(what, func(t *testing.T) {
			t.Parallel()
			cfg.SessionIdleTimeout = store.WriterIdleTimeout
			_, lost := openWithSession(t, cfg) // Its socket stays open and answers keepalives, as a proxy's does.
			if err := lastStep(lost.Conn().PgConn()); err != nil {
				t.Fatal(err)
			}
			openWithSession(t, cfg)
		})
	}
}

func TestLock_IsKeptWhileASnapshotIsSlow(t *testing.T) {
	tier.Full(t)
	cfg, _ := hostedDatabase(t)
	t.Parallel()
	cfg.SessionIdleTimeout = store.WriterIdleTimeout
	_, session := openWithSession(t, cfg)
	install, err := session.BeginSnapshotInstall(t.Context())
	if err == nil {
		time.Sleep(store.WriterIdleTimeout + time.Second)
		err = install.Commit(t.Context(), nil, 0)
	}
	if err != nil {
		t.Error(err)
	}
}

func TestLock_OfAMachineLostDuringASnapshotEnds(t *testing.T) {
	tier.Full(t)
	cfg, _ := hostedDatabase(t)
	t.Parallel()
	proxy, proxied := regiontest.NewDBProxy(t, cfg.DSN), cfg
	proxied.DSN, proxied.SessionIdleTimeout = proxy.DSN+" password=x connect_timeout=20", store.WriterIdleTimeout
	_, lost := openWithSession(t, proxied)
	if _, err := lost.BeginSnapshotInstall(t.Context()); err != nil {
		t.Fatal(err)
	}
	proxy.SilenceConnections()
	openWithSession(t, cfg)
}

// One process holds the lock at a time (I12), and a waiting one gets it only when the holder has ended.
func TestLock_IsLeftToAHolderThatReconnects(t *testing.T) {
	tier.Full(t)
	cfg, name := hostedDatabase(t)
	t.Parallel()
	holder, session := openWithSession(t, cfg)
	taken := make(chan error, 1)
	go func() {
		release, err := store.WaitForLock(t.Context(), cfg)
		if err == nil {
			release()
		}
		taken <- err
	}()
	reconnectAfter := func(pause time.Duration) {
		session.Close()
		time.Sleep(pause)
		var err error
		if session, err = holder.AcquireWriterSession(t.Context(), time.Second); err != nil || len(taken) > 0 {
			t.Fatalf("the holder has lost the lock within %s: %v", pause, err)
		}
		time.Sleep(2 * time.Second)
	}
	time.Sleep(3 * time.Second)
	reconnectAfter(400 * time.Millisecond)
	administer(t, name, "select pg_terminate_backend(pid) from pg_stat_activity where usename = current_database()")
	reconnectAfter(7 * time.Second)
	if err := acquire(t, cfg); !errors.Is(err, region.ErrFenced) || !strings.Contains(err.Error(), "--wait-for-lock") {
		t.Errorf("a process that does not wait got %v", err)
	}
	session.Close()
	select {
	case err := <-taken:
		if err != nil {
			t.Error(err)
		}
	case <-time.After(10 * time.Second):
		t.Error("the waiting process has not taken over")
	}
	cfg.Region = "eu"
	if _, err := store.WaitForLock(t.Context(), cfg); !errors.Is(err, store.ErrOtherRegion) {
		t.Errorf("another region got %v, want %v", err, store.ErrOtherRegion)
	}
}

func TestStore_NamesAMissingGrant(t *testing.T) {
	cfg, name := hostedDatabase(t)
	for _, revoked := range []string{name, "public"} {
		administer(t, name, "alter schema public owner to current_user", "revoke all on schema public from "+revoked)
		_, grant, found := strings.Cut(fmt.Sprint(acquire(t, cfg)), "GRANT")
		if !found {
			t.Fatalf("without the privileges of %s, the error names no grant", revoked)
		}
		if revoked == "public" {
			administer(t, name, "GRANT"+grant)
		}
	}
	if err := acquire(t, cfg); err != nil {
		t.Error(err)
	}
}
