package regiontest

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/pangea-db/pangea/local/postgres"
)

// StartStandby starts a streaming standby of the server of Options.OwnPostgresRegion, which it restarts to copy the files.
func (w *World) StartStandby(t testing.TB) *postgres.Cluster {
	t.Helper()
	primary, standby := w.dedicatedPostgres, startTempPostgres(t, w.opts.OwnPostgresDir)
	must(t, standby.Stop(t.Context()))
	must(t, primary.Stop(t.Context()))
	copyDir(t, primary.Dir(), standby.Dir())
	writeServerFile(t, standby, "standby.signal", "")
	writeServerFile(t, standby, "postgresql.auto.conf", fmt.Sprintf("primary_conninfo = '%s'\n", primary.DSN("")))
	must(t, primary.Start(t.Context()))
	writeServerFile(t, primary, "pg_hba.conf", "local all,replication all trust\n")
	w.Exec(t, w.opts.OwnPostgresRegion, "postgres", "select pg_reload_conf()")
	must(t, standby.Start(t.Context()))
	w.waitStandbyCurrent(t)
	return standby
}

// waitStandbyCurrent waits until the standby has everything that was committed before the call.
func (w *World) waitStandbyCurrent(t testing.TB) {
	t.Helper()
	name := w.opts.OwnPostgresRegion
	written := w.QueryInt(t, name, "select (pg_current_wal_lsn() - '0/0')::bigint")
	Eventually(t, Timeout, func() string {
		if w.QueryInt(t, name, "select count(*) from pg_stat_replication where state = 'streaming' and flush_lsn - '0/0' >= $1", written) == 0 {
			return "the standby is behind"
		}
		return ""
	})
}

// Promote shuts the primary down, promotes standby, and redirects proxy to it. A standby that is running loses nothing.
// One that was stopped lacks the later commits.
func (w *World) Promote(t testing.TB, standby *postgres.Cluster, proxy *DBProxy) {
	t.Helper()
	must(t, w.dedicatedPostgres.Stop(t.Context()))
	if !standby.RunningOrCrashed() {
		must(t, standby.Start(t.Context()))
	}
	w.dedicatedPostgres = standby
	w.Exec(t, w.opts.OwnPostgresRegion, "postgres", "select pg_promote()")
	c, err := pgx.ParseConfig(standby.DSN("postgres"))
	must(t, err)
	proxy.Redirect(pgconn.NetworkAddress(c.Host, c.Port))
}

func writeServerFile(t testing.TB, c *postgres.Cluster, name, text string) {
	t.Helper()
	must(t, os.WriteFile(filepath.Join(c.Dir(), name), []byte(text), 0o644)) //nolint:gosec // the server's account reads it
}
