package store_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// Who finds in the database what a commit did, since a set is too large to be remembered, learns of it
// when the other rows have changed in memory too (I6).
func TestSession_ReadersSeeNoEffectBeforeItsCause(t *testing.T) {
	dsn := database(t)
	s, session := openAt(t, dsn, 1<<16)
	exec(t, dsn, "insert into tags select 'large', 'tag' || i, 'eu', i, 1 from generate_series(1, 300) i")
	rows := remembered(t, dsn, s, session, "before")
	rows.Profile["k"].New.Value = "cause"
	session.DuringCommit(rows, func() {
		exec(t, dsn, `begin; insert into tags values ('large', 'effect', 'us', 1, 1); update log_head set cycle = cycle + 1; commit`)
		ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
		defer cancel()
		if tags, err := s.Tags(ctx, "large"); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("before the commit is known a reader has %d tags, %v", len(tags), err)
		}
		wantProfile(t, s, "before")
	})
	if tags, err := s.Tags(t.Context(), "large"); err != nil || !slices.Contains(tags, "effect") {
		t.Errorf("then a reader has %d tags, %v", len(tags), err)
	}
	wantProfile(t, s, "cause")
}

// A session learns which keys there are while it writes others, and then no reader asks the
// database for one that nobody wrote.
func TestSession_LearnsWhichKeysThereAre(t *testing.T) {
	dsn := database(t)
	s, session := openAt(t, dsn, 1<<16)
	exec(t, dsn, `insert into profile select 'k' || i, 'x', 1, 'eu', 1, i from generate_series(10000, 14999) i`)
	exec(t, dsn, `insert into tags select 'k' || i, tag, 'eu', i, 1 from generate_series(10000, 14999) i, unnest(array['a', 'b']) tag`)
	var keys []string
	for i := range 5000 {
		keys = append(keys, fmt.Sprint("k", 10000+i))
	}
	r := rand.New(rand.NewPCG(1, 1))
	for commits := 0; !session.KnowsAllKeys(); commits++ {
		if commits == 5000 {
			t.Fatal("after 5,000 transactions it does not know them yet")
		}
		rows, key := state.NewRows(), fmt.Sprintf("k%dx%d", 10000+r.IntN(5000), commits)
		keys = append(keys, key)
		group := []region.Write{{Op: region.PutProfile, Key: key, Value: "1"}, {Op: region.AddTag, Key: key, Member: "b"}}
		for i := range group {
			rows.AddWriteReads(&group[i])
		}
		if err := session.LoadReadSet(t.Context(), rows); err != nil {
			t.Fatal(err)
		}
		if err := session.Commit(t.Context(), plan(t, session, rows, group)); err != nil {
			t.Fatal(err)
		}
	}
	for _, key := range keys {
		if session.Lacks(key) {
			t.Fatalf("%s is taken for absent", key)
		}
	}
	exec(t, dsn, "insert into profile values ('k', 'nobody asks for it', 1, 'eu', 1, 1)")
	if value, _, ok, err := s.Profile(t.Context(), "k"); ok || err != nil {
		t.Errorf("a reader asked the database for a key that nobody wrote, and has %q, %v", value, err)
	}
}

// Of a set that is too large to be remembered a session finds the tag that it needs, with all of
// its dots, wherever it is.
func TestSession_FindsATagOfALargeSet(t *testing.T) {
	dsn := database(t)
	_, session := openAt(t, dsn, 1<<16)
	exec(t, dsn, `insert into tags select 'large', to_char(i, 'fm0000'), origin, i, 1 from generate_series(1, 300) i, unnest(array['eu', 'ap']) origin`)
	for range 2 { // the second time it knows that the set is large
		for _, tag := range []string{"0001", "0129", "0300", "0301"} { // of the 129th the first 257 rows have half
			rows, want := state.NewRows(), 2
			if tag == "0301" {
				want = 0
			}
			rows.AddWriteReads(&region.Write{Op: region.AddTag, Key: "large", Member: tag})
			if err := session.LoadReadSet(t.Context(), rows); err != nil {
				t.Fatal(err)
			}
			if got := rows.Tags[state.Member{Key: "large", Name: tag}].New; len(got) != want {
				t.Errorf("tag %s has %v, want %d dots", tag, got, want)
			}
		}
	}
}

func plan(t *testing.T, session *store.Session, rows *state.Rows, group []region.Write) *store.Commit {
	t.Helper()
	head := session.Head()
	p := state.NewPlan(state.NewTx("us", rows), region.Entry{
		Origin: head.Origin, Seq: head.Seq + 1, Deps: crdt.Vector{head.Origin: head.Seq}, FirstOrdinal: head.Ordinal + 1, CommittedAt: time.Now(),
	}, head.MaxPurgedStamp, state.HLC)
	for i := range group {
		if _, err := p.PlanWrite(&group[i]); err != nil && !errors.Is(err, text.ErrPlace) {
			t.Fatal(err)
		}
	}
	for _, doc := range rows.Text {
		doc.Collect(crdt.Vector{head.Origin: head.Seq / 2}, 3)
	}
	c := &store.Commit{Rows: rows, LedgerDelta: &p.Ledger}
	if len(p.Entry.Events) > 0 {
		p.Entry.Encode(nil, head.Checksum)
		c.LocalEntries = []*region.Entry{&p.Entry}
	}
	return c
}

// Nobody reads from memory what another process may have changed since.
func TestSession_ClosedLeavesNothingToReaders(t *testing.T) {
	dsn := database(t)
	s, session := openAt(t, dsn, 1<<16)
	rows := state.NewRows()
	put := []region.Write{{Op: region.PutProfile, Key: "k", Value: "1"}, {Op: region.IncrCounter, Key: "k", Amount: 1}}
	for i := range put {
		rows.AddWriteReads(&put[i])
	}
	if err := session.Commit(t.Context(), plan(t, session, rows, put)); err != nil {
		t.Fatal(err)
	}
	read := func(wantValue, wantCount string) {
		t.Helper()
		value, _, _, err := s.Profile(t.Context(), "k")
		count, errCount := s.Counter(t.Context(), "k")
		if err != nil || errCount != nil || value != wantValue || count != wantCount {
			t.Errorf("profile %q, %v, counter %q, %v, want %s and %s", value, err, count, errCount, wantValue, wantCount)
		}
	}
	exec(t, dsn, "update profile set value = '2'")
	exec(t, dsn, "update counter set p = 2")
	read("1", "1") // from memory, or the next line shows nothing
	session.Close()
	read("2", "2")
}

// remembered puts a profile and has a reader see that it comes from memory.
func remembered(t *testing.T, dsn string, s *store.Store, session *store.Session, value string) *state.Rows {
	t.Helper()
	rows := state.NewRows()
	put := region.Write{Op: region.PutProfile, Key: "k", Value: value}
	rows.AddWriteReads(&put)
	if err := session.LoadReadSet(t.Context(), rows); err != nil {
		t.Fatal(err)
	}
	if err := session.Commit(t.Context(), plan(t, session, rows, []region.Write{put})); err != nil {
		t.Fatal(err)
	}
	exec(t, dsn, "update profile set value = 'in the database'")
	wantProfile(t, s, value)
	return rows
}

func wantProfile(t *testing.T, s *store.Store, want string) {
	t.Helper()
	if got, _, _, err := s.Profile(t.Context(), "k"); err != nil || got != want {
		t.Errorf("a reader has %q, %v, want %q", got, err, want)
	}
}

// A join may change any row.
func TestSession_AJoinLeavesNothingToReaders(t *testing.T) {
	dsn := database(t)
	s, session := openAt(t, dsn, 1<<16)
	remembered(t, dsn, s, session, "1")
	j, err := session.BeginSnapshotInstall(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	wantProfile(t, s, "in the database")
	j.Rollback(t.Context())
	wantProfile(t, s, "in the database")
}

// What readers saw while a join ran is not what it left.
func TestSession_RowsReadDuringAnInstallAreEvicted(t *testing.T) {
	dsn := database(t)
	s, session := openAt(t, dsn, 1<<16)
	remembered(t, dsn, s, session, "1")
	j, err := session.BeginSnapshotInstall(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	rows := state.NewRows()
	joined := crdt.Register{Value: "joined", Meta: crdt.Meta{Stamp: 1 << 62, Origin: eu, Seq: 1, Ordinal: 1}}
	rows.Profile["k"] = &state.RowChange[crdt.Register]{New: joined}
	if err := j.WriteRows(t.Context(), rows, new(state.LedgerDelta)); err != nil {
		t.Fatal(err)
	}
	wantProfile(t, s, "in the database")
	if err := j.Commit(t.Context(), nil, 1); err != nil {
		t.Fatal(err)
	}
	wantProfile(t, s, "joined")
	planned := state.NewRows()
	planned.AddWriteReads(&region.Write{Op: region.PutProfile, Key: "k"})
	if err := session.LoadReadSet(t.Context(), planned); err != nil || planned.Profile["k"].New != joined {
		t.Errorf("the session plans on %+v, %v", planned.Profile["k"].New, err)
	}
}

// What a commit of unknown outcome may have written is read from the database.
func TestSession_AnUnknownOutcomeLeavesNothingToReaders(t *testing.T) {
	dsn := database(t)
	s, session := openAt(t, dsn, 1<<16)
	rows := remembered(t, dsn, s, session, "1")
	exec(t, dsn, `select pg_terminate_backend(pid) from pg_locks where locktype = 'advisory' and granted
		and database = (select oid from pg_database where datname = current_database())`)
	c := &store.Commit{Rows: rows, LedgerDelta: new(state.LedgerDelta)}
	if err := session.Commit(t.Context(), c); !errors.Is(err, store.ErrUnknownOutcome) {
		t.Fatalf("the commit on a dead session: %v", err)
	}
	wantProfile(t, s, "in the database")
}
