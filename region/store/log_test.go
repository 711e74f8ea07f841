package store_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestMain(m *testing.M) { regiontest.Main(m) }

var (
	us  = crdt.Origin{Region: "us", Epoch: 1}
	us2 = crdt.Origin{Region: "us", Epoch: 2}
	eu  = crdt.Origin{Region: "eu", Epoch: 1}
	ap  = crdt.Origin{Region: "ap", Epoch: 1}
)

// open makes a database for us and a session on it.
func open(t *testing.T, partition uint64) (*store.Store, *store.Session) {
	t.Helper()
	return openAt(t, database(t), partition)
}

// database makes an empty database, and returns its address.
func database(t testing.TB) string {
	t.Helper()
	cluster, err := regiontest.Postgres()
	if err != nil {
		t.Fatal(err)
	}
	name := fmt.Sprintf("store_%d", time.Now().UnixNano())
	if err := cluster.CreateDatabase(t.Context(), name); err != nil {
		t.Fatal(err)
	}
	return cluster.DSN(name)
}

func openAt(t testing.TB, dsn string, partition uint64) (*store.Store, *store.Session) {
	t.Helper()
	return openWith(t, store.Config{DSN: dsn, EntriesPerPartition: partition})
}

func openWith(t testing.TB, cfg store.Config) (*store.Store, *store.Session) {
	t.Helper()
	cfg.Region = "us"
	s, err := store.Open(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	session, err := s.AcquireWriterSession(t.Context(), 3*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(session.Close)
	if err := session.ConfirmDurable(t.Context()); err != nil {
		t.Fatal(err)
	}
	session.EnableReads()
	return s, session
}

// entries makes the log of origin; entry i has a value of sizes[i] bytes.
func entries(origin crdt.Origin, sizes ...int) []*region.Entry {
	var log []*region.Entry
	var sum region.Checksum
	for i, size := range sizes {
		seq := uint64(i) + 1
		e := &region.Entry{Origin: origin, Seq: seq, FirstOrdinal: seq, CommittedAt: time.Unix(0, 0), Events: []region.Event{
			{Kind: region.ProfilePut, Key: "k", Value: strings.Repeat("x", size)},
		}}
		e.Encode(nil, sum)
		sum, log = e.Checksum, append(log, e)
	}
	return log
}

// save commits a log: the own one entry by entry, another one in one transaction.
func save(t *testing.T, s *store.Session, log []*region.Entry) {
	t.Helper()
	commits := []*store.Commit{commitOf(log)}
	if log[0].Origin == s.Head().Origin {
		commits = nil
		for _, e := range log {
			c := commitOf(nil)
			c.LocalEntries = []*region.Entry{e}
			commits = append(commits, c)
		}
	}
	for _, c := range commits {
		if err := s.Commit(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
}

// commitOf stores entries of another log.
func commitOf(log []*region.Entry) *store.Commit {
	rows := state.NewRows()
	c := &store.Commit{ReceivedEntries: log, Rows: rows, LedgerDelta: &state.NewTx("us", rows).Ledger}
	if len(log) > 0 {
		last := log[len(log)-1]
		c.Positions = map[crdt.Origin]region.LogProgress{last.Origin: {Stored: last.Seq, Checksum: last.Checksum}}
	}
	return c
}

// A page costs the same however long the log is, also before Postgres has analyzed it.
func TestLog_ReadsNoMoreThanAPage(t *testing.T) {
	_, session := open(t, 0)
	save(t, session, entries(eu, make([]int, 40_000)...))
	plan, err := session.PlanOfPage(t.Context(), eu)
	if err != nil || !strings.Contains(plan, "Index Scan using entry_eu") || strings.Contains(plan, "Bitmap") || strings.Contains(plan, "Sort") {
		t.Errorf("%v\n%s", err, plan)
	}
}
