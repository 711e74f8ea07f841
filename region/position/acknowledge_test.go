package position_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// A peer's new process is acknowledged only when all entries that arrived before its first report are stored or dropped
// (I14). Later entries do not delay the acknowledgement.
func TestReport_AcknowledgesAfterEarlierDeliveriesAreStored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		here, there := track("eu", 0, "us"), track("us", 0, "eu")
		here.RecordCommit(has(eu, 1, nil))
		there.RecordCommit(has(us, 2, nil))
		acknowledged := func() bool {
			synctest.Wait()
			_, all, _ := survey(there)
			return all
		}
		before := here.BeginDelivery()
		connect(t, here, there, 0, 0)
		time.Sleep(3 * time.Second)
		if acknowledged() {
			t.Error("eu acknowledges while it may store more")
		}
		later := here.BeginDelivery()
		defer later()
		before()
		time.Sleep(20 * time.Millisecond)
		if !acknowledged() {
			t.Error("eu does not acknowledge at once when it has stored all")
		}
	})
}

// An unknown outcome of a merge is as good as an entry that is being stored.
func TestReport_DoesNotAcknowledgeWhileAMergeIsInDoubt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		here, there := track("eu", 0, "us"), track("us", 0, "eu")
		here.RecordCommit(has(eu, 1, nil))
		there.RecordCommit(has(us, 2, nil))
		here.MarkCommitInDoubt()
		connect(t, here, there, 0, 0)
		time.Sleep(3 * time.Second)
		if _, all, _ := survey(there); all {
			t.Error("eu acknowledges and does not know what it stores")
		}
		here.RecordCommit(has(eu, 1, nil))
		time.Sleep(time.Second)
		if _, all, _ := survey(there); !all {
			t.Error("eu does not acknowledge")
		}
	})
}

// A peer acknowledges an entry by its checksum. Another copy of this region may have given the
// number to another entry (I14).
func TestWaitStored_IsForTheEntryAndNotForItsNumber(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		ours, theirs := has(us, 7, nil), report(eu, 0, crdt.Vector{us: 7})
		ours.Head.Checksum = region.Checksum{1}
		tracker.RecordCommit(ours)
		theirs.WorldDigest = "of a build that sends checksums"
		stored := waitFor(func() error { return tracker.WaitStored(t.Context(), crdt.Vector{us: 7}, false) })
		for _, sums := range []map[crdt.Origin]region.Checksum{nil, {us: {2}}} {
			theirs.Checksums = sums
			tracker.ObserveReport(theirs)
			stored.want(t, errWaiting)
		}
		theirs.Checksums = map[crdt.Origin]region.Checksum{us: {1}}
		tracker.ObserveReport(theirs)
		stored.want(t, nil)

		behind := report(eu, 0, crdt.Vector{us: 2})
		behind.Instance, behind.WorldDigest, behind.Checksums = "another", theirs.WorldDigest, map[crdt.Origin]region.Checksum{us: {9}}
		tracker.ObserveReport(behind) // of so long ago no region has two entries
		waitFor(func() error { return tracker.WaitStored(t.Context(), crdt.Vector{us: 2}, false) }).want(t, nil)
	})
}
