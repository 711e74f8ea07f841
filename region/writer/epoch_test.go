package writer_test

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

var (
	us = crdt.Origin{Region: "us", Epoch: 1}
	eu = crdt.Origin{Region: "eu", Epoch: 1}
)

// newRigWithPeer is newRig for a region that has a peer, eu.
func newRigWithPeer(t *testing.T) *rig {
	t.Helper()
	r := rigWithPeer(t, newDatabase(t))
	r.run(t, r.writer)
	return r
}

func rigWithPeer(t *testing.T, dsn string) *rig {
	t.Helper()
	r := &rig{dsn: dsn, wire: regiontest.NewDBProxy(t, dsn)}
	r.store, r.tracker, r.writer = r.open(t, r.wire.DSN, nil)
	r.tracker.SetMembership(region.World{Regions: []string{"eu"}})
	return r
}

// claim has eu say how much it stores of the log of us, and with which checksum, whatever us
// has asked last.
func (r *rig) claim(stored uint64, sum region.Checksum) {
	now := time.Now()
	r.tracker.ObserveReport(region.Report{
		Origin: eu, Stored: crdt.Vector{us: stored}, Applied: crdt.Vector{us: stored}, SentAt: now,
		Checksums: map[crdt.Origin]region.Checksum{us: sum},
		Echoes:    map[string]region.ReportEcho{"us": {Instance: "us", FreshnessRound: math.MaxUint64, SentAt: now, ReceivedAt: now}},
	})
}

// waitVerified waits until the log is the writer's to go on with.
func (r *rig) waitVerified(t *testing.T) *position.LocalState {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if !r.tracker.Local().OwnLogState.Permits(recovery.MayAppendToLog) {
			return "the log is not verified"
		}
		return ""
	})
	return r.tracker.Local()
}

func (r *rig) write(t *testing.T) region.Result {
	t.Helper()
	result, err := r.writer.Do(t.Context(), incr("a"))
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// Nothing is appended until every peer has acknowledged the process, and then the log continues (I14).
func TestEpoch_GoesOnWhenEveryPeerAgrees(t *testing.T) {
	r := newRigWithPeer(t)
	if _, err := r.writer.Do(t.Context(), incr("a")); err == nil {
		t.Error("a write was acknowledged before the peer had reported")
	}
	r.claim(0, region.Checksum{})
	r.waitVerified(t)
	if p := r.write(t).Position; p.Origin != us || p.Seq != 1 {
		t.Errorf("the first write is %v", p)
	}
}

// With a peer that says nothing the log ends at the first write: the peer may store
// more of it. Two copies that do so go on under different names.
func TestEpoch_EndsWhenAPeerIsSilent(t *testing.T) {
	tier.Full(t)
	begun := map[crdt.Origin]bool{}
	for range 2 {
		r := newRigWithPeer(t)
		var result region.Result
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			var err error
			if result, err = r.writer.Do(t.Context(), incr("a")); err != nil {
				return err.Error()
			}
			return ""
		})
		if result.Position.Origin.Epoch < 2 || result.Position.Seq != 1 {
			t.Errorf("the first write is %v", result.Position)
		}
		begun[result.Position.Origin] = true
	}
	if len(begun) != 2 {
		t.Errorf("two copies went on as %v", begun)
	}
}

// A peer that stores more of the log, or something else, ends it before any write; the
// old log is kept as one of many, with its entries.
func TestEpoch_EndsWhenAPeerShowsARollback(t *testing.T) {
	for name, claim := range map[string]func(*rig, region.LogHead){
		"with more entries":      func(r *rig, h region.LogHead) { r.claim(h.Seq+1, region.Checksum{1}) },
		"with another last":      func(r *rig, h region.LogHead) { r.claim(h.Seq, region.Checksum{1}) },
		"with another before it": func(r *rig, h region.LogHead) { r.claim(h.Seq-1, region.Checksum{1}) },
	} {
		t.Run(name, func(t *testing.T) {
			r := rigWithPeer(t, newDatabase(t))
			stop := r.start(t, r.writer)
			r.claim(0, region.Checksum{})
			r.waitVerified(t)
			for range 3 {
				r.write(t)
			}
			head := r.tracker.Local().Head
			stop()
			second := rigWithPeer(t, r.dsn)
			second.run(t, second.writer)
			claim(second, head)
			regiontest.Eventually(t, regiontest.Timeout, func() string {
				if o := second.tracker.Local().Origin; o.Epoch != 2 {
					return "the log is still " + o.String()
				}
				return ""
			})
			if local := second.tracker.Local(); local.Stored[us] != 3 || local.Head.Seq != 0 {
				t.Errorf("the old log is at %d, the new one at %d", local.Stored[us], local.Head.Seq)
			}
			if n := number(t, r.sql(t), "select count(*) from inbox where origin = 'us'"); n != 3 {
				t.Errorf("%d entries of the old log are kept, want 3", n)
			}
			want := uint32(2)
			if name == "with more entries" { // which the peer has applied, and this region not yet
				want = crdt.FirstUnsynced
			}
			if p := second.write(t).Position; p.Origin.Epoch != want || p.Seq != 1 {
				t.Errorf("the next write is %v", p)
			}
		})
	}
}

// The database is restored under a running process: from older files, whose last session even belongs to that process,
// or from a dump.
func TestEpoch_EndsWhenTheDatabaseIsPutBack(t *testing.T) {
	const older = `
		update log_head set cycle = cycle - 2, seq = 1, ordinal = 1;
		delete from outbox where seq > 1`
	for name, put := range map[string]string{
		"older files":                         older,
		"older files with all of its entries": "update log_head set cycle = cycle - 1",
		"a dump":                              "update log_head set identity = 'another', cycle = cycle - 1",
		"a copy that another process has written": "update log_head set identity = 'another', writer = gen_random_uuid()",
		"a copy that an operator has marked":      "update log_head set identity = 'x/x/x/x'",
		"older files, and the first attempt to record that fails": `
			update log_head set cycle = cycle - 1;
			create sequence attempts;
			alter table log_head add check (identity <> 'x/x/x/x' or nextval('attempts') > 1)`,
	} {
		t.Run(name, func(t *testing.T) {
			r := newRigWithPeer(t)
			r.claim(0, region.Checksum{})
			r.waitVerified(t)
			for range 3 {
				r.write(t)
			}
			head := r.tracker.Local().Head
			r.claim(head.Seq, head.Checksum)
			r.wire.LimitBytes(0, 0)
			r.wire.CutConnections()
			r.mustExec(t, put)
			r.wire.LimitBytes(-1, -1)
			r.wire.CutConnections()
			regiontest.Eventually(t, regiontest.Timeout, func() string {
				r.claim(head.Seq, head.Checksum)
				if _, err := r.writer.Do(t.Context(), incr("a")); err != nil {
					return err.Error()
				}
				return ""
			})
			want := uint32(2)
			if put == older { // it lacks what the peer has applied
				want = crdt.FirstUnsynced
			}
			if o := r.tracker.Local().Origin; o.Epoch != want {
				t.Errorf("the log goes on as %s", o)
			}
		})
	}
}

func (r *rig) mustExec(t *testing.T, sql string) {
	t.Helper()
	conn := r.sql(t)
	number(t, conn, "select count(pg_terminate_backend(pid)) from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()")
	for statement := range strings.SplitSeq(sql, ";") {
		if _, err := conn.Exec(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
}

// A connection that breaks proves nothing against the log: it goes on, even if not every
// peer can be asked.
func TestEpoch_GoesOnAfterABrokenConnection(t *testing.T) {
	r := newRigWithPeer(t)
	r.claim(0, region.Checksum{})
	r.waitVerified(t)
	r.write(t)
	r.tracker.SetMembership(region.World{Regions: []string{"eu", "ap"}})
	r.wire.SimulateClientCrash(t)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if _, err := r.writer.Do(t.Context(), incr("a")); err != nil {
			return err.Error()
		}
		return ""
	})
	if o := r.tracker.Local().Origin; o != us {
		t.Errorf("the log goes on as %s", o)
	}
}

// An epoch begins in one transaction: after a failure the old log is as it was.
func TestEpoch_BeginsAsAWhole(t *testing.T) {
	dsn := newDatabase(t)
	r := &rig{dsn: dsn}
	old := acquire(t, dsn)
	if err := old.BeginEpoch(t.Context(), 1, region.NoSuspicion); err == nil {
		t.Error("an epoch began that is not a later one")
	}
	if _, err := r.sql(t).Exec(t.Context(), "select advance_head(epoch, cycle, gen_random_uuid(), seq, ordinal, checksum, clock) from log_head"); err != nil {
		t.Fatal(err)
	}
	if err := old.BeginEpoch(t.Context(), 2, region.NoSuspicion); err == nil {
		t.Error("a process that lost the database began an epoch (I12)")
	}
	if n := number(t, r.sql(t), "select epoch from log_head"); n != 1 {
		t.Errorf("the database is in epoch %d", n)
	}
}

// What a peer says later counts too: then another process has written under this log's
// name, and this one stops to.
func TestEpoch_EndsWhenAPeerShowsARollbackLater(t *testing.T) {
	r := newRigWithPeer(t)
	r.claim(0, region.Checksum{})
	r.waitVerified(t)
	r.write(t)
	r.claim(50, region.Checksum{1})
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		r.claim(50, region.Checksum{1})
		if l := r.tracker.Local(); l.Origin.Epoch != 2 || l.RollbackSuspicion == region.NoSuspicion {
			return "the log is still " + l.Origin.String()
		}
		return ""
	})
}

// A late finding may show that the log's epoch is already used. The log then ends, and the next has a higher epoch
// (I14). A finding about a previous log does not affect the current one.
func TestEpoch_EndsWhenItsNameIsFoundTaken(t *testing.T) {
	tier.Full(t)
	r := newRigWithPeer(t)
	r.claim(0, region.Checksum{})
	r.waitVerified(t)
	r.write(t)
	goesOn := func(epoch uint32) {
		t.Helper()
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			r.claim(0, region.Checksum{})
			if l := r.tracker.Local(); l.Origin.Epoch != epoch || !l.OwnLogState.Permits(recovery.MayAppendToLog) {
				return "the log is " + l.Origin.String()
			}
			return ""
		})
	}
	r.writer.ReportRollback(us, 7, "it is planted")
	goesOn(8)
	r.writer.ReportRollback(us, 8, "it is about a log that has ended")
	regiontest.Consistently(t, 2*time.Second, func() string {
		if l := r.tracker.Local(); l.Origin.Epoch != 8 {
			return "the log is " + l.Origin.String()
		}
		return ""
	})
	if l := r.tracker.Local(); l.Stored[us] != 1 || l.RollbackSuspicion != region.SuspectRollback {
		t.Errorf("the previous log is at %d, the suspicion is %d", l.Stored[us], l.RollbackSuspicion)
	}
	r.writer.ReportRollback(us, 9, "it knows a later epoch than the current one")
	goesOn(10)
}

// A suspicion survives a restart, until the region has all entries of its previous log that peers store (I10).
func TestEpoch_SuspicionSurvivesARestart(t *testing.T) {
	r := rigWithPeer(t, newDatabase(t))
	stop := r.start(t, r.writer)
	r.claim(0, region.Checksum{})
	r.waitVerified(t)
	r.write(t)
	r.claim(50, region.Checksum{1})
	waitSuspicion(t, r, region.SuspectRollback)
	stop()
	second := rigWithPeer(t, r.dsn)
	stop = second.start(t, second.writer)
	waitSuspicion(t, second, region.SuspectRollback)
	if second.tracker.WhyCannotOwnHandles() == "" {
		t.Error("the next process leads handles")
	}
	second.claim(1, region.Checksum{1}) // the peer has lost the rest
	second.tracker.MarkStreamReplayed(second.tracker.Local().Origin, true)
	waitSuspicion(t, second, region.NoSuspicion)
	stop()
	third := rigWithPeer(t, r.dsn)
	third.run(t, third.writer)
	waitSuspicion(t, third, region.NoSuspicion)
}

// A new or lost database may not know of an unreachable peer (I10).
func TestEpoch_AnEmptyDatabaseIsDoubted(t *testing.T) {
	tier.Full(t)
	r := newRigWithPeer(t)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if _, err := r.writer.Do(t.Context(), incr("a")); err != nil {
			return err.Error()
		}
		return ""
	})
	waitSuspicion(t, r, region.SuspectEmptyDatabase)
	r.claim(0, region.Checksum{})
	waitSuspicion(t, r, region.NoSuspicion)
}

func waitSuspicion(t *testing.T, r *rig, want region.RollbackSuspicion) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if l := r.tracker.Local(); l == nil || l.RollbackSuspicion != want {
			return fmt.Sprintf("the writer says %+v, want suspicion %d", l, want)
		}
		return ""
	})
}

// standstill makes the next transaction of the writer take six seconds.
const standstill = `
	create table once as select 1 as n;
	create function stand_still() returns trigger language plpgsql as $$
	begin
		delete from once;
		if found then
			perform pg_sleep(6);
		end if;
		return new;
	end $$;
	create trigger stand_still before update on log_head for each row execute function stand_still()`

// A writer that stood still asks its peers again before it goes on with the log: another
// process may have taken it over from a copy.
func TestEpoch_AWriterThatStoodStillAsksAgain(t *testing.T) {
	tier.Full(t)
	r := newRigWithPeer(t)
	r.claim(0, region.Checksum{})
	r.waitVerified(t)
	r.write(t)
	r.tracker.ObserveReport(region.Report{Origin: eu, Echoes: map[string]region.ReportEcho{"us": {Instance: "us", FreshnessRound: 1}}}) // so far
	if _, err := r.sql(t).Exec(t.Context(), standstill); err != nil {
		t.Fatal(err)
	}
	r.write(t) // takes six seconds
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if r.tracker.Local().OwnLogState.Permits(recovery.MayAppendToLog) {
			return "the log is verified though nobody was asked"
		}
		return ""
	})
	r.claim(2, r.tracker.Local().Head.Checksum)
	r.waitVerified(t)
	if p := r.write(t).Position; p.Origin != us || p.Seq != 3 {
		t.Errorf("the next write is %v", p)
	}
}

// What others wrote with an entry of this log in sight says that it was there, though nobody
// stores it any more: its name is not given to another. It says so as soon as it is here, and
// still does after a restart.
func TestEpoch_EndsWhenAStoredEntryDependsOnMore(t *testing.T) {
	for _, restart := range []bool{false, true} {
		t.Run(fmt.Sprint("restart=", restart), func(t *testing.T) {
			r := rigWithPeer(t, newDatabase(t))
			stop := r.start(t, r.writer)
			r.claim(0, region.Checksum{})
			r.waitVerified(t)
			deliver(t, r.writer, newRemote("ap").entry(crdt.Vector{us: 1}))
			if missingDeps := r.tracker.Local().MissingDeps; missingDeps.String() != "us=1" {
				t.Errorf("the report has the missing dependencies %v", missingDeps)
			}
			if restart {
				stop()
				r.store, r.tracker, r.writer = r.open(t, r.wire.DSN, nil)
				r.tracker.SetMembership(region.World{Regions: []string{"eu"}})
				stop = r.start(t, r.writer)
				r.claim(0, region.Checksum{})
			}
			defer func() { stop() }()
			var result region.Result
			regiontest.Eventually(t, regiontest.Timeout, func() string {
				var err error
				if result, err = r.writer.Do(t.Context(), incr("a")); err != nil {
					return err.Error()
				}
				return ""
			})
			if result.Position.Origin == us {
				t.Errorf("the first write is %v", result.Position)
			}
		})
	}
}

// What a region writes before it has applied what a peer had is an epoch of its own.
func TestEpoch_IsUnsyncedUntilTheRegionCatchesUp(t *testing.T) {
	r := newRigWithPeer(t)
	now := time.Now()
	report := region.Report{
		Origin: eu, Ready: true, Applied: crdt.Vector{eu: 1}, SentAt: now,
		Echoes: map[string]region.ReportEcho{"us": {Instance: "us", FreshnessRound: math.MaxUint64, SentAt: now, ReceivedAt: now}},
	}
	r.tracker.ObserveReport(report)
	r.waitVerified(t)
	first := r.write(t).Position
	if second := r.write(t).Position; !first.Origin.Unsynced() || second.Origin != first.Origin {
		t.Errorf("behind its peer the region writes %v and %v, want one unsynced epoch", first, second)
	}
	report.Applied = crdt.Vector{} // its entry is lost
	r.tracker.ObserveReport(report)
	if next := r.write(t).Position; next.Origin.Unsynced() || next.Origin.Epoch <= first.Origin.Epoch {
		t.Errorf("after it has synced with its peer the region writes %v, want a later epoch than %v that is not unsynced", next, first)
	}
}

// A restored region that was cut off may have drawn an epoch below one that it had used. Clients take the highest epoch
// in a vector for the region's current log, so no write may follow the arrival of that later log (I14).
func TestEpoch_EndsWhenALaterOneArrives(t *testing.T) {
	t.Parallel()
	r := newRigWithPeer(t)
	r.claim(0, region.Checksum{})
	r.waitVerified(t)
	later := &remote{origin: crdt.Origin{Region: "us", Epoch: 7}}
	deliver(t, r.writer, later.entry(nil))
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		r.claim(0, region.Checksum{})
		result, err := r.writer.Do(t.Context(), incr("a"))
		if err != nil {
			return err.Error()
		}
		if result.Position.Origin.Epoch <= later.origin.Epoch {
			t.Errorf("the write went to %s, although the region stores %s", result.Position.Origin, later.origin)
		}
		return ""
	})
}
