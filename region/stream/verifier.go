package stream

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"
)

// A publisherVerifier checks that a stream in a shared NATS cluster belongs to the peer, and not to another deployment
// with the same names. It compares the process ID in the status reports with the ID that the peer gives over HTTP.
// Reading another deployment's stream would take entries away from its own readers.
type publisherVerifier struct {
	confirmInstanceID  func(instance string) error // asks the peer to confirm its process ID; nil unless the NATS cluster is shared
	logger             *slog.Logger
	lastConfirmAt      time.Time     // when the last request to confirm a process ID finished
	firstReportArrived chan struct{} // closed when the first status report has been checked

	mu                  sync.Mutex
	reportWaitStartedAt time.Time // when the wait for the peer's first status report began
	gotReport           bool      // whether at least one status report has arrived
	confirmedInstanceID string    // the last process id that the peer confirmed
	lastConfirmErr      error     // why the sender of the last status report could not be confirmed as the peer, or nil
	consecutiveFailures int       // number of consecutive failed confirmations
}

// minConfirmInterval is the minimum time between requests that ask the peer to confirm a process ID. Without it, every
// status report from an unrelated process would cause a request.
const minConfirmInterval = time.Second

// acceptReport reports whether instance, the process ID in a status report, belongs to the peer. It must not be called
// concurrently.
func (v *publisherVerifier) acceptReport(instance string) bool {
	if v.confirmInstanceID == nil {
		return true
	}
	v.mu.Lock()
	known := v.gotReport && v.confirmedInstanceID == instance
	v.mu.Unlock()
	if known {
		v.recordResult(instance, nil)
		return true
	}
	if time.Since(v.lastConfirmAt) < minConfirmInterval {
		return false
	}
	err := v.confirmInstanceID(instance)
	v.lastConfirmAt = time.Now()
	v.recordResult(instance, err)
	return err == nil
}

func (v *publisherVerifier) recordResult(instance string, err error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.gotReport {
		v.gotReport = true
		close(v.firstReportArrived)
	}
	if v.lastConfirmErr = err; err == nil {
		v.confirmedInstanceID, v.consecutiveFailures = instance, 0
		return
	}
	if v.consecutiveFailures++; v.consecutiveFailures == 2 { // log the second failure, because a single one may be a network error
		v.logger.Error("peer does not confirm the reports under its names in its NATS cluster; its stream is not read. "+
			"If another world uses the cluster, set nats.world in topology.yaml and restart the regions", "err", err)
	}
}

// checkStreamOwner returns an error if the stream's publisher could not be confirmed as the peer. It waits briefly for
// a first status report, and returns nil if none arrives.
func (v *publisherVerifier) checkStreamOwner(ctx context.Context) error {
	if v.confirmInstanceID == nil {
		return nil
	}
	v.mu.Lock()
	v.reportWaitStartedAt = cmp.Or(v.reportWaitStartedAt, time.Now())
	timeout := time.After(quietPeriodBeforeClaim - time.Since(v.reportWaitStartedAt))
	v.mu.Unlock()
	select {
	case <-v.firstReportArrived:
	case <-timeout:
	case <-ctx.Done():
		return ctx.Err()
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.lastConfirmErr != nil {
		return fmt.Errorf("%w: another region uses its names (%w)", ErrPeerStreamMissing, v.lastConfirmErr)
	}
	return nil
}
