package stream

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// A process that has waited for the database of a region whose former process ran on until then
// waits for its names too, and does not take it for a rival.
func TestClaim_WaitsForAProcessThatHasJustEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &nameClaim{connectedAt: time.Now(), rivalReady: true}
		time.Sleep(10 * time.Second)
		c.lastRivalReport = time.Now() // its last report
		if _, err := c.acquire(); !errors.Is(err, errClaimPending) {
			t.Errorf("got %v, want %v", err, errClaimPending)
		}
		time.Sleep(namesFreeAfter)
		if _, err := c.acquire(); err != nil {
			t.Errorf("got %v once it was silent", err)
		}
	})
}
