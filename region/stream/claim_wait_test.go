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
		c := &streamNameClaim{connectedAt: time.Now(), otherProcessReady: true}
		time.Sleep(10 * time.Second)
		c.otherProcessLastReportAt = time.Now() // its last report
		if _, err := c.acquire(); !errors.Is(err, errNameClaimPending) {
			t.Errorf("got %v, want %v", err, errNameClaimPending)
		}
		time.Sleep(quietPeriodBeforeClaim)
		if _, err := c.acquire(); err != nil {
			t.Errorf("got %v once it was silent", err)
		}
	})
}
