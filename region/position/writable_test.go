package position_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

func wantUneditable(t *testing.T, tracker *position.Tracker, want string) {
	t.Helper()
	if why := tracker.View().WhyUnwritable(region.Text); (why == "") != (want == "") || !strings.Contains(why, want) {
		t.Errorf("got %q, want %q", why, want)
	}
}

func newBuild(from crdt.Origin, seq uint64, others crdt.Vector) region.Report {
	r := report(from, seq, others)
	r.Format = format.Newest
	return r
}

// A region edits texts once it has what another one had when it started.
func TestUneditable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "ap", "eu")
		tracker.RecordCommit(has(us, 3, nil))
		time.Sleep(position.ReportTimeout) // it serves alone by now
		wantUneditable(t, tracker, "no other region has been reachable")
		former := newBuild(eu, 7, nil)
		former.Echoes["us"] = region.ReportEcho{Instance: "the process before"}
		tracker.ObserveReport(former)
		wantUneditable(t, tracker, "no other region has been reachable")
		tracker.ObserveReport(newBuild(eu, 7, nil))
		wantUneditable(t, tracker, "still being applied")
		tracker.ObserveReport(newBuild(eu, 9, nil)) // what was written since does not count
		tracker.RecordCommit(has(us, 3, crdt.Vector{eu: 7}))
		wantUneditable(t, tracker, "")
		time.Sleep(time.Hour) // alone again
		wantUneditable(t, tracker, "")
		tracker.RecordCommit(has(us, 2, crdt.Vector{eu: 7}))
		wantUneditable(t, tracker, "no other region has been reachable")
	})
}

func TestUneditable_WhileAPeerRunsAnOlderBuild(t *testing.T) {
	tracker := track("us", 0, "ap", "eu")
	tracker.RecordCommit(has(us, 3, nil))
	tracker.ObserveReport(newBuild(eu, 0, nil))
	wantUneditable(t, tracker, "")
	tracker.ObserveReport(report(ap, 0, nil))
	wantUneditable(t, tracker, "older build, which lacks the class text, runs in ap")
	tracker.ObserveReport(newBuild(ap, 0, nil))
	wantUneditable(t, tracker, "")
}

func TestUneditable_AWorldOfOne(t *testing.T) {
	tracker := track("us", 0)
	tracker.RecordCommit(has(us, 3, nil))
	wantUneditable(t, tracker, "")
}

// What the other region had is lost with its disks: it is not waited for.
func TestUneditable_WhatTheOtherHadIsLost(t *testing.T) {
	tracker := track("us", 0, "ap", "eu")
	tracker.RecordCommit(has(us, 3, nil))
	tracker.ObserveReport(newBuild(eu, 7, nil))
	wantUneditable(t, tracker, "still being applied")
	again := crdt.Origin{Region: "eu", Epoch: 2}
	tracker.ObserveReport(newBuild(again, 1, crdt.Vector{eu: 4}))
	tracker.RecordCommit(has(us, 3, crdt.Vector{eu: 4, again: 1}))
	wantUneditable(t, tracker, "")
}

// Two regions that were restored at once lack the same deletions.
func TestSynced_NotByAnUnsyncedPeer(t *testing.T) {
	tracker := track("us", 0, "ap", "eu")
	tracker.RecordCommit(has(us, 0, nil))
	r := report(eu, 0, nil)
	r.Ready, r.MayLackDeletions = true, true
	if tracker.ObserveReport(r); tracker.View().InitialSyncDone() {
		t.Error("the region is synced by a peer that is unsynced")
	}
	r.MayLackDeletions = false
	if tracker.ObserveReport(r); !tracker.View().InitialSyncDone() {
		t.Error("the region is not synced by a peer that is synced")
	}
}
