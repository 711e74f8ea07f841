package stack_test

import (
	"database/sql"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// A Postgres that was there before, with a password, is a region's database. Nothing of
// Pangea's ends or deletes it.
func TestUpUsesAnExternalDatabase(t *testing.T) {
	tier.Full(t)
	address, admin := withPassword(t, "app", "it's secret")
	root := newBuiltRoot(t)
	s := openStack(t, root)
	edit(t, root, s.Topology().Regions[1].Postgres, fmt.Sprintf("'postgres://app:it%%27s%%20secret@%s/pangea?sslmode=disable'", address))
	s = openStack(t, root)
	up(t, s, words("postgres-us toxiproxy region-us region-eu router-us router-eu"))

	us, eu := s.Topology().Regions[0], s.Topology().Regions[1]
	ask(t, http.MethodPost, "http://"+eu.Router+"/counter/kept/incr")
	regiontest.Eventually(t, 10*time.Second, func() string {
		if got := ask(t, http.MethodGet, "http://"+us.HTTP+"/counter/kept"); !strings.Contains(got, `"value":1`) {
			return got
		}
		return ""
	})
	if err := s.Destroy(t.Context(), "eu"); err == nil || !strings.Contains(err.Error(), "not Pangea's to delete") {
		t.Errorf("destroy eu: %v", err)
	}
	pids, err := s.Pids()
	if err != nil {
		t.Fatal(err)
	}
	if line, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pids["region-eu"])); err != nil || strings.Contains(string(line), "secret") {
		t.Errorf("everyone on the machine can read the password: %q, %v", line, err)
	}
	if err := s.Clean(t.Context(), discardProgress); err != nil {
		t.Fatal(err)
	}
	var kept int
	if err := admin.QueryRow("select value from counter_value where key = 'kept'").Scan(&kept); err != nil || kept != 1 {
		t.Errorf("after clean the database has %d, %v; want it as it was", kept, err)
	}
}

// withPassword starts a Postgres that asks a user for a password.
func withPassword(t *testing.T, user, password string) (address string, admin *sql.DB) {
	t.Helper()
	cluster, err := postgres.StartTemporary(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cluster.Close() })
	if admin, err = sql.Open("postgres", cluster.DSN(postgres.User)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { admin.Close() })
	var port, access string
	query := func(text string, into ...any) {
		t.Helper()
		if err := admin.QueryRow(text).Scan(into...); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
	}
	query("select current_setting('port'), current_setting('hba_file')", &port, &access)
	if _, err := admin.Exec(fmt.Sprintf("create role %s login password '%s'; grant all on schema public to %[1]s",
		user, strings.ReplaceAll(password, "'", "''"))); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Clean(access), []byte("local all all trust\nhost all all 127.0.0.1/32 scram-sha-256\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	var reloaded bool
	query("select pg_reload_conf()", &reloaded)
	return "127.0.0.1:" + port, admin
}
