package position_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/recovery"
)

var (
	us2 = crdt.Origin{Region: "us", Epoch: 2}
	eu2 = crdt.Origin{Region: "eu", Epoch: 2}
)

// The tracker reports how much of the own log each acknowledging peer stores, and whether any other peer could store
// more (I14).
func TestClaims(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker, sum := track("us", 0, "eu", "ap"), region.Checksum{7}
		want := func(acknowledgements int, all, settled bool) {
			t.Helper()
			claims, gotAll, gotSettled := survey(tracker)
			claims = slices.DeleteFunc(claims, func(c recovery.PeerRecord) bool { return !c.AcknowledgesThisProcess })
			if len(claims) != acknowledgements || gotAll != all || gotSettled != settled {
				t.Errorf("%d acknowledgements, all %t, settled %t; want %d, %t, %t", len(claims), gotAll, gotSettled, acknowledgements, all, settled)
			}
		}
		want(0, false, false)
		tracker.RecordCommit(has(us, 3, nil))
		want(0, false, false)
		r := report(eu, 1, crdt.Vector{us: 2, us2: 5})
		r.Checksums = map[crdt.Origin]region.Checksum{us: sum}
		tracker.ObserveReport(r)
		want(1, false, false)
		if claims, _, _ := survey(tracker); claims[0].Peer != "eu" || claims[0].LastStoredSeq != 2 || claims[0].HighestKnownEpoch != 2 ||
			!claims[0].HasChecksum || claims[0].Checksum != sum {
			t.Errorf("%+v", claims[0])
		}
		other := report(ap, 1, nil) // ap has reports from another process of this name
		other.Echoes["us"] = region.ReportEcho{Instance: "another us", FreshnessRound: 1}
		tracker.ObserveReport(other)
		want(1, false, false)
		beat(tracker, 5*time.Second)
		want(1, false, true)
		tracker.ObserveReport(report(ap, 1, nil))
		want(2, true, true)
	})
}

// A peer that reads back what its own stream has may find entries there that rest on more of our log
// than anybody stores: until then nobody can say that our database is the newest copy (I14).
func TestClaims_WaitForWhatAPeerReadsBack(t *testing.T) {
	tracker := track("us", 0, "eu")
	tracker.RecordCommit(has(us, 3, nil))
	restored := report(eu2, 0, nil)
	restored.ReplayingOwnStream = true
	tracker.ObserveReport(restored)
	if _, all, settled := survey(tracker); all || !settled {
		t.Errorf("all %t, settled %t, want false, true", all, settled)
	}
	tracker.ObserveReport(report(eu2, 0, nil))
	if _, all, _ := survey(tracker); !all {
		t.Error("eu has read it back, and does not count")
	}
}

// A peer's new process knows what its database has, whatever the old one said (I4).
func TestObserve_ANewProcessMayKnowLess(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		tracker.RecordCommit(has(us, 9, nil))
		tracker.ObserveReport(report(eu, 3, crdt.Vector{us: 9}))
		tracker.ObserveReport(report(eu, 3, crdt.Vector{us: 8})) // late
		wantVector(t, "kept is", tracker.View().AppliedByAll(), crdt.Vector{us: 9})
		restored := report(eu, 2, crdt.Vector{us: 4})
		restored.Instance = "the next"
		tracker.ObserveReport(restored)
		wantVector(t, "kept is", tracker.View().AppliedByAll(), crdt.Vector{us: 4})
		wantFetched(t, tracker, 4)
		wantVector(t, "stable is", tracker.View().StableVector(), nil)
	})
}

// Entries of this region's previous logs that a peer stores were acknowledged to clients. The region fetches them
// before it serves, even if the peer could not apply them yet.
func TestReadiness_WaitsForItsFormerLogs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		tracker.RecordCommit(has(us2, 0, crdt.Vector{us: 5, eu: 1}))
		r := report(eu, 1, crdt.Vector{us: 5})
		r.Stored = crdt.Vector{us: 8, eu: 1}
		tracker.ObserveReport(r)
		wantUnready(t, tracker, "3 entries of us to apply")
		tracker.RecordCommit(has(us2, 0, crdt.Vector{us: 8, eu: 1}))
		wantReady(t, tracker)
	})
}

// An older database is not served before the region's own stream, which may have what
// nobody else has, is read back and applied.
func TestReadiness_WaitsForItsOwnStream(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		local := func(stored, applied uint64) *position.LocalState {
			l := has(us2, 0, crdt.Vector{us: applied, eu: 1})
			l.Stored = crdt.Vector{us: stored, eu: 1}
			l.OwnLogState, l.RollbackSuspicion = recovery.Verified, region.SuspectRollback
			return l
		}
		tracker.RecordCommit(local(5, 5))
		tracker.ObserveReport(report(eu, 1, crdt.Vector{us: 5}))
		wantUnready(t, tracker, "its own stream")
		tracker.MarkStreamReplayed(us, true)
		wantUnready(t, tracker, "its own stream")
		tracker.RecordCommit(local(8, 5))
		tracker.MarkStreamReplayed(us2, true)
		if tracker.View().HasAllOwnWrites() {
			t.Error("what the stream had is not applied")
		}
		wantUnready(t, tracker, "3 entries of us to apply")
		tracker.RecordCommit(local(8, 8))
		wantReady(t, tracker)
		if !tracker.View().HasAllOwnWrites() {
			t.Error("the stream is read back, and eu knows no more")
		}
		next := func(epoch uint32) *position.LocalState {
			l := has(crdt.Origin{Region: "us", Epoch: epoch}, 0, crdt.Vector{us: 8, eu: 1})
			l.OwnLogState, l.RollbackSuspicion = recovery.Verified, region.SuspectRollback
			return l
		}
		tracker.RecordCommit(next(3)) // begun by a write
		wantReady(t, tracker)
		found := next(3)
		found.OwnLogState = recovery.RolledBack
		tracker.RecordCommit(found)
		tracker.RecordCommit(next(4))
		wantUnready(t, tracker, "its own stream")
	})
}

// A stream that cannot be replayed for now keeps no client waiting. It keeps the region from leading handles, and peers
// from using its reports to find stable entries (I7).
func TestReadiness_DoesNotWaitForWhatOnlyItsStreamHas(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker, peer := track("us", 0, "eu"), track("eu", 0, "us")
		connect(t, tracker, peer, 0, 0)
		older := has(us2, 0, crdt.Vector{us: 5, eu: 1})
		older.OwnLogState, older.RollbackSuspicion = recovery.Verified, region.SuspectRollback
		tracker.RecordCommit(older)
		peer.RecordCommit(has(eu, 1, crdt.Vector{us: 5}))
		wantUnready(t, tracker, "its own stream")
		tracker.MarkStreamReplayed(us2, false)
		time.Sleep(3 * time.Second)
		tracker.RecordWriterHeartbeat()
		wantReady(t, tracker)
		if tracker.WhyCannotOwnHandles() == "" || tracker.View().HasAllOwnWrites() {
			t.Error("us leads handles")
		}
		wantVector(t, "at eu, stable is", peer.View().StableVector(), nil)
		tracker.MarkStreamReplayed(us2, true)
		time.Sleep(3 * time.Second)
		wantVector(t, "at eu, stable is", peer.View().StableVector(), crdt.Vector{us: 5, eu: 1})
		if tracker.WhyCannotOwnHandles() != "" || !tracker.View().HasAllOwnWrites() {
			t.Error("us leads no handle")
		}
	})
}

// Entries whose dependencies no reachable peer stores do not keep a region from serving.
func TestReadiness_WaitsForNothingThatCannotBeHad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		l := has(us2, 0, crdt.Vector{us: 5, eu: 1})
		l.Stored = crdt.Vector{us: 8, eu: 1}
		l.BlockedLogs = map[crdt.Origin]position.BlockedEntry{us: {MissingDep: region.Position{Origin: ap, Seq: 4}}}
		tracker.RecordCommit(l)
		tracker.ObserveReport(report(eu, 1, crdt.Vector{us: 5}))
		beat(tracker, position.ReportTimeout)
		wantReady(t, tracker)
		tracker = track("us", 0, "eu", "ap")
		tracker.RecordCommit(l)
		tracker.ObserveReport(report(eu, 1, crdt.Vector{us: 5}))
		l.BlockedLogs[us] = position.BlockedEntry{MissingDep: region.Position{Origin: eu, Seq: 2}} // which waits too
		l.BlockedLogs[eu] = position.BlockedEntry{MissingDep: region.Position{Origin: ap, Seq: 4}}
		l.Stored[eu] = 2
		tracker = track("us", 0, "eu", "ap")
		tracker.RecordCommit(l)
		tracker.ObserveReport(report(eu, 2, crdt.Vector{us: 5}))
		beat(tracker, position.ReportTimeout)
		wantReady(t, tracker)
		tracker = track("us", 0, "eu", "ap")
		tracker.RecordCommit(l)
		tracker.ObserveReport(report(eu, 2, crdt.Vector{us: 5}))
		holder := report(ap, 0, crdt.Vector{us: 5})
		holder.Stored = crdt.Vector{us: 5, ap: 4}
		tracker.ObserveReport(holder)
		wantUnready(t, tracker, "1 entries of eu to apply")
	})
}

// An owner that continues from a rolled-back or empty database does not lead until every registered peer has reported
// which of its decisions it stores (I10). After an ordinary restart, one peer's report is enough.
func TestSound(t *testing.T) {
	suspected := func(known crdt.Vector, d region.RollbackSuspicion) *position.LocalState {
		l := has(us2, 1, known)
		l.OwnLogState, l.RollbackSuspicion = recovery.Verified, d
		return l
	}
	older := func(known crdt.Vector) *position.LocalState { return suspected(known, region.SuspectRollback) }
	one, more := report(eu, 0, crdt.Vector{us: 5}), report(ap, 0, crdt.Vector{us: 7})
	verified := has(us, 5, nil)
	verified.OwnLogState = recovery.Verified
	whole, part := true, false // of what its stream has
	for name, c := range map[string]struct {
		local   *position.LocalState
		reports []region.Report
		stream  bool
		sound   bool
	}{
		"verified, and one reported":      {verified, []region.Report{one}, whole, true},
		"verified, and nobody reported":   {verified, nil, whole, false},
		"restarted, and nobody reported":  {has(us, 5, nil), nil, whole, false},
		"restarted, and one reported":     {has(us, 5, crdt.Vector{eu: 1}), []region.Report{report(eu, 1, crdt.Vector{us: 5})}, whole, true},
		"empty, and one reported":         {has(us, 0, nil), []region.Report{report(eu, 0, nil)}, whole, false},
		"empty, and all reported":         {has(us, 0, nil), []region.Report{report(eu, 0, nil), report(ap, 0, nil)}, whole, true},
		"older, and nobody reported":      {older(crdt.Vector{us: 5}), nil, whole, false},
		"older, and one reported":         {older(crdt.Vector{us: 5}), []region.Report{one}, whole, false},
		"older, and one knows more":       {older(crdt.Vector{us: 5}), []region.Report{one, more}, whole, false},
		"empty once, and one reported":    {suspected(crdt.Vector{us: 5}, region.SuspectEmptyDatabase), []region.Report{one}, whole, false},
		"unconfirmed, and one reported":   {suspected(crdt.Vector{us: 5}, region.SuspectUnconfirmedLogs), []region.Report{one}, whole, true},
		"unconfirmed, and one knows more": {suspected(crdt.Vector{us: 5}, region.SuspectUnconfirmedLogs), []region.Report{one, more}, whole, false},
		"older, and what they know too":   {older(crdt.Vector{us: 7}), []region.Report{one, more}, whole, true},
		"older, and the stream has more":  {older(crdt.Vector{us: 7}), []region.Report{one, more}, part, false},
		"older, and a deaf peer has more": {older(crdt.Vector{us: 5}), []region.Report{one, deaf(more)}, whole, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tracker := track("us", 0, "eu", "ap")
				if tracker.WhyCannotOwnHandles() == "" {
					t.Error("sound without a database")
				}
				tracker.RecordCommit(c.local)
				for _, r := range c.reports {
					tracker.ObserveReport(r)
				}
				tracker.MarkStreamReplayed(us2, c.stream)
				if (tracker.WhyCannotOwnHandles() == "") != c.sound {
					t.Errorf("sound is %t", !c.sound)
				}
			})
		})
	}
}

// deaf returns the report of a peer that receives no reports from us.
func deaf(r region.Report) region.Report {
	r.Echoes = nil
	return r
}

// A link may be cut one way. The report of a peer that cannot receive this region's reports still shows missing entries
// and rollbacks.
func TestReadiness_APeerThatDoesNotAcknowledgeCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		tracker.RecordCommit(has(us, 4, nil))
		deaf := deaf(report(eu, 3, crdt.Vector{us: 4}))
		for range 6 {
			tracker.ObserveReport(deaf)
			beat(tracker, time.Second)
		}
		wantUnready(t, tracker, "3 entries of eu")
		tracker.RecordCommit(has(us, 4, crdt.Vector{eu: 3}))
		wantReady(t, tracker)
		deaf.Stored = crdt.Vector{us: 6}
		tracker.ObserveReport(deaf)
		wantUnready(t, tracker, "eu stores our log up to 6 but this database ends at 4")
		if claims, all, _ := survey(tracker); all || len(claims) != 1 || claims[0].LastStoredSeq != 6 {
			t.Errorf("claims %+v, all %t", claims, all)
		}
	})
}

// Once the log is no longer verified, earlier reports cannot verify it again.
func TestSurvey_RestartsWhenVerificationIsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		verified := has(us, 4, nil)
		verified.OwnLogState = recovery.Verified
		tracker.RecordCommit(verified)
		tracker.ObserveReport(early(report(eu, 0, nil)))
		if _, all, _ := survey(tracker); !all {
			t.Error("eu does not acknowledge")
		}
		tracker.RecordCommit(has(us, 4, nil))
		if _, all, _ := survey(tracker); all {
			t.Error("what eu said before counts")
		}
		tracker.ObserveReport(report(eu, 0, nil))
		if _, all, _ := survey(tracker); !all {
			t.Error("eu does not acknowledge")
		}
		tracker.ObserveReport(report(eu, 0, crdt.Vector{us: 4})) // without a checksum
		if _, all, _ := survey(tracker); all {
			t.Error("eu stores the log and does not say which")
		}
	})
}

// A client's token may name entries that were lost with the region that wrote them.
func TestWaitApplied_DoesNotWaitForWhatIsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		tracker.RecordCommit(has(us, 1, crdt.Vector{eu: 5}))
		tracker.ObserveReport(report(eu, 9, nil))
		tracker.ObserveReport(report(ap, 0, crdt.Vector{eu: 6}))
		token := crdt.Vector{us: 1, eu: 9}
		w := waitFor(func() error { return tracker.WaitApplied(t.Context(), token) })
		w.want(t, errWaiting)
		again := report(eu2, 0, nil) // eu lost 7 to 9
		again.Instance = "the next"
		tracker.ObserveReport(again)
		w.want(t, errWaiting)
		tracker.RecordCommit(has(us, 1, crdt.Vector{eu: 6}))
		w.want(t, errWaiting) // ap may be storing more
		acknowledged := report(ap, 0, crdt.Vector{eu: 6})
		acknowledged.Echoes["eu"] = region.ReportEcho{Instance: "the next"}
		tracker.ObserveReport(acknowledged)
		w.want(t, nil)

		future := crdt.Vector{{Region: "eu", Epoch: 3}: 1}
		waitFor(func() error { return tracker.WaitApplied(t.Context(), future) }).want(t, errWaiting)

		time.Sleep(6 * time.Second) // no peer is reachable, and any may have them
		waitFor(func() error { return tracker.WaitApplied(t.Context(), token) }).want(t, errWaiting)
	})
}

// eu has begun an epoch, and its entries are here before its report that says so: the log has
// not ended, and a client may have seen more of it.
func TestWaitApplied_WaitsForAnEpochThatHasJustBegun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		tracker.ObserveReport(report(eu, 5, nil))
		tracker.RecordCommit(has(us, 1, crdt.Vector{eu: 5, eu2: 2}))
		w := waitFor(func() error { return tracker.WaitApplied(t.Context(), crdt.Vector{eu2: 3}) })
		w.want(t, errWaiting)
		tracker.RecordCommit(has(us, 1, crdt.Vector{eu: 5, eu2: 3}))
		w.want(t, nil)
	})
}

// While a region replays a previous log from its own stream, the end of that log is unknown.
func TestWaitApplied_WaitsWhileAStreamIsReadBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		tracker.RecordCommit(has(us, 1, crdt.Vector{eu: 5}))
		restored := report(eu2, 0, crdt.Vector{eu: 5})
		restored.ReplayingOwnStream = true
		tracker.ObserveReport(restored)
		w := waitFor(func() error { return tracker.WaitApplied(t.Context(), crdt.Vector{eu: 9}) })
		w.want(t, errWaiting)
		restored.ReplayingOwnStream = false
		tracker.ObserveReport(restored)
		w.want(t, nil)

		older := has(us2, 0, crdt.Vector{us: 1, eu: 5})
		older.RollbackSuspicion = region.SuspectRollback
		tracker.RecordCommit(older)
		w = waitFor(func() error { return tracker.WaitApplied(t.Context(), crdt.Vector{us: 2}) })
		w.want(t, errWaiting)
		tracker.MarkStreamReplayed(us2, true)
		w.want(t, nil)
	})
}

// A database that was created empty may replace a lost one. A peer that knew the log before reports so, and the first
// write begins another epoch (I14).
func TestClaims_OfALogThatWasKnownBefore(t *testing.T) {
	for former, want := range map[uint32]bool{0: false, 1: true} {
		tracker := track("us", 0, "eu")
		empty := has(us, 0, nil)
		empty.RollbackSuspicion = region.SuspectEmptyDatabase
		tracker.RecordCommit(empty)
		r := report(eu, 1, nil)
		echo := r.Echoes["us"]
		echo.PreviousEpoch = former
		r.Echoes["us"] = echo
		tracker.ObserveReport(r)
		if claims, _, _ := survey(tracker); claims[0].EpochReused != want {
			t.Errorf("previous epoch %d: %+v", former, claims[0])
		}
	}
}

// A peer with the previous topology confirms the log, unless that topology has a region which is not asked (I14).
func TestClaims_DuringAChangeOfTopology(t *testing.T) {
	for _, c := range []struct {
		digest   string
		recorded []string
		want     bool
	}{
		{"previous", []string{"eu", "us"}, true},
		{"previous", []string{"ap", "eu", "us"}, false},
		{"previous", []string{"eu"}, false},
		{"unknown", []string{"eu", "us"}, false},
	} {
		tracker, local, r := track("us", 0, "eu"), has(us, 3, nil), report(eu, 1, nil)
		local.World, r.WorldDigest = region.World{Digest: "previous", Regions: c.recorded}, c.digest
		tracker.RecordCommit(local)
		tracker.ObserveReport(r)
		if _, all, _ := survey(tracker); all != c.want {
			t.Errorf("%+v: got %t", c, all)
		}
	}
}
