package writer_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// Reads continue even after a reconnect, and writes resume when the server accepts them.
func TestWriter_WritesNothingToAReadOnlyDatabase(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	cluster, err := postgres.StartTemporary(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cluster.Close(); err != nil {
			t.Error(err)
		}
	})
	r := &rig{dsn: newDatabaseAt(t, cluster)}
	r.wire = regiontest.NewDBProxy(t, r.dsn)
	r.store, r.tracker, r.writer = r.open(t, r.wire.DSN, nil)
	r.run(t, r.writer)
	r.write(t)
	conn := r.sql(t)
	readOnly := func(value string) {
		for _, statement := range []string{"set default_transaction_read_only = off", "alter system set default_transaction_read_only = " + value, "select pg_reload_conf()"} {
			if _, err := conn.Exec(t.Context(), statement); err != nil {
				t.Fatal(err)
			}
		}
	}
	readOnly("on")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if problems := r.store.Problems(); len(problems) != 1 || problems[0].Kind != "read-only" {
			return fmt.Sprint("got the problems ", problems)
		}
		return ""
	})
	r.tracker.SetMembership(region.World{Regions: []string{"us"}, Digest: "pinned", Pins: region.Pins{"b": "us"}})
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if !r.tracker.Local().DiskFull { // others must lead the handles
			return "the region has not noticed, though it could not pin keys"
		}
		return ""
	})
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if _, err := r.writer.Do(t.Context(), incr("a")); err == nil || !strings.Contains(err.Error(), "is read-only") {
			return "a write ended with " + errorText(err)
		}
		return ""
	})
	commits := number(t, conn, "select cycle from log_head")
	regiontest.Consistently(t, 6*time.Second, func() string { // After 5 s without a session, the region would not be ready.
		if _, err := r.store.Counter(t.Context(), time.Now().String()); err != nil {
			return err.Error()
		}
		_, why := r.tracker.Ready()
		return why
	})
	r.wire.CutConnections()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		_, err := r.store.Counter(t.Context(), time.Now().String())
		if ready, why := r.tracker.Ready(); !ready || err != nil || !r.tracker.Local().ReadOnly {
			return fmt.Sprint("no new session serves reads: ", why, err)
		}
		return ""
	})
	if n := number(t, conn, "select cycle from log_head") - commits; n != 0 {
		t.Errorf("the writer has committed %d times on the read-only server", n)
	}
	readOnly("off")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if _, err := r.writer.Do(t.Context(), incr("a")); err != nil {
			return err.Error()
		}
		return ""
	})
}

func errorText(err error) string {
	if err == nil {
		return "success"
	}
	return err.Error()
}
