package store_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// PgBouncer refuses the settings of a connection, or drops them, and may give each transaction to another process of the
// database. A region works with it if it keeps the process, and otherwise says what is in its way.
func TestStore_BehindAPooler(t *testing.T) {
	const drops = "plan_cache_mode, enable_seqscan, enable_bitmapscan, jit, statement_timeout, idle_session_timeout, " +
		"idle_in_transaction_session_timeout, tcp_keepalives_idle, tcp_keepalives_interval, tcp_keepalives_count, tcp_user_timeout"
	_, port, user, name := guarded(t, "x")
	for what, c := range map[string]struct {
		settings string
		want     error
	}{
		"that refuses settings":    {"pool_mode = session", store.ErrUnusableDSN},
		"that keeps the process":   {"pool_mode = session\nignore_startup_parameters = " + drops, nil},
		"that is full for now":     {"max_client_conn = 0\nignore_startup_parameters = " + drops, region.ErrUnavailable},
		"that changes the process": {"pool_mode = transaction\nignore_startup_parameters = " + drops, store.ErrUnusableDSN},
	} {
		t.Run(what, func(t *testing.T) {
			address := regiontest.StartPgBouncer(t, fmt.Sprintf("[databases]\n* = host=127.0.0.1 port=%s user=%s password=x\n[pgbouncer]\n%s", port, user, c.settings))
			s, err := store.Open(t.Context(), store.Config{Region: "us", DSN: "postgres://" + user + "@" + address + "/" + name + "?sslmode=disable"})
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			session, err := s.AcquireWriterSession(t.Context(), 3*time.Second)
			if !errors.Is(err, c.want) || c.want == store.ErrUnusableDSN && !strings.Contains(err.Error(), "PgBouncer") {
				t.Errorf("got %v, want %v", err, c.want)
			}
			if err != nil {
				return
			}
			defer session.Close()
			if got, err := session.Setting(t.Context(), "enable_seqscan"); got != "off" {
				t.Errorf("enable_seqscan is %q, %v", got, err)
			}
			if _, err := s.RowCounts(t.Context()); err != nil {
				t.Error(err)
			}
		})
	}
}
