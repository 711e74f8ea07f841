package simulation

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// both tests Postgres and the simulated database.
func both(t *testing.T, test func(t *testing.T, create func(t testing.TB, name string) server)) {
	t.Run("Postgres", func(t *testing.T) { test(t, newInPostgres) })
	t.Run("simulated", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { test(t, newSimulated) })
	})
}

// Whatever two regions do, and whatever happens to them, the simulated database responds to each call as Postgres does.
func TestStore_SimulationMatchesPostgres(t *testing.T) {
	tier.Full(t)
	for seed := range uint64(2) {
		var responses [][]string
		both(t, func(t *testing.T, create func(testing.TB, string) server) {
			responses = append(responses, play(t, seed, create))
		})
		for i := 0; !t.Failed() && i < len(responses[0]); i++ {
			if was, is := responses[0][i], responses[1][i]; was != is {
				t.Fatalf("with seed %d, after %s\nPostgres (-) and the simulation (+) differ:\n%s%s", seed, names(responses[0][:i+1]), missing("-", was, is), missing("+", is, was))
			}
		}
	}
}

// names are the first lines of the last few steps.
func names(results []string) (names []string) {
	for _, one := range results[max(0, len(results)-10):] {
		name, _, _ := strings.Cut(one, "\n")
		names = append(names, name)
	}
	return names
}

// missing lists the lines of a text that another lacks.
func missing(sign, text, other string) (lines string) {
	for line := range strings.Lines(text) {
		if !slices.Contains(strings.Split(other, "\n"), strings.TrimSuffix(line, "\n")) {
			lines += sign + " " + line
		}
	}
	return lines
}

// I12: the lock is one session's. Who has lost it without noticing changes nothing.
func TestStore_HasOneWriter(t *testing.T) {
	both(t, func(t *testing.T, create func(testing.TB, string) server) {
		ctx, server := t.Context(), create(t, "us")
		a, kill := server.start()
		b, _ := server.start()
		session := acquire(t, a)
		if _, err := a.Acquire(ctx, 100*time.Millisecond); !errors.Is(err, region.ErrUnavailable) || errors.Is(err, region.ErrFenced) {
			t.Errorf("the process of the last session gets %v, want %v", err, region.ErrUnavailable)
		}
		if _, err := b.Acquire(ctx, 100*time.Millisecond); !errors.Is(err, region.ErrFenced) {
			t.Errorf("another process gets %v, want %v", err, region.ErrFenced)
		}
		server.overtake()
		_, errJoin := session.BeginInstall(ctx)
		for what, err := range map[string]error{
			"commit": session.Commit(ctx, put("k", "old")), "epoch": session.BeginEpoch(ctx, 2, region.NoSuspicion),
			"suspicion": session.SetRollbackSuspicion(ctx, region.SuspectRollback), "join": errJoin,
		} {
			if !errors.Is(err, region.ErrFenced) {
				t.Errorf("%s: %v, want %v", what, err, region.ErrFenced)
			}
		}
		kill()
		next := acquire(t, b)
		if value, _, ok, err := b.Profile(ctx, "k"); ok || err != nil || next.Head().Origin.Epoch != 1 || next.RollbackSuspicion() == region.SuspectRollback {
			t.Errorf("the old session has written %q, %v, epoch %d, suspicion %v", value, err, next.Head().Origin.Epoch, next.RollbackSuspicion())
		}
		next.Close()
	})
}

// The writer plans on rows that it remembers, also while the database is away. What it then sends did not happen.
func TestStore_PlansWithoutTheDatabase(t *testing.T) {
	both(t, func(t *testing.T, create func(testing.TB, string) server) {
		server := create(t, "us")
		s, _ := server.start()
		session := acquire(t, s)
		must(t, session.Commit(t.Context(), put("k", "1")))
		must(t, session.LoadReadSet(t.Context(), put("k", "").Rows)) // from now on it knows which keys there are
		server.crash()
		c, head := put("k", "2"), session.Head()
		if err := session.LoadReadSet(t.Context(), c.Rows); err != nil || c.Rows.Profile["k"].New.Value != "1" {
			t.Errorf("the writer plans on %+v, %v", c.Rows.Profile["k"], err)
		}
		e := &region.Entry{Origin: head.Origin, Seq: 1, FirstOrdinal: 1, CommittedAt: time.Unix(0, 0)}
		e.Encode(nil, head.Checksum)
		c.LocalEntries = []*region.Entry{e}
		if err := session.Commit(t.Context(), c); !errors.Is(err, store.ErrUnknownOutcome) {
			t.Errorf("the commit: %v, want %v", err, store.ErrUnknownOutcome)
		}
		session.Close()
		session = acquire(t, s)
		if wrote, err := session.WasCommitted(e, head); wrote || err != nil {
			t.Errorf("wrote %t, %v", wrote, err)
		}
		session.Close()
	})
}

// A snapshot shows one moment, however long it is read.
func TestStore_SnapshotsShowOneMoment(t *testing.T) {
	both(t, func(t *testing.T, create func(testing.TB, string) server) {
		s, _ := create(t, "us").start()
		session := acquire(t, s)
		must(t, session.Commit(t.Context(), put("a", "1")))
		must(t, s.Snapshot(t.Context(), func(snapshot writer.Snapshot) error {
			must(t, session.Commit(t.Context(), put("b", "2")))
			for row, err := range snapshot.Rows {
				if row.Key != "a" || err != nil {
					t.Errorf("it has %+v, %v, which was written later", row, err)
				}
			}
			return nil
		}))
		session.Close()
	})
}

func acquire(t testing.TB, s writer.Store) writer.Session {
	t.Helper()
	session, err := s.Acquire(t.Context(), 10*time.Second)
	must(t, err)
	must(t, session.ConfirmDurable(context.Background()))
	session.EnableReads()
	return session
}

// put is a commit that sets a profile.
func put(key, value string) *store.Commit {
	c := &store.Commit{Rows: state.NewRows(), LedgerDelta: &state.LedgerDelta{}}
	now := crdt.Register{Value: value, Meta: crdt.Meta{Stamp: 1, Origin: crdt.Origin{Region: "us", Epoch: 1}, Seq: 1, Ordinal: uint64(len(value))}}
	c.Rows.Profile[key] = &state.RowChange[crdt.Register]{New: now}
	return c
}
