package stream

import (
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
	confirm func(instance string) error // nil if the peer embeds its server
	logger  *slog.Logger
	asked   time.Time     // when confirm last returned
	first   chan struct{} // closed after the first report

	mu        sync.Mutex
	since     time.Time // when checkStream was first called
	heard     bool      // at least one report has arrived
	confirmed string    // the last process id that the peer confirmed
	err       error     // why the last report was not confirmed; nil if it was
	failures  int       // number of consecutive failed confirmations
}

// confirmInterval is the minimum time between confirmation requests. Without it, every report of a foreign process
// would cause one.
const askInterval = time.Second

// acceptReport reports whether a report from the process instance comes from the peer. It must not be called
// concurrently.
func (v *verifier) report(instance string) bool {
	if v.confirm == nil {
		return true
	}
	v.mu.Lock()
	known := v.heard && v.confirmed == instance
	v.mu.Unlock()
	if known {
		v.record(instance, nil)
		return true
	}
	if time.Since(v.asked) < askInterval {
		return false
	}
	err := v.confirm(instance)
	v.asked = time.Now()
	v.record(instance, err)
	return err == nil
}

func (v *verifier) record(instance string, err error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if !v.heard {
		v.heard = true
		close(v.first)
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
func (v *verifier) stream(ctx context.Context) error {
	if v.confirm == nil {
		return nil
	}
	v.mu.Lock()
	if v.since.IsZero() {
		v.since = time.Now()
	}
	timer := time.NewTimer(freeAfter - time.Since(v.since))
	v.mu.Unlock()
	defer timer.Stop()
	select {
	case <-v.first:
	case <-timer.C:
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
