package applier

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/watchdog"
)

// numRelayWorkers is the number of logs that are read at once.
const numRelayWorkers = 2

// A Relay fetches log entries that cannot be streamed from the region that wrote them, for example because that region
// is unreachable. It reads them over HTTP from any region that has a copy.
type Relay struct {
	cfg        RelayConfig
	sink       Sink
	tracker    *position.Tracker // reports which entries are missing locally, and which regions store them
	pageReader logPageReader
	metrics    *relayMetrics

	mu       sync.Mutex
	schedule relaySchedule
	// loggedFailures suppresses repeated log messages. For each replicated log, it lists the regions whose read failure
	// was already logged. The name "" records that all regions failed.
	loggedFailures map[crdt.Origin][]string
}

// NewRelay returns a relay that is not running.
func NewRelay(cfg RelayConfig, sink Sink, tracker *position.Tracker, reg prometheus.Registerer) (*Relay, error) {
	cfg = cfg.withDefaults()
	if cfg.Address == nil {
		return nil, errors.New("relay: Address must be set")
	}
	r := &Relay{cfg: cfg, sink: sink, tracker: tracker, metrics: newRelayMetrics(reg, cfg.Peers), schedule: relaySchedule{}, loggedFailures: map[crdt.Origin][]string{}}
	r.pageReader = logPageReader{address: cfg.Address, client: newClient(cfg.Dial), sink: sink, maxBatchEvents: maxBatchEvents, deliverBatch: r.deliverBatch}
	return r, nil
}

// Run relays until ctx is cancelled.
func (r *Relay) Run(ctx context.Context) error {
	defer r.pageReader.client.CloseIdleConnections()
	var workers sync.WaitGroup
	tick := time.Tick(r.cfg.PollInterval)
	for range numRelayWorkers {
		workers.Go(func() { r.runWorker(ctx, tick) })
	}
	workers.Wait()
	return nil
}

// runWorker fetches pages of log entries until no log is due for a read, and then waits for a tick. Each tick wakes one
// idle worker.
func (r *Relay) runWorker(ctx context.Context, tick <-chan time.Time) {
	for {
		for r.sink.WaitAcceptingDeliveries(ctx) == nil && r.relayPage(ctx) {
		}
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}
	}
}

// relayPage fetches and stores one page of entries of the next scheduled log. It returns false if no log is due or ctx
// has ended.
func (r *Relay) relayPage(ctx context.Context) bool {
	w, ok := r.claimNextDueLog()
	if !ok {
		return false
	}
	before := storedTail(r.sink, w.Origin)
	err := r.loopOf(w.Origin).Do(func() error { return r.readPageFromAnyPeer(ctx, w) })
	pause := r.cfg.PollInterval
	switch {
	case ctx.Err() != nil:
		return false
	case err != nil:
		pause = r.handleLogUnreadableFromAllPeers(w.Origin, err)
	case storedTail(r.sink, w.Origin) != before:
		pause = 0
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.schedule.finishRead(w.Origin, time.Now().Add(pause))
	return true
}

// loopOf returns the watchdog's loop for one log, so that the progress of other logs does not hide its failures.
func (r *Relay) loopOf(log crdt.Origin) *watchdog.Loop {
	return r.cfg.Watchdog.Loop("relay/" + log.String())
}

// claimNextDueLog picks the next log that is due for relaying, and marks it as busy. ok is false if no log is due.
func (r *Relay) claimNextDueLog() (w position.RelayRequest, ok bool) {
	wanted, now := r.tracker.View().LogsToRelay(r.cfg.UnreachableAfter), time.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, log := range r.schedule.prune(wanted, now) {
		r.markRecovered(log)
		r.loopOf(log).Remove()
	}
	return r.schedule.beginNextRead(wanted, now)
}

// readPageFromAnyPeer reads one page of the requested log. It tries each peer that has a copy, until one succeeds.
func (r *Relay) readPageFromAnyPeer(ctx context.Context, w position.RelayRequest) (err error) {
	for _, sourceRegion := range w.SourcePeers {
		if _, err = r.pageReader.readPage(ctx, sourceRegion, w.Origin, storedTail(r.sink, w.Origin), false); err == nil || ctx.Err() != nil {
			return err
		}
		r.recordPeerReadFailure(w.Origin, sourceRegion, err)
	}
	return err
}

func (r *Relay) deliverBatch(ctx context.Context, sourceRegion string, b *entryBatch) error {
	if len(b.entries) == 0 {
		return nil
	}
	if err := b.deliver(ctx, r.sink, r.loopOf(b.origin), r.cfg.Logger, sourceRegion); err != nil {
		return err
	}
	r.metrics.entries.WithLabelValues(sourceRegion).Add(float64(len(b.entries)))
	r.mu.Lock()
	defer r.mu.Unlock()
	r.markRecovered(b.origin)
	return nil
}

// markRecovered clears the failures of a log that is advancing again or is complete. The caller must hold mu.
func (r *Relay) markRecovered(log crdt.Origin) {
	r.metrics.clearStoppedGauge(log)
	if r.loggedFailures[log] != nil {
		r.cfg.Logger.Info("relaying the log has resumed", region.OriginAttr(log))
	}
	delete(r.loggedFailures, log)
}

// logFailure logs a failed read from sourceRegion. Repeated failures are logged at debug level.
func (r *Relay) logFailure(log crdt.Origin, sourceRegion string, level slog.Level, msg string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if slices.Contains(r.loggedFailures[log], sourceRegion) {
		level = slog.LevelDebug
	} else {
		r.loggedFailures[log] = append(r.loggedFailures[log], sourceRegion)
	}
	at := region.EntryAttr(log, storedTail(r.sink, log).seq)
	r.cfg.Logger.Log(context.Background(), level, msg, append([]any{at}, args...)...)
}

func (r *Relay) recordPeerReadFailure(log crdt.Origin, sourceRegion string, err error) {
	cause := errorCauseLabel(err)
	r.metrics.failures.WithLabelValues(cause).Inc()
	if errors.Is(err, region.ErrTrimmed) { // harmless: that region's next status report will show that it no longer has the entries
		r.cfg.Logger.Debug("a region has dropped entries that it reported to have", "peer", sourceRegion, region.OriginAttr(log))
		return
	}
	r.logFailure(log, sourceRegion, slog.LevelInfo, "a region cannot serve a log", "peer", sourceRegion, "cause", cause, "err", err)
}

// handleLogUnreadableFromAllPeers returns the retry delay for a log that could not be read from any region. If the cause is a bad
// entry, it also reports that replication has stopped.
func (r *Relay) handleLogUnreadableFromAllPeers(log crdt.Origin, err error) time.Duration {
	stop, ok := errors.AsType[*replicationStoppedError](err)
	if !ok {
		return r.cfg.PollInterval
	}
	r.metrics.setStoppedGauge(log, errorCauseLabel(err))
	r.logFailure(log, "", slog.LevelError, "a log has stopped", "err", err, "cure", stop.remedy())
	return r.cfg.BadEntryRetryDelay
}
