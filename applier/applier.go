package applier

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/watchdog"
)

// Sink stores the log entries that are read from peer regions. The region's database writer implements it.
type Sink interface {
	// LastStoredEntry returns the sequence number and checksum of the last stored entry of origin, applied or not.
	LastStoredEntry(origin crdt.Origin) (seq uint64, sum region.Checksum)
	// Deliver stores consecutive log entries, skipping duplicates, and returns when they are durable. After an error, a
	// prefix of the entries may have been stored. The error wraps region.ErrFork if the entries do not continue the
	// stored checksum chain (I14).
	Deliver(ctx context.Context, entries []*region.Entry) error
	// WaitAcceptingDeliveries returns when entries can be stored, or with ctx's error.
	WaitAcceptingDeliveries(ctx context.Context) error
	// BeginDelivery records that received log entries are being stored, until done is called. Meanwhile this region
	// does not confirm its stored position to a restarted peer, because the position may still grow (decision 017).
	BeginDelivery() (done func())
}

// An Applier reads the log of one peer, and delivers the entries to the Sink.
type Applier struct {
	cfg        Config
	peer       Peer
	sink       Sink
	pageReader logPageReader
	metrics    *metrics
	stopErr    atomic.Pointer[replicationStoppedError] // the error that has stopped replication of this log, or nil

	// The remaining fields are accessed only by Run's goroutine.

	loop            *watchdog.Loop
	backoff         time.Duration // delay before reconnecting to the peer's stream
	lastStreamFault streamFault
	// highestLoggedLevel suppresses repeated log messages. It is the highest severity logged since the stream last
	// delivered an entry, or debug if nothing was logged.
	highestLoggedLevel slog.Level
}

// New returns an applier that is not running. The caller closes peer.
func New(cfg Config, peer Peer, sink Sink, reg prometheus.Registerer) (*Applier, error) {
	cfg = cfg.withDefaults()
	if cfg.Peer == "" || cfg.Address == nil || cfg.ReportedLogHead == nil {
		return nil, errors.New("applier: Peer, Address and ReportedLogHead must be set")
	}
	a := &Applier{cfg: cfg, peer: peer, sink: sink, metrics: newMetrics(reg, cfg.Peer, peer), backoff: cfg.RetryMin, highestLoggedLevel: slog.LevelDebug}
	a.pageReader = logPageReader{address: cfg.Address, client: newClient(cfg.Dial), sink: sink, maxBatchEvents: cfg.MaxBatchEvents, deliverBatch: a.deliverBatch}
	return a, nil
}

// Problems returns a problem for the status page if replication has stopped at a corrupt, forked or too new log entry.
func (a *Applier) Problems() []region.Problem {
	stop := a.stopErr.Load()
	if stop == nil || time.Since(stop.stoppedAt) > a.cfg.BadEntryRetryDelay+a.cfg.RetryMax { // an old error is resolved, because every failed retry records a new one
		return nil
	}
	return []region.Problem{{Kind: "log", Detail: "the log of " + a.cfg.Peer + " has stopped: " + stop.Error(), Remedy: stop.remedy()}}
}

// Run reads and delivers the peer's log, reconnecting after errors, until ctx is cancelled.
func (a *Applier) Run(ctx context.Context) error {
	defer a.pageReader.client.CloseIdleConnections()
	a.loop = a.cfg.Watchdog.Loop("applier/" + a.cfg.Peer)
	defer a.loop.Remove()
	for {
		begin := time.Now()
		err := a.readStreamWithHTTPFallback(ctx)
		if ctx.Err() != nil {
			return nil
		}
		a.loop.End(a.unlessCaughtUp(err))
		if time.Since(begin) > a.cfg.RetryMax {
			a.backoff = a.cfg.RetryMin
		}
		up := a.peer.LinkUp()
		select {
		case <-up:
			up = nil
		default: // the link is down, so end the backoff as soon as it comes up
		}
		select {
		case <-ctx.Done():
		case <-up:
		case <-time.After(a.handleSessionError(err)):
		}
	}
}

// unlessCaughtUp returns err, or nil if all entries that the peer has reported are stored in spite of it.
func (a *Applier) unlessCaughtUp(err error) error {
	if head := a.cfg.ReportedLogHead(a.cfg.Peer); storedTail(a.sink, head.Origin).seq >= head.Seq {
		return nil
	}
	return err
}

// readStreamWithHTTPFallback reads the peer's stream until an error occurs. It first waits until the peer is connected and
// the sink accepts entries. If the stream is unusable, it reads the entries over HTTP (GET /log) instead.
func (a *Applier) readStreamWithHTTPFallback(ctx context.Context) error {
	if err := a.sink.WaitAcceptingDeliveries(ctx); err != nil {
		return err
	}
	if !a.peer.Connected() {
		a.loop.End(nil) // An applier whose peer is absent is idle.
	}
	select {
	case <-a.peer.LinkUp():
	case <-ctx.Done():
		return ctx.Err()
	}
	a.loop.Begin()
	err := a.runStreamSession(ctx)
	if needsHTTPFallback(errorCauseLabel(err)) {
		err = cmp.Or(a.catchUpOverHTTP(ctx), err)
	}
	return err
}

func (a *Applier) deliverBatch(ctx context.Context, _ string, b *entryBatch) error {
	a.metrics.duplicates.Add(float64(b.duplicateCount))
	if len(b.entries) == 0 {
		return nil
	}
	if err := b.deliver(ctx, a.sink, a.loop, a.cfg.Logger, a.cfg.Peer); err != nil {
		return err
	}
	a.metrics.recordDelivery(b)
	a.stopErr.Store(nil)
	a.backoff = a.cfg.RetryMin
	return nil
}

func storedTail(sink Sink, log crdt.Origin) logTail {
	seq, sum := sink.LastStoredEntry(log)
	return logTail{seq, sum}
}

// handleSessionError counts and logs the error that interrupted reading the peer's stream, and returns the delay before
// reconnecting.
func (a *Applier) handleSessionError(err error) time.Duration {
	cause := errorCauseLabel(err)
	a.metrics.sessionRestarts.WithLabelValues(cause).Inc()
	if stop := (*replicationStoppedError)(nil); errors.As(err, &stop) {
		a.metrics.replicationStopped.WithLabelValues(cause).Set(1)
		stop.stoppedAt = time.Now()
		a.stopErr.Store(stop)
		a.logProblem(slog.LevelError, "a log has stopped", "err", err, "cure", stop.remedy())
		return a.cfg.BadEntryRetryDelay
	}
	if cause == restartCauseLinkLost { // no backoff: the next attempt already waits until the link is up
		a.cfg.Logger.Debug("reconnecting to a peer's log", "peer", a.cfg.Peer, "cause", cause)
		return a.cfg.RetryMin
	}
	longest := a.cfg.RetryMax
	switch {
	case needsHTTPFallback(cause):
		longest = min(longest, maxFallbackBackoff)
	case cause == restartCauseReaderBehindDatabase:
		longest = a.cfg.RetryMin
	}
	pause := min(a.backoff, longest)
	a.backoff = 2 * pause
	a.logProblem(slog.LevelInfo, "reconnecting to a peer's log", "cause", cause, "err", err, "in", pause)
	return pause
}

// logProblem logs a replication problem. To avoid repetition, later problems of the same or lower severity are logged
// at debug level, until the peer's stream delivers an entry again.
func (a *Applier) logProblem(level slog.Level, msg string, args ...any) {
	if level <= a.highestLoggedLevel {
		level = slog.LevelDebug
	}
	a.highestLoggedLevel = max(a.highestLoggedLevel, level)
	log := a.cfg.ReportedLogHead(a.cfg.Peer).Origin
	a.cfg.Logger.Log(context.Background(), level, msg,
		append([]any{"peer", a.cfg.Peer, region.EntryAttr(log, storedTail(a.sink, log).seq)}, args...)...)
}

// markRecovered records that the stream delivers entries again, and logs that if a problem was logged before.
func (a *Applier) markRecovered(log crdt.Origin, seq uint64) {
	if a.highestLoggedLevel > slog.LevelDebug {
		a.cfg.Logger.Info("reading a peer's log has resumed", "peer", a.cfg.Peer, region.EntryAttr(log, seq))
	}
	a.highestLoggedLevel = slog.LevelDebug
}
