package writer_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// standbyPair is two Postgres servers. A commit at the primary waits until the standby has it.
type standbyPair struct{ primary, standby *postgres.Cluster }

// newPair starts one, and ends it with the test.
func newPair(t testing.TB) standbyPair {
	t.Helper()
	p := standbyPair{temporary(t), temporary(t)}
	fatal(t, errors.Join(p.standby.Stop(t.Context()), p.primary.Stop(t.Context()), os.RemoveAll(p.standby.Dir())))
	if out, err := exec.CommandContext(t.Context(), "cp", "-a", p.primary.Dir(), p.standby.Dir()).CombinedOutput(); err != nil {
		t.Fatalf("copy the primary: %v: %s", err, out)
	}
	configure(t, p.standby, "standby.signal", "")
	configure(t, p.standby, "postgresql.auto.conf", fmt.Sprintf("primary_conninfo = '%s'\n", p.primary.DSN("")))
	configure(t, p.primary, "postgresql.auto.conf", "synchronous_standby_names = '*'\n")
	fatal(t, p.primary.Start(t.Context()))
	configure(t, p.primary, "pg_hba.conf", "local all,replication all trust\n")
	ask(t, p.primary, "select pg_reload_conf()::text")
	p.startStandby(t)
	return p
}

// startStandby starts it, and waits until commits wait for it.
func (p standbyPair) startStandby(t testing.TB) {
	t.Helper()
	fatal(t, p.standby.Start(t.Context()))
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if state := ask(t, p.primary, "select coalesce(max(sync_state), '') from pg_stat_replication"); state != "sync" {
			return fmt.Sprintf("the standby is %q", state)
		}
		return ""
	})
}

// failOver ends the primary and has the standby, which may be stopped, take its place.
func (p standbyPair) failOver(t testing.TB) {
	t.Helper()
	fatal(t, errors.Join(p.primary.Stop(t.Context()), p.standby.Start(t.Context())))
	ask(t, p.standby, "select pg_promote()::text")
}

func temporary(t testing.TB) *postgres.Cluster {
	t.Helper()
	c, err := postgres.StartTemporary(t.Context(), "")
	fatal(t, err)
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Errorf("end a Postgres: %v", err)
		}
	})
	return c
}

func configure(t testing.TB, c *postgres.Cluster, name, text string) {
	t.Helper()
	fatal(t, os.WriteFile(filepath.Join(c.Dir(), name), []byte(text), 0o644)) //nolint:gosec // the server's account reads it
}

func ask(t testing.TB, c *postgres.Cluster, query string) (outcome string) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), c.DSN(postgres.User))
	fatal(t, err)
	defer conn.Close(t.Context())
	fatal(t, conn.QueryRow(t.Context(), query).Scan(&outcome))
	return outcome
}

func fatal(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
