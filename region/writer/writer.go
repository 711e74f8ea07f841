package writer

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/trace"
)

// Writer runs the only goroutine that changes a region's state. Create it with New, and call Run once. Its other
// exported methods are safe for concurrent use.
type Writer struct {
	cfg     Config
	store   Store
	tracker *position.Tracker
	metrics *metrics

	queues               queues
	windows              [schedule.NumKinds]window
	spilledLogs          sync.Map     // the logs whose latest entry is only in the inbox, so that a prefetch would come too early
	prefetchEnded        atomic.Bool  // whether entries from the inbox have become ready since the last step
	deliveriesInProgress atomic.Int32 // the deliveries that are being prefetched, or wait to be stored
	refusesBatches       atomic.Bool  // whether RefuseBatches was called
	deliveries           chan *delivery
	snapshotInstalls     chan *installRequest
	committedEntries     chan region.EncodedEntry
	tracedEntries        trace.RecentTracedEntries // the recent entries of this region's log that contain a write of a traced request

	mu                        sync.Mutex
	acceptingDeliveriesSignal chan struct{} // a channel that is closed while the writer accepts entries from peers
	reportedRollback          reportedRollback

	// Only the goroutine of Run uses the remaining fields.
	session                Session
	background             *backgroundGroup
	scheduler              schedule.Scheduler
	load                   loadMeter
	ownLogRecovery         recovery.LogMachine
	escrowAccountInUse     crdt.Origin                   // the latest escrow account that this database has used; stock in an unused account reveals a rollback
	stockAtRiskSince       time.Time                     // see position.LocalState.StockAtRiskSince
	awaitsReadConfirmation bool                          // see position.LocalState.AwaitsReadConfirmation
	hadSession             bool                          // whether this process has opened a writable session before
	applied                crdt.Vector                   // the applied position of every log; shared with readers, so it is never modified
	entryDepsByRegion      map[string]position.EntryDeps // for each region, one applied entry and its dependencies; used to shorten version vectors
	lastEntryNeedingAck    region.Position               // the latest local entry whose client waits for replication to a peer
	pendingDeliveries      []*delivery                   // the batches of entries received from peers that are not stored yet
	unappliedQueues        map[crdt.Origin]*unappliedQueue
	acceptsDeliveries      bool              // whether entries from peers are accepted; false while the database may need a snapshot
	mayHaveEntriesToApply  bool              // whether a stored but unapplied entry may be ready to apply now
	lastMergeHitLimit      bool              // whether the last merge reached its limit of events
	mergePauseReason       string            // why merging is paused; kept so that it is logged only once
	lastLostDependency     region.Position   // the last dependency found to be permanently lost; kept so that it is logged only once
	whyPinningPostponed    string            // why no key prefix can be pinned to this region yet; kept so that it is logged only once
	pinFailures            map[string]string // for each key prefix, why the last attempt to pin it to this region failed
	pendingPins            []string          // key prefixes that are yet to be pinned to this region
	savedPins              region.Pins       // the key-prefix pins last saved in the database; nil after a failed save
	inDoubtGroup           *commitGroup      // the group whose commit has an unknown outcome, or nil
	disk                   diskState
	purgedTextDeletions    state.PurgedTextDeletions
	activeErasures         region.ErasureIndex // the data erasures that are currently deleting records, indexed by subject
	wakeTimer              *time.Timer
	nextTickAt             time.Time
	nextPinAttemptAt       time.Time
	nextDiskProbeAt        time.Time // when a full disk is tried again
	lastStepAt             time.Time // when the writer's loop last began an iteration; used to detect a paused process
}

// backgroundGroup holds the goroutines of one database session. Their context is cancelled when the session ends.
type backgroundGroup struct {
	sync.WaitGroup
	ctx context.Context
}

// New returns a writer that is not running.
func New(cfg Config, s Store, t *position.Tracker) *Writer {
	cfg = cfg.withDefaults()
	return &Writer{
		cfg: cfg, store: s, tracker: t, metrics: newMetrics(cfg.Registerer), pinFailures: map[string]string{}, windows: newWindows(),
		queues:                    queues{maxAdmitted: cfg.MaxQueuedRequests, limit: cfg.MaxQueuedRequests, wake: make(chan struct{}, 1)},
		scheduler:                 schedule.Scheduler{MinWriteInterval: cfg.MinGroupCommitInterval, MinMergeInterval: cfg.MinMergeInterval},
		deliveries:                make(chan *delivery, 16),
		snapshotInstalls:          make(chan *installRequest),
		committedEntries:          make(chan region.EncodedEntry, 256),
		acceptingDeliveriesSignal: make(chan struct{}),
		wakeTimer:                 time.NewTimer(0),
	}
}

// Commits returns a channel that carries each entry of this region's log as it is committed. A zero EncodedEntry
// signals that entries may have been missed. If the channel is full, entries are dropped, and the receiver must read
// them from the outbox table.
func (w *Writer) Commits() <-chan region.EncodedEntry { return w.committedEntries }

// Run opens database sessions and processes writes until ctx is cancelled, and then returns nil. It returns an error if
// the database is unsuitable, if another process has taken it (region.ErrFenced), or if an invariant is broken
// (recovery.ErrInvariant).
func (w *Writer) Run(ctx context.Context) error {
	const minPause, maxPause = 50 * time.Millisecond, 500 * time.Millisecond
	pause, lastMessage := minPause, ""
	for down := false; ; down = true {
		w.session = nil
		err := w.runSession(ctx, down)
		if ctx.Err() != nil {
			if w.inDoubtGroup != nil {
				w.inDoubtGroup.fail(fmt.Errorf("%w: the region is stopping", region.ErrUnknownOutcome))
			}
			return nil
		}
		if errors.Is(err, region.ErrFenced) || errors.Is(err, recovery.ErrInvariant) || store.IsUnsuitable(err) {
			return err
		}
		w.tracker.SetWriterError(err)
		if message := describeSessionError(err); message != lastMessage || w.session != nil {
			w.cfg.Logger.Warn(message, "err", err)
			pause, lastMessage = minPause, message
		}
		w.refuseDeliveries()
		poll.Sleep(ctx, pause)
		pause = min(2*pause, maxPause)
	}
}

func describeSessionError(err error) string {
	switch {
	case store.IsReadOnly(err):
		return readOnlyMessage
	case store.IsStatementError(err):
		return "the database refused a statement; the writer reconnects"
	}
	return "the database is not available; writes are refused until it is back"
}

// runSession opens a database session, and processes writes until the session fails or ctx is cancelled.
func (w *Writer) runSession(ctx context.Context, isReconnect bool) error {
	session, err := w.store.Acquire(ctx, w.cfg.LockTimeout)
	if err != nil {
		return err
	}
	defer session.Close()
	if session.IsReadOnly() {
		return w.runReadOnlySession(ctx, session)
	}
	actions := w.noteRecoveryEvent(recovery.SessionOpened, session)
	confirming, cancel := context.WithTimeout(ctx, txTimeout)
	defer cancel()
	begun := time.Now()
	if err := session.ConfirmDurable(confirming); err != nil { // No client or peer may learn of a commit that is not durable.
		return err
	}
	w.scheduler.RecordEmptyCommit(time.Since(begun))
	w.noteWriteSucceeded()
	defer w.noteRecoveryEvent(recovery.SessionClosed, session)
	if account := session.EscrowAccount(); account.BalanceVerified && !w.hadSession { // After a normal restart the account may hold stock, which must not be mistaken for a rollback.
		w.escrowAccountInUse = account.Name
	}
	if w.savedPins, err = session.ReadAllRegionPins(confirming); err != nil {
		return err
	}
	w.tracker.RestorePins(session.PinnedPrefixes(), w.savedPins)
	ctx, stop := context.WithCancel(ctx)
	w.session, w.background, w.entryDepsByRegion, w.hadSession = session, &backgroundGroup{ctx: ctx}, nil, true
	defer w.background.Wait()
	defer w.stopAccepting()
	defer stop() // The jobs must not take the refusals for failures.
	if err := w.loadFromDatabase(ctx); err != nil {
		return err
	}
	w.queues.setOpen(true) // The loaded state can make the region ready, and a ready region must admit writes.
	w.publishLoadedState()
	session.EnableReads()    // Readers are admitted only after the tracker has this database's positions.
	w.resolveInDoubtCommit() // A write is acknowledged only after readers can see it.
	if err := w.enterRecoveryState(ctx, w.ownLogRecovery, actions); err != nil {
		return err
	}
	if isReconnect {
		w.cfg.Logger.Info("the database is open again", region.EntryAttr(session.Head().Origin, session.Head().Seq))
	}
	w.background.Go(func() { w.cfg.RunInBackground(ctx) })
	for ctx.Err() == nil {
		if err := w.step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// reloadFromDatabase rebuilds the writer's log positions and queues of unapplied entries from the database, and passes the result
// to the tracker.
func (w *Writer) reloadFromDatabase(ctx context.Context) error {
	err := w.loadFromDatabase(ctx)
	if err == nil {
		w.publishLoadedState()
	}
	return err
}

func (w *Writer) loadFromDatabase(ctx context.Context) error {
	if err := checkPositions(w.session.Positions()); err != nil {
		return err
	}
	w.unappliedQueues = map[crdt.Origin]*unappliedQueue{}
	w.metrics.stoppedLogs.Reset()
	w.cfg.OnCommit(nil)
	w.refreshAppliedVector()
	if w.session.Head().MaxAppliedFormat >= format.Deletion {
		w.purgedTextDeletions = state.PurgedTextDeletions{EarlierDeletions: w.applied}
	}
	if w.entryDepsByRegion == nil {
		w.loadEntryDeps(ctx)
	}
	if err := w.loadErasures(ctx); err != nil {
		return err
	}
	w.mayHaveEntriesToApply = true
	w.setAcceptsDeliveries(false)
	if err := w.refillUnappliedQueues(ctx); err != nil && !store.IsLockTimeout(err) { // After a lock timeout, the next merge tries again.
		return err
	}
	return nil
}

func (w *Writer) publishLoadedState() {
	w.publishState()
	w.cfg.PublishApplied(w.applied, nil)
	w.sendToShipper(region.EncodedEntry{})
}

// stopAccepting refuses all pending and future writes and deliveries. It is called when a session ends.
func (w *Writer) stopAccepting() {
	w.queues.setOpen(false)
	w.setAcceptsDeliveries(false)
	w.queues.refuseWrites()
	w.refuseDeliveries()
}
