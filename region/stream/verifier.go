package stream

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"
)

// A verifier checks that the stream and reports under a peer's names in a NATS cluster really come from that peer,
// because another world may use the same names. It compares the process id in reports with the id that the peer gives
// over HTTP. Reading another world's stream would take entries away from that world's readers.
type verifier struct {
	confirm       func(instance string) error // nil if the peer embeds its server
	logger        *slog.Logger
	lastConfirmAt time.Time     // when confirm last returned
	firstReport   chan struct{} // closed after the first report

	mu           sync.Mutex
	firstCheckAt time.Time // when checkStream was first called
	gotReport    bool      // at least one report has arrived
	confirmed    string    // the last process id that the peer confirmed
	err          error     // why the last report was not confirmed; nil if it was
	failures     int       // number of consecutive failed confirmations
}

// confirmInterval is the minimum time between confirmation requests. Without it, every report of a foreign process
// would cause one.
const confirmInterval = time.Second

// acceptReport reports whether a report from the process instance comes from the peer. It must not be called
// concurrently.
func (v *verifier) acceptReport(instance string) bool {
	if v.confirm == nil {
		return true
	}
	v.mu.Lock()
	known := v.gotReport && v.confirmed == instance
	v.mu.Unlock()
	if known {
		v.recordResult(instance, nil)
		return true
	}
	if time.Since(v.lastConfirmAt) < confirmInterval {
		return false
	}
	err := v.confirm(instance)
	v.lastConfirmAt = time.Now()
	v.recordResult(instance, err)
	return err == nil
}

func (v *verifier) recordResult(instance string, err error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.gotReport {
		v.gotReport = true
		close(v.firstReport)
	}
	if v.err = err; err == nil {
		v.confirmed, v.failures = instance, 0
		return
	}
	if v.failures++; v.failures == 2 { // log the second failure, because a single one may be a network error
		v.logger.Error("peer does not confirm the reports under its names in its NATS cluster; its stream is not read. "+
			"If another world uses the cluster, set nats.world in topology.yaml and restart the regions", "err", err)
	}
}

// checkStream returns nil if the stream belongs to the peer, or if no process has reported under its names within
// namesFreeAfter.
func (v *verifier) checkStream(ctx context.Context) error {
	if v.confirm == nil {
		return nil
	}
	v.mu.Lock()
	v.firstCheckAt = cmp.Or(v.firstCheckAt, time.Now())
	timeout := time.After(namesFreeAfter - time.Since(v.firstCheckAt))
	v.mu.Unlock()
	select {
	case <-v.firstReport:
	case <-timeout:
	case <-ctx.Done():
		return ctx.Err()
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.err != nil {
		return fmt.Errorf("%w: another region uses its names (%w)", ErrNoLog, v.err)
	}
	return nil
}
