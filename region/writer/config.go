package writer

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/schedule"
	"github.com/pangea-db/pangea/region/state"
)

// Config configures a Writer, and cannot be changed later. Region must be set.
type Config struct {
	// Region is the region's name.
	Region string
	// MinGroupCommitInterval is the minimum time between the starts of two group commits. By default there is
	// none, and the writer pauses only while it expects more writes.
	MinGroupCommitInterval time.Duration
	// MinMergeInterval is the minimum time between small merges that have a transaction of their own. Defaults to 8ms.
	MinMergeInterval time.Duration
	// MaxRowsPerSlice limits a transaction of batches or merges, unless a single write or entry is larger. The scheduler
	// usually allows less. Defaults to schedule.MaxRows.
	MaxRowsPerSlice int
	// RowsPerEntry is the size from which a transaction begins another log entry for its next write. Peers apply an
	// entry as a whole, so it must fit into their slices. Defaults to 128.
	RowsPerEntry int
	// MaxRowsDroppedPerTx limits how many rows one transaction removes when it deletes multi-row records (preferences and
	// texts). Defaults to state.MaxPurgedRowsPerTx.
	MaxRowsDroppedPerTx int
	// MaxQueuedRequests limits the single writes and small batches that are not committed yet. Further requests are refused with
	// region.ErrUnavailable. Under overload the limit is lower. Defaults to 4096.
	MaxQueuedRequests int
	// MaxUnappliedBytesPerLog limits, for each log, the bytes of entries kept in memory while they wait for their dependencies.
	// Further entries are read back from the inbox table later. Defaults to 8 MiB.
	MaxUnappliedBytesPerLog int
	// LockTimeout is how long a new database session waits for the lock that makes it the only writer. Defaults to 15s.
	LockTimeout time.Duration
	// Now reads the region's physical clock, including any skew set for an experiment. Defaults to time.Now.
	Now func() time.Time
	// Clock selects the kind of clock that timestamps writes. Defaults to state.HLC, a hybrid logical clock.
	Clock state.ClockMode
	// CheckStream detects a database rollback by comparing the region's replication stream with the database. origin is
	// the database's current log, and head is the end of that log. It is called once for each database that is opened.
	// The default finds no rollback.
	CheckStream func(ctx context.Context, origin crdt.Origin, head region.LogHead) recovery.StreamCheck
	// StreamID returns the ID of the stream that CheckStream reads. It may be nil.
	StreamID func() string
	// IgnoreDeps disables causal ordering (I6). A peer's entry then waits only for the entries that added the values
	// which it removes or replaces.
	IgnoreDeps bool
	// PublishApplied is called with the applied entries, in order, after each commit is visible to readers. It is also called,
	// without entries, when the writer reloads its state from the database. It must not block, and may be nil.
	PublishApplied func(applied crdt.Vector, entries []*region.Entry)
	// OnCommit is called with the rows of each commit, before the tracker learns of the commit. It is also called, with
	// nil, when the writer reloads its state from the database. It must not block, and may be nil.
	OnCommit func(rows *state.Rows)
	// RunInBackground runs during each database session, and must return when ctx is cancelled. It may be nil.
	RunInBackground func(ctx context.Context)
	// BackgroundBacklog returns the backlog of garbage or of index builds. It must not block, and may be nil.
	BackgroundBacklog func(schedule.Kind) schedule.Backlog
	// Logger and Registerer may be nil.
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

func (c Config) withDefaults() Config {
	c.MinMergeInterval = cmp.Or(c.MinMergeInterval, 8*time.Millisecond)
	c.MaxRowsPerSlice = cmp.Or(c.MaxRowsPerSlice, schedule.MaxRows)
	c.RowsPerEntry = cmp.Or(c.RowsPerEntry, 128)
	c.MaxQueuedRequests = cmp.Or(c.MaxQueuedRequests, 4096)
	c.MaxUnappliedBytesPerLog = cmp.Or(c.MaxUnappliedBytesPerLog, 8<<20)
	c.LockTimeout = cmp.Or(c.LockTimeout, 15*time.Second)
	c.Clock = cmp.Or(c.Clock, state.HLC)
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.CheckStream == nil {
		c.CheckStream = func(context.Context, crdt.Origin, region.LogHead) recovery.StreamCheck {
			return recovery.StreamCheck{MatchesDatabase: true}
		}
	}
	if c.StreamID == nil {
		c.StreamID = func() string { return "" }
	}
	if c.PublishApplied == nil {
		c.PublishApplied = func(crdt.Vector, []*region.Entry) {}
	}
	if c.OnCommit == nil {
		c.OnCommit = func(*state.Rows) {}
	}
	if c.BackgroundBacklog == nil {
		c.BackgroundBacklog = func(schedule.Kind) schedule.Backlog { return schedule.Backlog{} }
	}
	if c.RunInBackground == nil {
		c.RunInBackground = func(context.Context) {}
	}
	return c
}
