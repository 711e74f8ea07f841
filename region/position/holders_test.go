package position_test

import (
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/position"
)

var af = crdt.Origin{Region: "af", Epoch: 1}

const relayAfter = 2 * time.Second

// wantWanted checks which logs are to be read from whom, with the relay on or off.
func wantWanted(t *testing.T, tracker *position.Tracker, after time.Duration, want ...position.RelayRequest) {
	t.Helper()
	if got := tracker.View().LogsToRelay(after); len(got)+len(want) > 0 && !reflect.DeepEqual(got, want) {
		t.Errorf("relay after %s: %v, want %v", after, got, want)
	}
}

// hold keeps peers within reach for d: each goes on saying what it stores.
func hold(tracker *position.Tracker, d time.Duration, says map[crdt.Origin]crdt.Vector) {
	for range d / time.Second {
		time.Sleep(time.Second)
		for from, stored := range says {
			tracker.ObserveReport(report(from, stored[from], stored))
		}
	}
}

// The log of an origin that has been unreachable for a while is read from the peers that store it, if the relay is on.
// Once the origin reports again, its stream delivers the rest.
func TestWanted_ASilentOriginsLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		wantWanted(t, tracker, relayAfter) // the database is not open
		tracker.RecordCommit(has(us, 3, crdt.Vector{eu: 4}))
		tracker.ObserveReport(report(eu, 7, nil))
		tracker.ObserveReport(report(ap, 0, crdt.Vector{eu: 5}))
		wantWanted(t, tracker, relayAfter)
		hold(tracker, relayAfter-time.Second, map[crdt.Origin]crdt.Vector{ap: {eu: 5}})
		wantWanted(t, tracker, relayAfter)
		hold(tracker, time.Second, map[crdt.Origin]crdt.Vector{ap: {eu: 5}})
		wantWanted(t, tracker, relayAfter, position.RelayRequest{Origin: eu, SourcePeers: []string{"ap"}})
		wantWanted(t, tracker, 0)
		tracker.RecordCommit(has(us, 3, crdt.Vector{eu: 5})) // there is no more of it
		wantWanted(t, tracker, relayAfter)
		tracker.RecordCommit(has(us, 3, crdt.Vector{eu: 4}))
		tracker.ObserveReport(report(eu, 7, nil))
		wantWanted(t, tracker, relayAfter)
	})
}

// No stream delivers a previous epoch of any region, this one included, whether the relay is on or off. A region with a
// new log may still hold entries of its previous one.
func TestWanted_FormerEpochs(t *testing.T) {
	tracker := track("us", 0, "eu", "ap")
	tracker.RecordCommit(has(us2, 3, crdt.Vector{us: 2, eu: 4}))
	tracker.ObserveReport(report(eu2, 9, crdt.Vector{us2: 7, eu: 6}))
	tracker.ObserveReport(report(ap, 0, crdt.Vector{us: 5}))
	for _, after := range []time.Duration{0, relayAfter} {
		wantWanted(t, tracker, after, position.RelayRequest{Origin: eu, SourcePeers: []string{"eu"}}, position.RelayRequest{Origin: us, SourcePeers: []string{"ap"}})
	}
}

// What its origin no longer keeps is read from who does, until the stream has the rest.
func TestWanted_WhatTheOriginHasDropped(t *testing.T) {
	tracker := track("us", 0, "eu", "ap")
	tracker.RecordCommit(has(us, 3, crdt.Vector{eu: 4}))
	dropped := report(eu, 9, nil)
	dropped.FirstRetained = crdt.Vector{eu: 6}
	tracker.ObserveReport(dropped)
	tracker.ObserveReport(report(ap, 0, crdt.Vector{eu: 9}))
	wantWanted(t, tracker, 0, position.RelayRequest{Origin: eu, SourcePeers: []string{"ap"}})
	tracker.RecordCommit(has(us, 3, crdt.Vector{eu: 5}))
	wantWanted(t, tracker, 0)
}

// The current log of a peer that has never reported is unknown. Its logs are read from other peers once it counts as
// unreachable.
func TestLogsToRelay_APeerThatNeverReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		tracker.RecordCommit(has(us, 3, nil))
		tracker.ObserveReport(report(ap, 0, crdt.Vector{eu: 5, eu2: 2}))
		wantWanted(t, tracker, relayAfter)
		hold(tracker, relayAfter, map[crdt.Origin]crdt.Vector{ap: {eu: 5, eu2: 2}})
		wantWanted(t, tracker, relayAfter, position.RelayRequest{Origin: eu, SourcePeers: []string{"ap"}}, position.RelayRequest{Origin: eu2, SourcePeers: []string{"ap"}})
		wantWanted(t, tracker, 0)
	})
}

// Holders are the reachable peers that have the next entry still: first who has most.
func TestWanted_TheHolders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap", "af", "sa")
		tracker.ObserveReport(report(crdt.Origin{Region: "sa", Epoch: 1}, 0, crdt.Vector{eu: 99}))
		time.Sleep(position.ReportTimeout) // sa is unreachable
		tracker.ObserveReport(report(eu2, 0, nil))
		tracker.ObserveReport(report(af, 0, crdt.Vector{eu: 3}))
		trimmed := report(ap, 0, crdt.Vector{eu: 5})
		trimmed.FirstRetained = crdt.Vector{eu: 3}
		tracker.ObserveReport(trimmed)
		for stored, want := range []string{"af", "af", "ap af", "ap", "ap", ""} {
			tracker.RecordCommit(has(us, 3, crdt.Vector{eu: uint64(stored)}))
			if want == "" {
				wantWanted(t, tracker, 0)
			} else {
				wantWanted(t, tracker, 0, position.RelayRequest{Origin: eu, SourcePeers: strings.Fields(want)})
			}
		}
	})
}

// An origin that has stopped reporting but still counts as reachable is not asked to relay its own current log, though
// it stores the most of it.
func TestWanted_AnOriginDoesNotRelayItsOwnLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := track("us", 0, "eu", "ap")
		tracker.RecordCommit(has(us, 3, nil))
		tracker.ObserveReport(report(eu, 7, nil))
		time.Sleep(relayAfter) // within ReportTimeout: it still counts as reachable
		wantWanted(t, tracker, relayAfter)
		tracker.ObserveReport(report(ap, 0, crdt.Vector{eu: 2}))
		wantWanted(t, tracker, relayAfter, position.RelayRequest{Origin: eu, SourcePeers: []string{"ap"}})
	})
}
