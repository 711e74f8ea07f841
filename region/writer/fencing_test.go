package writer_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// I12: a process that lost its lock without noticing, because it was paused, wakes up and runs a merge,
// after another one has written or while it does. Nothing of the merge is written.
func TestFence_AnOldProcessThatMergesIsRefused(t *testing.T) {
	for name, meanwhile := range map[string]bool{"after another has written": false, "while another writes": true} {
		t.Run(name, func(t *testing.T) {
			r, ctx := &rig{dsn: newDatabase(t)}, t.Context()
			old := acquire(t, r.dsn)
			if err := old.Commit(ctx, emptyCommit()); err != nil {
				t.Fatal(err)
			}
			// Another session writes, behind the old one's back and without its lock, as one
			// would that holds the lock of a failed-over copy.
			other, err := r.sql(t).Begin(ctx)
			if err == nil {
				_, err = other.Exec(ctx, "select advance_head(epoch, cycle, gen_random_uuid(), seq, ordinal, checksum, clock) from log_head")
			}
			if err == nil && !meanwhile {
				err = other.Commit(ctx)
			}
			if err != nil {
				t.Fatal(err)
			}

			merge := emptyCommit()
			eu := crdt.Origin{Region: "eu", Epoch: 1}
			merge.Positions = map[crdt.Origin]region.LogProgress{eu: {Stored: 7, Applied: 7, Ordinal: 7}}
			outcome := make(chan error, 1)
			go func() { outcome <- old.Commit(ctx, merge) }()
			if meanwhile {
				r.waitBlocked(t)
				if err := other.Commit(ctx); err != nil {
					t.Fatal(err)
				}
			}
			if err := <-outcome; !errors.Is(err, region.ErrFenced) {
				t.Errorf("the old process's merge: %v, want %v", err, region.ErrFenced)
			}
			if n := number(t, r.sql(t), "select count(*) from positions"); n != 0 {
				t.Errorf("%d positions written by the old process", n)
			}
		})
	}
}

// I1, I12: the client of a commit dies while the database still works on it. The next session waits for the commit to
// end, and reports its outcome to the waiting caller.
func TestFence_ACommitThatFinishesAfterItsClientDied(t *testing.T) {
	for name, wins := range map[string]bool{"commits": true, "is aborted": false} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, nil)
			if _, err := r.writer.Do(t.Context(), incr("a")); err != nil {
				t.Fatal(err)
			}
			holder := r.sql(t)
			tx, err := holder.Begin(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = tx.Rollback(context.Background()) }()
			if _, err := tx.Exec(t.Context(), "select from log_head for update"); err != nil {
				t.Fatal(err)
			}
			outcome := make(chan error, 1)
			go func() {
				_, err := r.writer.Do(context.Background(), incr("a"))
				outcome <- err
			}()
			backend := r.waitBlocked(t)
			r.wire.SimulateClientCrash(t)
			if !wins {
				number(t, r.sql(t), "select pg_terminate_backend($1)::int", backend)
			}
			select {
			case err := <-outcome:
				if wins {
					t.Fatalf("returned %v before the outcome was known", err)
				}
				outcome <- err
			case <-time.After(500 * time.Millisecond):
			}
			if err := tx.Rollback(t.Context()); err != nil {
				t.Fatal(err)
			}
			err = <-outcome
			value := number(t, r.sql(t), "select value from counter_value where key = 'a'")
			entries := number(t, r.sql(t), "select count(*) from outbox")
			if wins && (err != nil || value != 2 || entries != 2) {
				t.Errorf("result %v, counter %d, %d entries; the commit had finished", err, value, entries)
			}
			if !wins && (!errors.Is(err, region.ErrUnavailable) || value != 1 || entries != 1) {
				t.Errorf("result %v, counter %d, %d entries; the commit was aborted", err, value, entries)
			}
		})
	}
}

// A database of another region is refused, whatever it is asked.
func TestAcquire_RefusesAnotherRegionsDatabase(t *testing.T) {
	r := &rig{dsn: newDatabase(t)}
	acquire(t, r.dsn).Close()
	s, err := store.Open(t.Context(), store.Config{DSN: r.dsn, Region: "eu"})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if _, err := s.AcquireWriterSession(t.Context(), time.Second); !errors.Is(err, store.ErrOtherRegion) {
		t.Errorf("got %v, want %v", err, store.ErrOtherRegion)
	}
}

func emptyCommit() *store.Commit {
	rows := state.NewRows()
	return &store.Commit{Rows: rows, LedgerDelta: &state.NewTx("us", rows).Ledger}
}

func acquire(t *testing.T, dsn string) *store.Session {
	t.Helper()
	s, err := store.Open(t.Context(), store.Config{DSN: dsn, Region: "us"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	session, err := s.AcquireWriterSession(t.Context(), 3*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(session.Close)
	return session
}

// waitBlocked waits until the writer's backend waits for a lock, and returns its pid.
func (r *rig) waitBlocked(t *testing.T) (pid int64) {
	t.Helper()
	conn := r.sql(t)
	regiontest.Eventually(t, 5*time.Second, func() string {
		pid = number(t, conn, `select coalesce(max(pid), 0) from pg_stat_activity
			where datname = current_database() and wait_event_type = 'Lock' and query like '%advance_head%'`)
		if pid == 0 {
			return "the writer does not wait for the lock"
		}
		return ""
	})
	return pid
}
