package node

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/metric"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

const (
	// lossReportDuration is how long a loss remains a problem in /status.
	lossReportDuration = time.Hour
	lossRemedy         = "Repeat the lost writes from the application's own records, including deletions and erasures of pinned records. " +
		"Make every standby that may be promoted synchronous. This problem ends an hour after the loss is certain."
)

// writeLoss describes what became of the region's writes that a rolled-back database lacked. Like the ledger, it counts
// events. The numbers are lower bounds, because a write may have left no trace.
type writeLoss struct {
	returned        uint64 // writes whose entries came back from the stream or a peer, including the pinned ones
	pinned          uint64 // writes to pinned records, whose entries have no data
	unrecoverable   uint64 // writes whose entries did not come back
	missing         uint64 // writes whose entries have not come back yet, although the region serves again
	anyPinned       bool   // whether a write to a pinned record is known to be lost, even if its entry does not come back
	idempotencyKeys bool   // whether an idempotency key is known to be lost
}

func (l writeLoss) isProblem() bool {
	return l.pinned+l.unrecoverable+l.missing > 0 || l.anyPinned || l.idempotencyKeys
}

func (l writeLoss) String() string {
	var lost []string
	if n := l.pinned + l.unrecoverable; n > 0 {
		lost = append(lost, fmt.Sprintf("at least %d acknowledged writes: %d to pinned records, and %d that neither the stream nor a peer could return", n, l.pinned, l.unrecoverable))
	}
	if l.anyPinned && l.pinned == 0 {
		lost = append(lost, "an unknown number of writes to pinned records")
	}
	if l.missing > 0 {
		lost = append(lost, fmt.Sprintf("%d acknowledged writes that an absent peer may still return", l.missing))
	}
	return fmt.Sprintf("a failover or restore of the database has lost %s; %d writes were recovered without their idempotency keys, so a retry of one applies twice",
		cmp.Or(strings.Join(lost, ", and "), "idempotency keys"), l.returned-l.pinned)
}

// lostWrites finds the acknowledged writes that a failover or restore has lost, and reports them in the log, in /status
// and as a metric. The report outlasts a restart; see syncNote.
type lostWrites struct {
	tracker *position.Tracker
	logger  *slog.Logger
	total   prometheus.Counter

	inherited atomic.Pointer[store.Note] // the loss that an earlier process has reported; nil until it is loaded
	noted     store.Note                 // what this process leaves to the next

	mu              sync.Mutex
	previous        *position.LocalState // the state before the writer's current commit
	commitStoresKey bool                 // whether that commit stores an idempotency key
	lastKeyedEntry  region.Position      // the end of the log at the last commit that did
	lastPinnedEntry region.Position      // the last entry of this process that wrote to a pinned record
	awaited         crdt.Vector          // for each log that was cut short, the last event that it had
	forked          crdt.Vector          // for each log, the last event of another history that was counted
	loss            writeLoss
	changedAt       time.Time
}

func newLostWrites(t *position.Tracker, logger *slog.Logger, reg prometheus.Registerer) *lostWrites {
	return &lostWrites{
		tracker: t, logger: logger, awaited: crdt.Vector{}, forked: crdt.Vector{},
		total: metric.Counter(reg, "pangea_writes_lost_total", "Acknowledged writes that a failover or restore of this region's database is known to have lost."),
	}
}

// noteRows must be called with the rows of each commit, before noteApplied.
func (l *lostWrites) noteRows(rows *state.Rows) {
	if rows == nil || len(rows.Idempotency) == 0 {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, row := range rows.Idempotency {
		l.commitStoresKey = l.commitStoresKey || row.New.KeyAlreadyUsed() && !row.Old.KeyAlreadyUsed()
	}
}

// noteApplied must be called after each commit with its entries, and whenever the writer has reloaded its state.
func (l *lostWrites) noteApplied(entries []*region.Entry) {
	local := l.tracker.Local()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.commitStoresKey {
		l.commitStoresKey, l.lastKeyedEntry = false, region.Position{Origin: local.Origin, Seq: local.Head.Seq}
	}
	if len(entries) == 0 && l.previous != nil {
		l.detectRollback(local)
	}
	l.previous = local
	for _, e := range entries {
		if e.Origin == local.Origin && countPlaceholders(e) > 0 {
			l.lastPinnedEntry = region.Position{Origin: e.Origin, Seq: e.Seq}
		}
		if e.Origin.Region == local.Origin.Region && e.Origin != local.Origin {
			l.add(writeLoss{returned: uint64(len(e.Events)), pinned: countPlaceholders(e)})
		}
	}
}

// detectRollback records which of the region's own writes the database had before, and lacks now.
func (l *lostWrites) detectRollback(now *position.LocalState) {
	for log, had := range l.previous.AppliedEventCounts {
		if log.Region == now.Origin.Region && had > now.AppliedEventCounts[log] {
			l.awaited[log] = max(l.awaited[log], had)
		}
	}
	if now.Applied[l.lastPinnedEntry.Origin] < l.lastPinnedEntry.Seq {
		l.lastPinnedEntry = region.Position{}
		l.add(writeLoss{anyPinned: true})
	}
	if now.Applied[l.lastKeyedEntry.Origin] < l.lastKeyedEntry.Seq {
		l.lastKeyedEntry = region.Position{}
		l.add(writeLoss{idempotencyKeys: true})
	}
}

func countPlaceholders(e *region.Entry) (n uint64) {
	for i := range e.Events {
		if e.Events[i].Kind == region.PinnedPlaceholder {
			n++
		}
	}
	return n
}

// noteDropped records consecutive entries of the stream that can never be stored, because they follow a gap or belong
// to a forked history. It may be called again with the same entries.
func (l *lostWrites) noteDropped(run []*region.Entry, isFork bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	log, last := run[0].Origin, run[len(run)-1].LastOrdinal()
	switch {
	case !isFork:
		l.awaited[log] = max(l.awaited[log], last)
	case last > l.forked[log]:
		l.add(writeLoss{unrecoverable: last - max(l.forked[log], run[0].FirstOrdinal-1)})
		l.forked[log] = last
	}
}

func (l *lostWrites) add(more writeLoss) {
	l.loss.returned += more.returned
	l.loss.pinned += more.pinned
	l.loss.unrecoverable += more.unrecoverable
	l.loss.idempotencyKeys = l.loss.idempotencyKeys || more.idempotencyKeys
	l.loss.anyPinned = l.loss.anyPinned || more.anyPinned
	l.changedAt = time.Now()
	l.total.Add(float64(more.pinned + more.unrecoverable))
}

// recentLoss returns the losses that are still reported. Awaited writes count as lost once the region has applied all
// that its stream and its registered peers have. Until then, a region that serves reports them as missing.
func (l *lostWrites) recentLoss() writeLoss {
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Since(l.changedAt) > lossReportDuration {
		l.loss = writeLoss{}
	}
	if len(l.awaited) == 0 {
		return l.loss
	}
	ready, _ := l.tracker.Ready()
	view, loss := l.tracker.View(), l.loss
	for log, had := range l.awaited {
		loss.missing += had - min(had, max(view.Local().AppliedEventCounts[log], l.forked[log]))
	}
	switch {
	case view.Local().OwnLogState.RollbackDetected():
	case view.HasAllOwnWrites():
		if clear(l.awaited); loss.missing > 0 {
			l.add(writeLoss{unrecoverable: loss.missing})
		}
	case ready:
		return loss
	}
	return l.loss
}

func (l *lostWrites) problems() []region.Problem {
	if loss := l.recentLoss(); loss.isProblem() {
		return []region.Problem{{Kind: "lost-writes", Detail: loss.String(), Remedy: lossRemedy}}
	}
	if loss := l.inherited.Load(); loss != nil && isRecent(*loss) {
		return []region.Problem{{Kind: "lost-writes", Detail: loss.Value, Remedy: lossRemedy}}
	}
	return nil
}

// run logs each loss once its numbers have stopped changing.
func (l *lostWrites) run(ctx context.Context) error {
	var previous, logged writeLoss
	for poll.Sleep(ctx, time.Second) {
		loss := l.recentLoss()
		if loss == previous && loss != logged {
			l.log(loss)
			logged = loss
		}
		previous = loss
	}
	return nil
}

func (l *lostWrites) log(loss writeLoss) {
	switch {
	case loss.isProblem():
		l.logger.Error(loss.String(), "remedy", lossRemedy)
	case loss.returned > 0:
		l.logger.Warn("writes that the database lacked were recovered; if one had an idempotency key, its retry applies twice", "writes", loss.returned)
	}
}
