package position_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

func TestWaitApplied_AsksPeersToShipAtOnceForAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		here, peer := track("us", 0, "eu"), track("eu", 0, "us")
		here.RecordCommit(has(us, 0, crdt.Vector{eu: 1}))
		peer.RecordCommit(has(eu, 1, crdt.Vector{}))
		connect(t, here, peer, time.Millisecond, time.Millisecond)
		wantAfter := func(d time.Duration, want bool, when string) {
			t.Helper()
			time.Sleep(d)
			if got := peer.View().PeerAwaitsEntries(); got != want {
				t.Errorf("%s, PeerAwaitsEntries is %t", when, got)
			}
		}
		wait := func(seq uint64) { _ = here.WaitApplied(t.Context(), crdt.Vector{eu: seq}) }

		wait(1)
		wantAfter(5500*time.Millisecond, false, "after a request for a vector that was already applied")
		go wait(2)
		wantAfter(2*time.Millisecond, true, "just after a wait has begun")
		peer.RecordCommit(has(eu, 2, crdt.Vector{}))
		here.RecordCommit(has(us, 0, crdt.Vector{eu: 2}))
		wantAfter(59*time.Second, true, "59 s after the wait")
		wantAfter(3*time.Second, false, "62 s after the wait")
	})
}
