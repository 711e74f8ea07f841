package gc

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/watchdog"
)

// Store is the region's database. Its methods are documented in package store.
type Store interface {
	ExpiredRecords(ctx context.Context, after store.LifecycleRow, by region.Expiry, limit int) ([]store.LifecycleRow, error)
	TombstonesWithUnpurgedRows(ctx context.Context, after region.Ref, limit int) ([]store.LifecycleRow, error)
	ListRecordMembers(ctx context.Context, class region.Class, keys []string, after state.Member, limit int) ([]state.Member, error)
	ListRecordTombstones(ctx context.Context, after region.Ref, limit int) ([]store.LifecycleRow, error)
	FieldTombstones(ctx context.Context, after state.Member, limit int) ([]store.FieldTombstone, error)
	ReleasedHandles(ctx context.Context, after string, limit int) ([]store.LifecycleRow, error)
	TextsNeedingGC(ctx context.Context, after string, limit int) ([]string, error)
	EstimateGarbage(ctx context.Context, q store.GarbageQuery) (all, collectable int, err error)
	PreloadTexts(ctx context.Context, keys ...string) (size int, err error)
	NextToPack(ctx context.Context, limit int) (store.PackingStep, error)
	FinishPackingStep(ctx context.Context, step store.PackingStep) error

	FirstRetainedSeqs(ctx context.Context) (crdt.Vector, error)
	DropLogPartitionsBelow(ctx context.Context, log crdt.Origin, keep uint64, ended bool) (dropped int, err error)
	DeleteOldLogEntries(ctx context.Context, log crdt.Origin, keep uint64, from, until time.Time, limit int64) (int64, error)
	PurgeIdempotencyKeys(ctx context.Context, age time.Duration, limit int64) (int64, error)
	PurgeConflicts(ctx context.Context, keep, limit int64) (int64, error)
}

// Writer is the region's writer. Its methods are documented in package writer.
type Writer interface {
	DoInBackground(ctx context.Context, writes []region.Write) ([]region.Result, []error)
	Transact(ctx context.Context, rows *state.Rows, change func(*state.Tx) (floor crdt.Stamp, commit bool)) (took time.Duration, nextSlice schedule.Budget, err error)
}

// Config holds the dependencies and settings of a Collector. It must not change after New.
type Config struct {
	Region  string
	Store   Store
	Writer  Writer
	Tracker *position.Tracker
	// Clock selects how the region generates stamps.
	Clock state.ClockMode
	// TextHistoryRetention is the minimum time for which removed characters are kept. For this long a client can edit the version
	// of a text that it has read, even if others edit the text too. It defaults to 1m.
	TextHistoryRetention time.Duration
	// Watchdog may be nil.
	Watchdog *watchdog.Watchdog
	// Logger may be nil.
	Logger *slog.Logger
}

// Collector is the garbage collector of one region. The region's writer must call NotifyCommit after each commit, and
// Run during each database session.
type Collector struct {
	Config
	scheduler scheduler

	expiredRecordJobs  []*expiryJob
	heavilyEditedTexts heavilyEditedTexts
	lateExpiries       lateExpiries
	hasSoftDeletedRows atomic.Bool  // true if commits have soft-deleted rows since the last purge began
	commits            atomic.Int64 // the number of calls of NotifyCommit

	emptyIndexWarnings atomic.Pointer[[]region.Problem]

	tombstoneWatermark, softDeleteWatermark atomic.Pointer[collectionWatermark] // the log positions up to which tombstones and soft-deleted rows, respectively, have been purged
}

// New returns a Collector. No job runs until Run or RunRetention is called.
func New(cfg Config) *Collector {
	cfg.TextHistoryRetention = cmp.Or(cfg.TextHistoryRetention, time.Minute)
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	c := &Collector{Config: cfg, scheduler: newScheduler(cfg.Logger, cfg.Watchdog)}
	c.heavilyEditedTexts.keys, c.expiredRecordJobs = map[string]bool{}, c.newExpiryJobs()
	return c
}

// lowPriorityJobInterval is the interval of the jobs that purge tombstones. They can run rarely, because clients never
// see tombstones.
const lowPriorityJobInterval = 10 * time.Second

// Run runs the jobs that garbage-collect records and tombstones, and any additional jobs passed in, until ctx is
// cancelled.
func (c *Collector) Run(ctx context.Context, extraJobs ...Job) {
	var jobs []Job
	for _, e := range c.expiredRecordJobs {
		jobs = append(jobs, Job{Name: e.name, Interval: e.interval, Step: e.step, Estimate: e.estimate})
	}
	c.scheduler.run(ctx, slices.Concat(jobs, []Job{
		{Name: "hidden_rows", Interval: time.Second, Step: (&softDeletedRowsJob{txRunner: c.newTxRunner()}).step, Estimate: c.estimator(store.HiddenRecords)},
		{Name: "tombstones", Interval: lowPriorityJobInterval, Step: (&tombstoneJob{txRunner: c.newTxRunner()}).step, Estimate: c.estimator(store.RecordTombstones)},
		{Name: "removed_fields", Interval: lowPriorityJobInterval, Step: (&fieldTombstoneJob{txRunner: c.newTxRunner()}).step, Estimate: c.estimator(store.RemovedFields)},
		{Name: "released_handles", Interval: lowPriorityJobInterval, Step: (&releasedHandleJob{txRunner: c.newTxRunner()}).step},
		{Name: "texts", Interval: time.Second, Step: (&textTombstoneJob{txRunner: c.newTxRunner()}).step},
		{Name: "edited_texts", Interval: time.Second, Step: (&textTombstoneJob{txRunner: c.newTxRunner()}).collectHeavilyEdited},
		{Name: "packing", Interval: time.Second, Step: (&packingJob{txRunner: c.newTxRunner()}).step},
	}, extraJobs))
}

// NotifyCommit notifies the jobs of the garbage that a commit has produced, so that they need not poll. If rows is nil,
// any row may have changed.
func (c *Collector) NotifyCommit(rows *state.Rows) {
	c.commits.Add(1)
	if rows == nil {
		c.hasSoftDeletedRows.Store(true)
		for _, e := range c.expiredRecordJobs {
			e.cursor.reset()
		}
		return
	}
	c.heavilyEditedTexts.add(rows)
	c.lateExpiries.addCommit(rows)
	for class, lifecycles := range rows.Lifecycles {
		for key, cell := range lifecycles {
			if !cell.Old.SoftDeletedUpTo.Covers(cell.New.SoftDeletedUpTo) {
				c.hasSoftDeletedRows.Store(true)
			}
			if expiry := cell.New.Expiry; expiry.Value != "" && expiry != cell.Old.Expiry {
				c.rescanIfCursorPassed(store.LifecycleRow{Ref: region.Ref{Class: region.Class(class), Key: key}, Register: expiry})
			}
		}
	}
}

// Status returns the state of each job. It does not query the database.
func (c *Collector) Status() []region.JobStatus { return c.scheduler.status() }
