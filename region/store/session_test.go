package store_test

import (
	"cmp"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// After a failover readers are connected to a database that another has taken the place of.
// What they read there is neither shown nor planned on by the next session (I7). Here the next
// connections, and no others, are led to other tables.
func TestAcquire_ReadersFollowTheWriterToAnotherDatabase(t *testing.T) {
	dsn := database(t)
	s, session := openAt(t, dsn, 1<<16)
	rows, incr := state.NewRows(), region.Write{Op: region.IncrCounter, Key: "k", Amount: 1}
	rows.AddWriteReads(&incr)
	if err := session.Commit(t.Context(), plan(t, session, rows, []region.Write{incr})); err != nil {
		t.Fatal(err)
	}
	session.Close()
	wantCounter(t, s, "1")
	exec(t, dsn, "create schema another")
	exec(t, dsn, `do $$ begin execute format('alter database %I set search_path = another', current_database()); end $$`)
	session, err := s.AcquireWriterSession(t.Context(), 3*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	session.EnableReads()
	wantCounter(t, s, "")
}

// A process that finds an older copy may die before it ends the log. The next one must end it (I14, I18).
func TestSetSuspicion_MarksARollbackUntilAnEpochBegins(t *testing.T) {
	s, session := openAt(t, database(t), 1<<16)
	wantMoved := func(after error, want bool) {
		t.Helper()
		session.Close()
		next, err := s.AcquireWriterSession(t.Context(), 3*time.Second)
		if err = cmp.Or(after, err); err != nil {
			t.Fatal(err)
		}
		if session = next; (session.DatabaseMismatchReason() != "") != want {
			t.Errorf("Moved is %q, want a reason: %t", session.DatabaseMismatchReason(), want)
		}
	}
	wantMoved(session.SetRollbackSuspicion(t.Context(), region.SuspectUnconfirmedLogs), false)
	wantMoved(session.SetRollbackSuspicion(t.Context(), region.SuspectRollback), true)
	wantMoved(session.BeginEpoch(t.Context(), 2, region.SuspectRollback), false)
	session.Close()
}

func wantCounter(t *testing.T, s *store.Store, want string) {
	t.Helper()
	if got, err := s.Counter(t.Context(), "k"); err != nil || got != want {
		t.Errorf("a reader has %s, %v, want %s", got, err, want)
	}
}
