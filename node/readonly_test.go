package node_test

import (
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// alterSystem changes a setting of the current primary of us.
func alterSystem(t *testing.T, w *regiontest.World, assignment string) {
	t.Helper()
	w.Exec(t, "us", "postgres", "alter system set "+assignment)
	w.Exec(t, "us", "postgres", "select pg_reload_conf()")
}

func TestReadOnly_ServesReadsAfterARestart(t *testing.T) {
	t.Parallel()
	w, _, _ := promotableShop(t)
	postUntilAccepted(t, w, "/counter/gdpr:a/incr", "before")
	w.WaitConverged(t)
	w.Stop(t, "us")
	const selectCommits = "select cycle from log_head"
	commits := w.QueryInt(t, "us", selectCommits)
	alterSystem(t, w, "default_transaction_read_only = on")
	alterSystem(t, w, "synchronous_standby_names = 'absent'")
	w.StartWithoutWaiting(t, "us")
	waitCount(t, w, "us", "select count(*) from pg_stat_activity where wait_event = 'SyncRep'", 1)
	waitResponse(t, w, "us", "/counter/gdpr:a", 503, "not-ready") // The last commit may not be durable (I1).
	alterSystem(t, w, "synchronous_standby_names = ''")
	waitResponse(t, w, "us", "/counter/gdpr:a", 200, `"value":1`)
	if a := w.Do(t, "us", "POST", "/stock/lamp/take", ""); a.Status != 503 || a.Header.Get("X-Stale") == "" {
		t.Errorf("a take got %+v, want 503 of a stale region", a)
	}
	if n := w.QueryInt(t, "us", selectCommits) - commits; n != 0 {
		t.Errorf("the region has committed %d times", n)
	}
	alterSystem(t, w, "default_transaction_read_only = off")
	postUntilAccepted(t, w, "/stock/lamp/take", "after")
	waitStock(t, w, "us", "lamp", "19 9 0")
}

// The address leads back to the former primary. The running process, its stream and the peer each show that it is outdated.
func TestReadOnly_AFormerPrimaryServesNothing(t *testing.T) {
	t.Parallel()
	w, proxy, _ := promotableShop(t)
	redirect := func(dsn string) {
		c, err := pgconn.ParseConfig(dsn)
		if err != nil {
			t.Fatal(err)
		}
		proxy.Redirect(pgconn.NetworkAddress(c.Host, c.Port))
		proxy.CutConnections()
	}
	former, standby := w.PostgresCluster("us"), w.StartStandby(t)
	postUntilAccepted(t, w, "/counter/gdpr:a/incr", "before")
	alterSystem(t, w, "default_transaction_read_only = on")
	w.Promote(t, standby, proxy)
	postUntilAccepted(t, w, "/counter/gdpr:a/incr", "after")
	w.WaitConverged(t)
	if err := former.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	redirect(former.DSN("postgres"))
	waitResponse(t, w, "us", "/counter/gdpr:a", 503, "may have been replaced")
	w.Stop(t, "us")
	w.StartWithoutWaiting(t, "us")
	waitResponse(t, w, "us", "/counter/gdpr:a", 503, "may have been replaced: the stream")
	w.Stop(t, "us")
	w.RemoveStream(t, "us")
	w.StartWithoutWaiting(t, "us")
	waitResponse(t, w, "us", "/counter/gdpr:a", 503, "may have been replaced: eu")
	redirect(standby.DSN("postgres"))
	postUntilAccepted(t, w, "/stock/lamp/take", "back")
	waitStock(t, w, "us", "lamp", "19 9 0")
}
