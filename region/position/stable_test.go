package position_test

import (
	"testing"
	"testing/synctest"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/position"
)

func wantVector(t *testing.T, what string, got, want crdt.Vector) {
	t.Helper()
	for _, o := range []crdt.Origin{us, eu, ap} {
		if got[o] != want[o] {
			t.Errorf("%s %s, want %s", what, got, want)
			return
		}
	}
}

// Nothing is stable before the region has applied what the peer had written by the
// time it said what it had applied: that may be concurrent.
func TestStable_NeedsThePeersLogUpToItsClaim(t *testing.T) {
	tracker := track("us", 0, "eu")
	wantVector(t, "with no database, stable is", tracker.View().StableVector(), nil)
	tracker.RecordCommit(has(us, 5, nil))
	wantVector(t, "without reports, stable is", tracker.View().StableVector(), nil)
	tracker.ObserveReport(report(eu, 7, crdt.Vector{us: 4}))
	wantVector(t, "with eu's entries under way, stable is", tracker.View().StableVector(), nil)
	tracker.ObserveReport(report(eu, 9, crdt.Vector{us: 5})) // later claims do not hold the first one up
	tracker.RecordCommit(has(us, 5, crdt.Vector{eu: 6}))
	wantVector(t, "with one entry under way, stable is", tracker.View().StableVector(), nil)
	tracker.RecordCommit(has(us, 5, crdt.Vector{eu: 7}))
	wantVector(t, "with eu at 7, stable is", tracker.View().StableVector(), crdt.Vector{us: 4, eu: 7})
	tracker.ObserveReport(report(eu, 9, crdt.Vector{us: 5}))
	tracker.RecordCommit(has(us, 5, crdt.Vector{eu: 9}))
	wantVector(t, "with eu at 9, stable is", tracker.View().StableVector(), crdt.Vector{us: 5, eu: 9})
}

// Stable counts every peer, for one that is lost may come back with what it wrote;
// what is kept for peers counts those that are registered.
func TestStable_CountsEveryPeerKeptTheRegistered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		tracker.RecordCommit(has(us, 5, crdt.Vector{eu: 3}))
		tracker.ObserveReport(report(eu, 3, crdt.Vector{us: 4}))
		wantVector(t, "without a report from ap, stable is", tracker.View().StableVector(), nil)
		wantVector(t, "without a report from ap, kept is", tracker.View().AppliedByAll(), nil)
		wantFetched(t, tracker, 0)
		behind := report(ap, 0, crdt.Vector{us: 1, eu: 2})
		behind.Stored = crdt.Vector{us: 3, eu: 3}
		tracker.ObserveReport(behind)
		wantVector(t, "stable is", tracker.View().StableVector(), crdt.Vector{us: 1, eu: 2})
		wantVector(t, "kept is", tracker.View().AppliedByAll(), crdt.Vector{us: 1, eu: 2})
		wantFetched(t, tracker, 3)
		tracker.SetPeerRegistered("ap", false)
		wantVector(t, "without ap, stable is", tracker.View().StableVector(), crdt.Vector{us: 1, eu: 2})
		wantVector(t, "without ap, kept is", tracker.View().AppliedByAll(), crdt.Vector{us: 4, eu: 3})
		wantFetched(t, tracker, 4)
	})
}

func wantFetched(t *testing.T, tracker *position.Tracker, want uint64) {
	t.Helper()
	if got := tracker.View().StoredByAll(); got != want {
		t.Errorf("fetched up to %d, want %d", got, want)
	}
}

// A peer that is not ready may yet read back from its own stream what it wrote before, and
// nobody else knows of.
func TestStable_WaitsForThePeerToBeReady(t *testing.T) {
	tracker := track("us", 0, "eu")
	tracker.RecordCommit(has(us, 5, crdt.Vector{eu: 3}))
	restored := report(eu2, 0, crdt.Vector{us: 5, eu: 3})
	restored.Ready = false
	tracker.ObserveReport(restored)
	wantVector(t, "stable is", tracker.View().StableVector(), nil)
	tracker.ObserveReport(report(eu2, 0, crdt.Vector{us: 5, eu: 3}))
	wantVector(t, "once eu is ready, stable is", tracker.View().StableVector(), crdt.Vector{us: 5, eu: 3})
}

// A peer has lost its disks, and another peer stores more of its log. Those entries may be concurrent with any tombstone
// (I7), so nothing is stable before they are applied.
func TestStable_WaitsForEntriesThatTheirAuthorHasLost(t *testing.T) {
	for name, author := range map[string]struct {
		log  crdt.Origin
		head uint64
	}{"the author has begun a new log": {eu2, 0}, "the author has not noticed the loss": {eu, 3}} {
		synctest.Test(t, func(t *testing.T) {
			tracker := track("us", 0, "eu", "ap")
			tracker.RecordCommit(has(us, 5, crdt.Vector{eu: 3}))
			tracker.ObserveReport(report(author.log, author.head, crdt.Vector{us: 5, eu: 3}))
			holder := report(ap, 0, crdt.Vector{us: 5, eu: 3})
			holder.Stored = crdt.Vector{us: 5, eu: 4}
			tracker.ObserveReport(holder)
			wantVector(t, name+": while the lost entry is missing, stable is", tracker.View().StableVector(), nil)
			tracker.RecordCommit(has(us, 5, crdt.Vector{eu: 4}))
			wantVector(t, name+": once it is applied, stable is", tracker.View().StableVector(), crdt.Vector{us: 5, eu: 3})
		})
	}
}

// The last entry of a removed region waits for a lost dependency, and may be concurrent with any tombstone (I7).
func TestStable_WaitsForTheEntriesOfARemovedRegion(t *testing.T) {
	tracker := track("us", 0)
	for applied, want := range []uint64{0, 5} {
		local := has(us, 5, crdt.Vector{eu: uint64(applied)})
		local.Stored = crdt.Vector{us: 5, eu: 1}
		if tracker.RecordCommit(local); tracker.View().StableVector()[us] != want {
			t.Errorf("with %d of 1 entries of eu applied, %s is stable, want us=%d", applied, tracker.View().StableVector(), want)
		}
	}
}
