package gc

import (
	"context"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/topology"
)

// maxRowsPerPurge bounds the idempotency keys or conflicts that one statement deletes.
const maxRowsPerPurge = 10_000

// Retention configures the jobs that delete old log entries, idempotency keys and conflicts.
type Retention struct {
	topology.Retention
	// TrimInterval is the interval of the job that trims logs. The jobs for idempotency keys and conflicts run at ten times that interval.
	TrimInterval time.Duration
	// DeletableEntries returns the log positions up to which no peer needs entries, according to the database. full is
	// true if the logs exceed their size limit.
	DeletableEntries func() (entries crdt.Vector, full bool)
}

// RunRetention runs the jobs that delete logs, idempotency keys and conflicts, until ctx is cancelled. They do not use the writer.
func (c *Collector) RunRetention(ctx context.Context, r Retention) {
	c.scheduler.run(ctx, []Job{
		{Name: "logs", Interval: r.TrimInterval, Step: (&logTrimJob{Collector: c, retention: r}).step},
		{Name: "idempotency_keys", Interval: 10 * r.TrimInterval, Step: func(ctx context.Context) (Progress, error) {
			return progressAfterPurge(c.Store.PurgeIdempotencyKeys(ctx, r.IdempotencyKeyTTL, maxRowsPerPurge))
		}},
		{Name: "conflicts", Interval: 10 * r.TrimInterval, Step: func(ctx context.Context) (Progress, error) {
			return progressAfterPurge(c.Store.PurgeConflicts(ctx, r.MaxConflicts, maxRowsPerPurge))
		}},
	})
}

// progressAfterPurge returns the Progress of a step that deleted n rows. A full batch means that more may remain.
func progressAfterPurge(n int64, err error) (Progress, error) {
	if n < maxRowsPerPurge {
		return Progress{}, err
	}
	return Progress{HasMoreSteps: true, Backlog: maxRowsPerPurge}, err
}
