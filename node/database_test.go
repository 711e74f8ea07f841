package node_test

import (
	"cmp"
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// The database of us stops, in order and by kill -9, under load: writes and reads there
// get a quick 503, the other regions serve on, us resumes by itself, and what was
// acknowledged is there (I1).
func TestDatabase_OutagesLoseNothing(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{OwnPostgresRegion: "us"})
	b := newClientLedger()
	var clients []func(context.Context)
	for _, name := range w.RegionNames() {
		clients = append(clients, func(ctx context.Context) {
			every(ctx, 30*time.Millisecond, func() {
				if o := b.send(t, w, name, incr("a")); o != done && name != "us" {
					t.Errorf("a write at %s was not acknowledged", name)
				}
			})
		})
	}
	stop := background(t, clients...)
	for i, end := range []func(context.Context) error{w.PostgresCluster("us").Stop, w.PostgresCluster("us").Kill} {
		head := w.Status(t, "us").Head.Seq
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if w.Status(t, "us").Head.Seq < head+50 {
				return "us has written too little to lose"
			}
			return ""
		})
		if err := end(t.Context()); err != nil {
			t.Fatalf("end %d of Postgres: %v", i+1, err)
		}
		regiontest.Consistently(t, 3*time.Second, func() string {
			return cmp.Or(
				unavailable(t, w, "POST", "/tags/b/add", `{"tag":"t"}`),
				unavailable(t, w, "PUT", "/profile/b", "1"),
				unavailable(t, w, "GET", "/counter/a", ""))
		})
		if err := w.PostgresCluster("us").Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if a := w.Do(t, "us", "GET", "/counter/a", ""); a.Status != 200 {
				return "us does not serve: " + a.Body
			}
			return ""
		})
	}
	stop()
	w.WaitConverged(t)
	b.check(t, w)
}

// unavailable describes a response of us that is not a quick 503.
func unavailable(t *testing.T, w *regiontest.World, method, path, body string) string {
	begin := time.Now()
	a := w.Do(t, "us", method, path, body)
	if took := time.Since(begin); a.Status != 503 || a.Header.Get("Retry-After") == "" || took > 5*time.Second {
		return fmt.Sprintf("%s %s without a database: %d after %s: %s", method, path, a.Status, took, a.Body)
	}
	return ""
}

// A commit of us waits for a standby that is away, and somebody ends its connection: the database shows
// it from then on. Neither clients nor peers learn of it before the standby has it (I1).
func TestDatabase_ACommitThatNoStandbyHasIsInvisible(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{OwnPostgresRegion: "us"})
	b := newClientLedger()
	stop := background(t, func(ctx context.Context) { // so the counter is the number of entries
		every(ctx, 10*time.Millisecond, func() { b.send(t, w, "us", incr("a")) })
	})
	standby := func(name string) {
		w.Exec(t, "us", "postgres", "alter system set synchronous_standby_names = '"+name+"'")
		w.Exec(t, "us", "postgres", "select pg_reload_conf()")
	}
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if w.Status(t, "us").Head.Seq == 0 {
			return "us has written nothing"
		}
		return ""
	})
	var head uint64
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		standby("away")
		endWaitForStandby(t, w)
		head = w.Status(t, "us").Head.Seq
		if last := w.QueryInt(t, "us", "select max(seq) from outbox"); last != int64(head)+1 { //nolint:gosec // few
			standby("") // The commit had no entry. The writer appends none until it knows that this commit is durable.
			wrote(t, w, "us", 10)
			return fmt.Sprintf("the database shows entry %d, us knows of %d", last, head)
		}
		return ""
	})
	regiontest.Consistently(t, 2*time.Second, func() string {
		if log := w.Do(t, "us", "GET", fmt.Sprintf("/log/us?from=1.%d", head+1), ""); log.Body != "" {
			return fmt.Sprintf("the log has an entry after %d: %d %q", head, log.Status, log.Body)
		}
		for _, name := range w.RegionNames() {
			if a := w.Do(t, name, "GET", "/counter/a", ""); a.Field("value") == fmt.Sprint(head+1) {
				return fmt.Sprintf("%s has %s, us knows of %d writes", name, a.Body, head)
			}
		}
		return ""
	})
	standby("")
	stop()
	w.WaitReady(t, "us")
	w.WaitConverged(t)
	b.check(t, w)
}

// endWaitForStandby waits until a commit of us waits for the standby, and terminates its connection.
func endWaitForStandby(t *testing.T, w *regiontest.World) {
	t.Helper()
	const terminate = "select count(pg_terminate_backend(pid, 10000)) from pg_stat_activity where wait_event = 'SyncRep'"
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if w.QueryInt(t, "us", terminate) == 0 {
			return "no commit waits for the standby"
		}
		return ""
	})
}
