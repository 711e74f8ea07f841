package position_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/recovery"
)

// A region leaves when those that stay store all that it does.
func TestLeave_HandsEverythingOver(t *testing.T) {
	us2 := crdt.Origin{Region: "us", Epoch: 2}
	for name, c := range map[string]struct {
		eu, ap crdt.Vector // what they store
		before func(*position.Tracker)
		stay   []string
		want   bool
	}{
		"both have all":                          {eu: crdt.Vector{us: 5, ap: 3}, ap: crdt.Vector{us: 5, ap: 3}, want: true},
		"one lacks the end of the previous log":  {eu: crdt.Vector{us: 4, ap: 3}, ap: crdt.Vector{us: 5, ap: 3}},
		"one lacks what another region wrote":    {eu: crdt.Vector{us: 5, ap: 2}, ap: crdt.Vector{us: 5, ap: 3}},
		"one has never reported":                 {eu: crdt.Vector{us: 5, ap: 3}},
		"that one leaves too":                    {eu: crdt.Vector{us: 5, ap: 3}, stay: []string{"eu"}, want: true},
		"that one is de-registered":              {eu: crdt.Vector{us: 5, ap: 3}, before: deregister("ap"), want: true},
		"nobody is registered who could have it": {eu: crdt.Vector{us: 5, ap: 3}, before: deregister("ap", "eu")},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				tracker := track("us", 0, "eu", "ap")
				if c.before != nil {
					c.before(tracker)
				}
				tracker.BeginLeaving(region.World{})
				time.Sleep(time.Second)
				for from, stored := range map[crdt.Origin]crdt.Vector{eu: c.eu, ap: c.ap} {
					if stored != nil {
						tracker.ObserveReport(report(from, stored[from], stored))
					}
				}
				local := has(us2, 0, crdt.Vector{us: 5, ap: 3})
				local.OwnLogState = recovery.Verified
				tracker.RecordCommit(local)
				if c.stay == nil {
					c.stay = []string{"eu", "ap"}
				}
				if left := waitLeft(t, tracker, c.stay) == nil; left != c.want {
					t.Errorf("it has left: %v, want %v", left, c.want)
				}
			})
		})
	}
}

// A region that has lost its disks starts while another region is leaving. It has never had that region as a peer, and
// still reports its stored positions to it.
func TestLeave_IsConfirmedByARegionThatHasJustStarted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leaver, fresh := track("us", 0, "eu"), track("eu", 0)
		connect(t, leaver, fresh, time.Millisecond, time.Millisecond)
		leaver.BeginLeaving(region.World{})
		time.Sleep(time.Second)
		ours := has(us, 5, crdt.Vector{})
		ours.OwnLogState, ours.Head.Checksum = recovery.Verified, region.Checksum{7}
		leaver.RecordCommit(ours)
		theirs := has(eu, 0, crdt.Vector{us: 5})
		theirs.Checksums = map[crdt.Origin]region.Checksum{us: {7}}
		fresh.SetMembership(region.World{Digest: "without us", Regions: []string{"eu"}})
		fresh.RecordCommit(theirs)
		if err := waitLeft(t, leaver, []string{"eu"}); err != nil {
			t.Errorf("it cannot leave: %v", err)
		}
	})
}

// waitLeft waits for 5 s. Meanwhile the writer is alive.
func waitLeft(t *testing.T, tracker *position.Tracker, stay []string) error {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	go func() {
		for ctx.Err() == nil {
			tracker.RecordWriterHeartbeat()
			select {
			case <-ctx.Done():
			case <-time.After(100 * time.Millisecond):
			}
		}
	}()
	return tracker.WaitLogsHandedOver(ctx, stay)
}

// Entries that the region was storing when it began to leave count too: its writer reports them afterwards.
func TestLeave_HandsOverWhatWasBeingStored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		local := has(us, 5, crdt.Vector{ap: 3})
		local.OwnLogState = recovery.Verified
		tracker.RecordCommit(local)
		tracker.ObserveReport(report(eu, 0, crdt.Vector{us: 5, ap: 3}))
		tracker.BeginLeaving(region.World{})
		time.AfterFunc(50*time.Millisecond, func() {
			if !tracker.View().StoppedStoringEntries() {
				t.Error("the writer is not asked to store nothing more")
			}
			more := has(us, 5, crdt.Vector{ap: 4})
			more.OwnLogState = recovery.Verified
			tracker.RecordCommit(more)
		})
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		if tracker.WaitLogsHandedOver(ctx, []string{"eu"}) == nil {
			t.Error("it has left, and eu lacks an entry of ap")
		}
	})
}

// The database of a region that has left names the world that goes on without it: if the region is added again, the others may
// have decided meanwhile.
func TestLeave_IsRecordedInTheDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu")
		local := has(us, 5, crdt.Vector{})
		local.OwnLogState, local.World.Digest = recovery.Verified, "both"
		tracker.RecordCommit(local)
		tracker.ObserveReport(report(eu, 0, crdt.Vector{us: 5}))
		without := region.World{Digest: "eu alone", Regions: []string{"eu"}}
		tracker.BeginLeaving(without)
		if w := tracker.View().MembershipToStore(); w.Digest != without.Digest {
			t.Errorf("the database is to record the world %q, want %q", w.Digest, without.Digest)
		}
		if waitLeft(t, tracker, without.Regions) == nil {
			t.Error("it has left, and its database does not know")
		}
		left := *local
		left.World = without
		tracker.RecordCommit(&left)
		if err := waitLeft(t, tracker, without.Regions); err != nil {
			t.Errorf("it cannot leave: %v", err)
		}
	})
}

func deregister(names ...string) func(*position.Tracker) {
	return func(t *position.Tracker) {
		for _, name := range names {
			t.SetPeerRegistered(name, false)
		}
	}
}

// What a peer has said before another one was removed does not make anything stable: it may be storing a write of that one.
func TestStable_PeersAreAskedAgainWhenOneIsRemoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		tracker.RecordCommit(has(us, 1, crdt.Vector{eu: 1, ap: 0}))
		tracker.ObserveReport(early(report(eu, 1, crdt.Vector{us: 1, ap: 0})))
		tracker.SetMembership(region.World{Regions: []string{"eu", "us"}})
		tracker.ObserveReport(early(report(eu, 1, crdt.Vector{us: 1, ap: 0})))
		if v := tracker.View().StableVector(); v[us] > 0 {
			t.Errorf("%s is stable, though eu has not reported yet", v)
		}
		tracker.ObserveReport(report(eu, 1, crdt.Vector{us: 1, ap: 0}))
		if v := tracker.View().StableVector(); v[us] != 1 {
			t.Errorf("%s is stable, want us=1", v)
		}
	})
}
