package node_test

import (
	"cmp"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/tests/kit/logtest"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// cloneAsStandby returns a stopped standby of the database of us, and lets that database accept replication.
func cloneAsStandby(t *testing.T, w *regiontest.World) *postgres.Cluster {
	t.Helper()
	ctx, primary := t.Context(), w.PostgresCluster("us")
	standby, err := postgres.StartTemporary(ctx, "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = standby.Close() })
	write := func(c *postgres.Cluster, name, text string) error {
		return os.WriteFile(filepath.Join(c.Dir(), name), []byte(text), 0o666)
	}
	if err := cmp.Or(
		standby.Stop(ctx), primary.Stop(ctx), os.RemoveAll(standby.Dir()),
		exec.CommandContext(ctx, "cp", "-a", primary.Dir(), standby.Dir()).Run(),
		write(standby, "standby.signal", ""),
		write(standby, "postgresql.auto.conf", "primary_conninfo = '"+w.DSN("us")+" application_name=standby'\n"),
		write(primary, "postgresql.auto.conf", "wal_keep_size = 1GB\n"), // for the standby, which starts later
		primary.Start(ctx),
		write(primary, "pg_hba.conf", "local all all trust\nlocal replication all trust\n"),
	); err != nil {
		t.Fatal(err)
	}
	w.Exec(t, "us", "postgres", "select pg_reload_conf()")
	return standby
}

// startBackupAndSubscriber opens three replication connections that are not standbys. They last until the test ends.
func startBackupAndSubscriber(t *testing.T, w *regiontest.World) {
	t.Helper()
	subscriber, err := pgconn.Connect(t.Context(), w.DSN("us")+" replication=database")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = subscriber.Conn().Close() })
	bin, err := postgres.FindBinaries(t.Context())
	server, linkErr := filepath.EvalSymlinks(bin.Path("postgres"))
	backup := exec.CommandContext(t.Context(), filepath.Join(filepath.Dir(server), "pg_basebackup"), "-d", w.DSN("us")+" application_name=nightly", "-D", t.TempDir(), "--checkpoint=fast", "--max-rate=32k", "--no-sync")
	backup.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // A child process streams the WAL.
	backup.Cancel = func() error { return syscall.Kill(-backup.Process.Pid, syscall.SIGKILL) }
	if err := cmp.Or(err, linkErr, backup.Start()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = backup.Wait() })
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if w.QueryInt(t, "us", "select count(*) from pg_stat_replication where state in ('backup', 'streaming')") < 2 {
			return "the backup has not begun"
		}
		return ""
	})
}

func TestStandbys_WarnIfNoneIsSynchronous(t *testing.T) {
	t.Parallel()
	log, intended := &logtest.Log{}, true
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}, OwnPostgresRegion: "us", ManualStart: true, AdjustConfig: func(c *node.Config) {
		c.DSN += " user=unprivileged"
		c.AllowAsyncStandbys, c.MonitorInterval, c.Logger = intended, 10*time.Millisecond, slog.New(slog.NewTextHandler(log, nil))
	}})
	w.Exec(t, "us", "postgres", "create role unprivileged login; alter database "+w.DatabaseName("us")+" owner to unprivileged")
	standby := cloneAsStandby(t, w)
	startBackupAndSubscriber(t, w)
	s, err := store.Open(t.Context(), store.Config{Region: "us", DSN: w.Config("us").DSN})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if n, err := s.CountAsyncStandbys(t.Context()); n != 0 || err != nil {
		t.Errorf("a backup and a subscriber count as %d standbys, with error %v", n, err)
	}

	if err := standby.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	w.StartAll(t)
	regiontest.Consistently(t, 2*time.Second, func() string {
		if warnings := w.Status(t, "us").Warnings; len(warnings) > 0 {
			return fmt.Sprintf("an intended standby causes %v", warnings)
		}
		return ""
	})
	w.Stop(t, "us")
	intended = false
	w.StartAll(t)
	waitLogged(t, log, "no standby of the database of us is synchronous")
	waitResponse(t, w, "us", "/status", 200, `"warnings":[{"kind":"async-standbys"`)
	waitResponse(t, w, "us", "/metrics", 200, "\npangea_database_standbys_asynchronous 1")

	w.Exec(t, "us", "postgres", "alter system set synchronous_standby_names = 'standby'") // '*' could select the backup, which would block commits.
	w.Exec(t, "us", "postgres", "select pg_reload_conf()")
	waitResponse(t, w, "us", "/metrics", 200, "\npangea_database_standbys_asynchronous 0")
	w.Stop(t, "us")
	w.Exec(t, "us", "postgres", "alter system reset synchronous_standby_names") // The database is dropped after the standby has stopped.
	w.Exec(t, "us", "postgres", "select pg_reload_conf()")
}
