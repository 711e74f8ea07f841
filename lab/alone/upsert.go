package alone

import (
	"context"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/trend"
)

const (
	upsertConnections, upsertKeys = 16, 10_000

	createPlainTable = "create table if not exists plain (key text primary key, value text)"
	upsertPlainRow   = "insert into plain values ($1, $2) on conflict (key) do update set value = excluded.value"
)

// measureUpserts times upserts into a plain table of the region's database, at the rate of the region's own writes.
// Their latency is the floor that the machine and Postgres set for a durable write.
func (s *loadStep) measureUpserts(ctx context.Context, w *experiment.World) error {
	region := regionUnderTest(w.Topology).Name
	db, err := w.Databases.OpenDatabase(region)
	if err != nil {
		return err
	}
	defer db.Close()
	db.SetMaxOpenConns(upsertConnections)
	db.SetMaxIdleConns(upsertConnections)
	if _, err := db.ExecContext(ctx, createPlainTable); err != nil {
		return err
	}
	upsert, err := db.PrepareContext(ctx, upsertPlainRow)
	if err != nil {
		return err
	}
	defer upsert.Close()
	// This burst opens the connections, which must not count as latency.
	if _, err := timeUpserts(ctx, upsert, 100_000, 10*time.Millisecond); err != nil {
		return err
	}
	if pids, err := w.Processes.Pids(); err == nil {
		experiment.RaisePriority(pids["postgres-"+region]) // The new backends get the same priority as the region's.
	}
	s.UpsertMillis, err = timeUpserts(ctx, upsert, s.WritesPerSecond/float64(len(w.Topology.Regions)), s.Duration)
	return err
}

// timeUpserts returns the latency of upserts in milliseconds, counted from when each was due.
func timeUpserts(ctx context.Context, upsert *sql.Stmt, perSecond float64, duration time.Duration) (trend.Summary, error) {
	millis := make([]float64, max(1, int(perSecond*duration.Seconds())))
	var calls errgroup.Group
	calls.SetLimit(upsertConnections)
	gen.SendAtRate(ctx, time.Now(), perSecond, uint64(len(millis)), func(i uint64, due time.Time) {
		calls.Go(func() error {
			_, err := upsert.ExecContext(ctx, fmt.Sprint(rand.IntN(upsertKeys)), fmt.Sprint(i))
			millis[i] = 1000 * time.Since(due).Seconds()
			return err
		})
	})
	if err := calls.Wait(); err != nil {
		return trend.Summary{}, err
	}
	return trend.Summarise(millis), ctx.Err()
}
