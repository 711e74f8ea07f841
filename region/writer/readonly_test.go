package writer_test

import (
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/local/postgres"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// Some hosted servers become read-only before their disk is full. That is no lost database: reads go on, and
// writes as soon as there is room.
func TestWriter_AReadOnlyDatabaseHasNoRoom(t *testing.T) {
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
	r.tracker.SetMembership(region.World{Regions: []string{"us"}, Digest: "pinned", Pins: region.Pins{"b": "us"}})
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if !r.tracker.Local().DiskFull { // others must lead the handles
			return "the region has not noticed, though it could not pin keys"
		}
		return ""
	})
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if _, err := r.writer.Do(t.Context(), incr("a")); err == nil || !strings.Contains(err.Error(), "disk is full") {
			return "a write ended with " + errorText(err)
		}
		return ""
	})
	r.wire.CutConnections()
	for _, key := range []string{"b", "c", "d"} {
		time.Sleep(2 * time.Second) // after 5 s without a session the region would not be ready
		if n, err := r.store.Counter(t.Context(), key); err != nil {
			t.Errorf("a read ended with %s, %v", n, err)
		}
	}
	if ready, why := r.tracker.Ready(); !ready {
		t.Errorf("the region is not ready: %s", why)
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
