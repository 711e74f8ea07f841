package store_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// versionedTables lists the tables whose rows commits update.
var versionedTables = []string{"log_head", "ledger", "positions", "profile", "counter", "tags", "prefs", "prefs_packed", "handle", "text_run", "stock", "life", "erasure"}

// headRig is a session whose commits do not wait for the disk.
type headRig struct {
	*store.Session
	t   *testing.T
	dsn string
}

func newHeadRig(t *testing.T) headRig {
	t.Helper()
	r := headRig{t: t, dsn: database(t)}
	_, r.Session = openAt(t, r.dsn, 1<<16)
	r.exec("set synchronous_commit = off")
	return r
}

func (r headRig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r headRig) exec(sql string) {
	r.t.Helper()
	_, err := r.Conn().Exec(r.t.Context(), sql)
	r.must(err)
}

// holdSnapshot keeps all row versions from now on, as a dump does.
func (r headRig) holdSnapshot() (release func() error) {
	tx := begin(r.t, r.dsn)
	_, err := tx.ExecContext(r.t.Context(), "set transaction isolation level repeatable read; select 1")
	r.must(err)
	return tx.Rollback
}

// commit stores the writes and a new position of eu. Its timestamps are the same in every run.
func (r headRig) commit(writes ...region.Write) {
	r.t.Helper()
	rows, head := state.NewRows(), r.Head()
	rows.Context = state.TxContext{Now: time.Now(), Applied: crdt.Vector{us: head.Seq}, Format: head.MaxAppliedFormat}
	for i := range writes {
		rows.AddWriteReads(&writes[i])
	}
	r.must(r.LoadReadSet(r.t.Context(), rows))
	p := state.NewPlan(state.NewTx("us", rows), region.Entry{
		Origin: us, Seq: head.Seq + 1, Deps: crdt.Vector{us: head.Seq}, FirstOrdinal: head.Ordinal + 1, CommittedAt: time.Unix(1_800_000_000, 0),
	}, head.MaxPurgedStamp, state.HLC)
	p.EscrowAccounts.Own = us
	for i := range writes {
		_, err := p.PlanWrite(&writes[i])
		r.must(err)
	}
	p.Entry.Encode(nil, head.Checksum)
	positions := map[crdt.Origin]region.LogProgress{eu: {Stored: head.Seq + 1, Applied: head.Seq, Ordinal: 3 * head.Seq}}
	r.must(r.Commit(r.t.Context(), &store.Commit{LocalEntries: []*region.Entry{&p.Entry}, Rows: rows, LedgerDelta: &p.Ledger, Positions: positions}))
}

// writesOfAllClasses returns writes that insert rows in round 0, and update them in later rounds.
func writesOfAllClasses(key string, round int) []region.Write {
	value := fmt.Sprint(round)
	erasure := region.Write{Op: region.StartErasure, Key: key, Erasure: &region.Erasure{Stage: region.StageDeleting, Subject: region.Subject{Keys: []string{"other"}}}}
	if round > 0 {
		erasure.Op = region.FinishErasureStage
	}
	return []region.Write{
		{Op: region.PutProfile, Key: key, Value: value, Expires: region.ExpiryAt(time.Date(2100+round, 1, 1, 0, 0, 0, 0, time.UTC))},
		{Op: region.IncrCounter, Key: key, Amount: 2},
		{Op: region.AddTag, Key: key, Member: "tag"},
		{Op: region.PatchPrefs, Key: key, Fields: []region.Field{{Name: "kept", Value: value}, {Name: "toggled", Value: []string{value, ""}[round%2], Null: round%2 == 1}}},
		{Op: []region.Op{region.ClaimHandle, region.ReleaseHandle}[round%2], Key: key, Value: "u1"},
		edit(key, 0, min(round, 1), "ab"),
		{Op: region.AddStock, Key: key, Amount: 5},
		erasure,
	}
}

func TestPing_UsesNewestFirstWhileASnapshotIsOpen(t *testing.T) {
	r := newHeadRig(t)
	commitAndPing := func() (strategy string) {
		for range store.CommitsBetweenHeadChecks {
			r.must(r.Commit(t.Context(), commitOf(nil)))
		}
		if r.must(r.Ping(t.Context())); r.UsesNewestFirst() {
			return "commits use NewestFirst"
		}
		return ""
	}
	// A transaction in another database of the server may keep row versions for a while too.
	regiontest.Eventually(t, regiontest.Timeout, commitAndPing)
	release := r.holdSnapshot()
	for range 3 {
		commitAndPing()
		if r.must(r.Ping(t.Context())); !r.UsesNewestFirst() { // A Ping without new commits must keep the strategy.
			t.Fatal("commits do not use NewestFirst beside an open snapshot")
		}
	}
	r.must(release())
	regiontest.Eventually(t, regiontest.Timeout, commitAndPing)
}

func TestNewestFirst_StoresTheSameRows(t *testing.T) {
	usual, newest := newHeadRig(t), newHeadRig(t)
	newest.holdSnapshot()
	newest.SetNewestFirst(true)
	for _, r := range []headRig{usual, newest} {
		r.commit(writesOfAllClasses("a", 0)...)
		for round := range 3 {
			r.commit(append(writesOfAllClasses("a", round+1), writesOfAllClasses("b", round)...)...)
			r.must(r.EnablePacking(t.Context())) // The rounds update fields, pack them, and update packed rows.
		}
		for _, class := range []region.Class{region.Profile, region.Counter, region.Tags, region.Prefs, region.Text} {
			r.commit(region.Write{Op: region.DeleteRecord, RecordClass: class, Key: "b"})
		}
	}
	for _, table := range append([]string{"entry"}, versionedTables...) {
		query := "select string_agg(r, ' ' order by r) from (select (to_jsonb(t) - '{writer,identity,since}'::text[])::text r from " + table + " t) rows"
		var want string
		usual.must(usual.Conn().QueryRow(t.Context(), query).Scan(&want)) // The scan fails if the table is empty.
		wantText(t, newest.dsn, query, want)
	}
	wantText(t, newest.dsn, `select concat_ws(' ', value, p, total, stored, applied)
		from profile join counter using (key) join stock using (key), positions where key = 'a'`, "3 8 20 9 8")
}

// An update that is not heap-only (HOT) still visits all versions, to check that the key is unique. So these writes change
// no indexed column, and the cheaper of two commits counts, because the other may have filled a page.
func TestNewestFirst_DoesNotVisitOldVersions(t *testing.T) {
	r := newHeadRig(t)
	r.holdSnapshot()
	r.SetNewestFirst(true)
	writes := func(round int) []region.Write {
		writes := writesOfAllClasses("a", 2*round)[:4]
		writes[0].Expires = writesOfAllClasses("a", 0)[0].Expires
		return writes
	}
	r.commit(writes(0)...)
	columns := map[string]string{"log_head": "seq", "ledger": "lost", "positions": "stored", "profile": "seq", "counter": "p", "tags": "seq", "prefs": "seq", "life": "seq"}
	for table, column := range columns {
		r.exec(fmt.Sprintf(`do $$ declare versions tid[] = array(select ctid from %[1]s); begin for i in 1..4000 loop
			with u as (update %[1]s set %[2]s = %[2]s where ctid = any(versions) returning ctid) select array_agg(ctid) into versions from u;
			end loop; end $$`, table, column))
	}
	buffersOfCommit := func(round int) map[string]int {
		r.exec("begin") // Postgres does not reset the counters within a transaction.
		defer r.exec("commit")
		buffers := map[string]int{}
		count := func() {
			for table := range columns {
				var n int
				r.must(r.Conn().QueryRow(t.Context(), "select pg_stat_get_xact_blocks_fetched($1::text::regclass)", table).Scan(&n))
				buffers[table] = n - buffers[table]
			}
		}
		count()
		r.commit(writes(round)...)
		count()
		return buffers
	}
	r.commit(writes(1)...) // This commit fills the row cache.
	newest := buffersOfCommit(2)
	for table, n := range buffersOfCommit(3) {
		newest[table] = min(newest[table], n)
	}
	r.SetNewestFirst(false)
	for table, usual := range buffersOfCommit(4) {
		t.Logf("%s: %d buffers instead of %d", table, newest[table], usual)
		if newest[table] == 0 || 3*newest[table] > usual {
			t.Errorf("NewestFirst does not save two thirds of the buffers of %s", table)
		}
	}
}

// The other process commits while the session's update waits for the row of log_head (I12).
func TestCommit_IsFencedByAConcurrentUpdate(t *testing.T) {
	r := newHeadRig(t)
	r.holdSnapshot()
	r.exec("set lock_timeout = 0")
	waiting := fmt.Sprintf("select cardinality(pg_blocking_pids(%d))", r.Conn().PgConn().PID())
	for _, newestFirst := range []bool{false, true} {
		r.SetNewestFirst(newestFirst)
		for column, want := range map[string]error{"cycle": region.ErrFenced, "epoch": region.ErrFenced, "doubt": nil} {
			other, result := begin(t, r.dsn), make(chan error, 1)
			_, err := other.ExecContext(t.Context(), fmt.Sprintf("update log_head set %s = %[1]s + 1", column))
			r.must(err)
			go func() { result <- r.Commit(t.Context(), commitOf(nil)) }()
			regiontest.Eventually(t, regiontest.Timeout, func() string {
				if number(t, r.dsn, waiting) == 0 {
					return "the commit does not wait for the row"
				}
				return ""
			})
			r.must(other.Commit())
			during := <-result
			if after := r.Commit(t.Context(), commitOf(nil)); !errors.Is(during, want) || !errors.Is(after, want) {
				t.Fatalf("NewestFirst %t: commits during and after a change of %s return %v and %v, want %v", newestFirst, column, during, after, want)
			}
			r.exec(fmt.Sprintf("update log_head set %s = %[1]s - 1", column))
			wantText(t, r.dsn, "select cycle::text from log_head", fmt.Sprint(r.Head().CommitCount))
		}
	}
}

func TestCommit_OverwritesRowsInsertedByHand(t *testing.T) {
	r, rows := newHeadRig(t), state.NewRows()
	writes := make([]region.Write, 20)
	for i := range writes {
		writes[i] = region.Write{Op: region.PutProfile, Key: fmt.Sprint("k", i), Value: "1"}
		rows.AddWriteReads(&writes[i])
	}
	r.must(r.LoadReadSet(t.Context(), rows))
	exec(t, r.dsn, "insert into profile values ('k7', 'by hand', 1, 'eu', 1, 1)")
	r.must(r.Commit(t.Context(), plan(t, r.Session, rows, writes)))
	wantText(t, r.dsn, "select concat_ws(' ', count(*), (select sum(committed) from ledger), (select count(*) from entry)) from profile where value = '1'", "20 20 1")
}
