package writer_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// While a commit waits for an unreachable standby, the connection breaks or the wait is cancelled. Postgres then shows
// the commit to all sessions, but the region shows it to no client or peer until the standby has it (I1). If the
// standby takes over instead, the outcome is unknown.
func TestOutcome_IsNoSuccessWithoutTheStandby(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	pair := newPair(t)
	cut := func(_ *testing.T, r *rig) { r.wire.CutConnections() }
	cancel := func(t *testing.T, r *rig) {
		number(t, r.sql(t), "select count(pg_cancel_backend(pid)) from pg_stat_activity where wait_event = 'SyncRep'")
	}
	for _, c := range []struct {
		name     string
		end      func(*testing.T, *rig)
		failOver bool
	}{
		{"the connection breaks", cut, false},
		{"the wait is cancelled", cancel, false},
		{"the standby takes over", cut, true},
	} {
		passed := t.Run(c.name, func(t *testing.T) {
			r := &rig{dsn: newDatabaseAt(t, pair.primary)}
			r.wire = regiontest.NewDBProxy(t, r.dsn)
			r.store, r.tracker, r.writer = r.open(t, r.wire.DSN, nil)
			r.run(t, r.writer)
			r.write(t)
			waitSuspicion(t, r, region.NoSuspicion) // or that commit may be the one that waits for the standby
			if err := pair.standby.Stop(t.Context()); err != nil {
				t.Fatal(err)
			}
			outcome := r.begin(t)
			r.waitForStandby(t, 1, outcome)
			c.end(t, r)
			r.waitForStandby(t, 2, outcome) // by the next session
			if count, err := r.store.Counter(t.Context(), "a"); err == nil && count != "1" || r.tracker.Local().Head.Seq != 1 {
				t.Errorf("clients see %s, %v, peers %+v", count, err, r.tracker.Local().Head)
			}
			want := "2"
			if c.failOver {
				pair.failOver(t)
				r.wire.Redirect(pgconn.NetworkAddress(r.address(t, pair.standby.DSN("postgres"))))
				want = "1"
			} else {
				pair.startStandby(t)
			}
			if err := <-outcome; c.failOver != errors.Is(err, region.ErrUnknownOutcome) || !c.failOver && err != nil {
				t.Errorf("the result is %v", err)
			}
			if count, err := r.store.Counter(t.Context(), "a"); err != nil || count != want {
				t.Errorf("after the result the counter is %s, %v, want %s", count, err, want)
			}
			if seq := r.tracker.Local().Head.Seq; !c.failOver && seq != 2 {
				t.Errorf("after the result the vector is at %d, want 2", seq)
			}
		})
		if !passed {
			return // the standby may be away
		}
	}
}

// The response to a commit is lost, and the next session finds the database without the commit. That shows that the
// commit failed only if the database is the same one, and was not rolled back (I1).
func TestOutcome_IsUnknownToAnOlderDatabase(t *testing.T) {
	t.Parallel()
	const without = `delete from entry where seq > 1; update log_head set ordinal = 1, seq = 1,
		checksum = (select substring(payload from length(payload) - 15) from entry), cycle = cycle - `
	for name, c := range map[string]struct {
		put  string
		want error
	}{
		"the same":         {without + "1", region.ErrUnavailable},
		"an older copy":    {without + "2", region.ErrUnknownOutcome},
		"another database": {without + "1, identity = 'the previous primary'", region.ErrUnknownOutcome},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRigWithPeer(t)
			r.claim(0, region.Checksum{})
			r.waitVerified(t)
			r.write(t)
			conn := r.sql(t)
			tx, err := conn.Begin(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			if _, err := tx.Exec(t.Context(), "select from log_head for update"); err != nil {
				t.Fatal(err)
			}
			outcome := r.begin(t)
			r.waitBlocked(t)
			r.wire.LimitBytes(-1, 0) // the commit has arrived, its response will not
			if err := tx.Rollback(t.Context()); err != nil {
				t.Fatal(err)
			}
			regiontest.Eventually(t, regiontest.Timeout, func() string {
				if n := number(t, conn, "select count(*) from outbox"); n != 2 {
					return "the entry is not committed"
				}
				return ""
			})
			r.mustExec(t, c.put)
			r.wire.LimitBytes(-1, -1)
			if err := <-outcome; !errors.Is(err, c.want) {
				t.Errorf("the result is %v, want %v", err, c.want)
			}
		})
	}
}

// A claim may have been let in just before the database turned out to be an older copy. It is not
// decided by that (I10).
func TestOutcome_AnOlderDatabaseLeadsNoHandle(t *testing.T) {
	t.Parallel()
	r := newRigWithPeer(t)
	r.claim(0, region.Checksum{})
	r.waitVerified(t)
	r.write(t)
	r.claim(50, region.Checksum{1})
	waitSuspicion(t, r, region.SuspectRollback)
	r.waitVerified(t) // of the next log
	for _, op := range []region.Op{region.ClaimHandle, region.ReleaseHandle} {
		result, err := r.writer.Do(t.Context(), region.Write{Op: op, Key: "h", Value: "ada"})
		if !errors.Is(err, region.ErrUnavailable) {
			t.Errorf("operation %d: %+v, %v", op, result, err)
		}
	}
	r.write(t)
}

// Only the writer's connection breaks. Readers wait for its next session, and then succeed.
func TestOutcome_ReadersOutliveTheWritersConnection(t *testing.T) {
	t.Parallel()
	r := newRig(t, nil)
	conn := r.sql(t)
	for n := range 5 {
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if _, err := r.writer.Do(t.Context(), incr("a")); err != nil {
				return err.Error() // it had no effect
			}
			return ""
		})
		number(t, conn, `select count(pg_terminate_backend(pid)) from pg_locks where locktype = 'advisory'
			and database = (select oid from pg_database where datname = current_database())`)
		for begun := time.Now(); time.Since(begun) < 300*time.Millisecond; {
			if count, err := r.store.Counter(t.Context(), "a"); err != nil || count != fmt.Sprint(n+1) {
				t.Fatalf("after %d writes the counter is %s, %v", n+1, count, err)
			}
		}
	}
}

// begin starts a write whose result arrives later.
func (r *rig) begin(t *testing.T) <-chan error {
	outcome := make(chan error, 1)
	go func() {
		_, err := r.writer.Do(t.Context(), incr("a"))
		outcome <- err
	}()
	return outcome
}

// waitForStandby waits until the writer waits for the standby, after so many entries that everybody
// can see.
func (r *rig) waitForStandby(t *testing.T, entries int64, outcome <-chan error) {
	t.Helper()
	conn := r.sql(t)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		select {
		case err := <-outcome:
			t.Fatalf("the standby is away, the result is %v", err)
		default:
		}
		waiting := number(t, conn, "select count(*) from pg_stat_activity where datname = current_database() and wait_event = 'SyncRep'")
		if n := number(t, conn, "select count(*) from outbox"); waiting != 1 || n != entries {
			return fmt.Sprintf("%d commits wait for the standby after %d entries, want 1 after %d", waiting, n, entries)
		}
		return ""
	})
}

func (r *rig) address(t *testing.T, dsn string) (host string, port uint16) {
	t.Helper()
	c, err := pgx.ParseConfig(dsn)
	if err != nil {
		t.Fatal(err)
	}
	return c.Host, c.Port
}
