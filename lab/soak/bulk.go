package soak

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	dto "github.com/prometheus/client_model/go"
	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/internal/scrape"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/load"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/lab/population"
)

const (
	// writesPerSession is the rate of the steady writes, divided by the rate at which expiring records are created.
	writesPerSession = 10
	// sessionInterval is the time between two batches of expiring records.
	sessionInterval = 100 * time.Millisecond
	// sessionsPerBatch keeps those batches small enough to be scheduled like the log-ins that they stand for.
	sessionsPerBatch = 40
	// deletionTimeout is how long after its expiry a record may take to be deleted.
	deletionTimeout = time.Minute
	// interruptTimeout is how long an interrupted import may take to end.
	interruptTimeout = 5 * time.Second
	// keysPerRead is the limit of POST /read.
	keysPerRead = 1000
)

// bulkSpan returns the part of a run that is reserved for bulk work: minutes 18 to 22 of 30. It lies in the middle of
// the last two thirds, so the trends compare equal times before and after it. New work starts only in its first three
// quarters.
func bulkSpan(run time.Duration) (from, to time.Duration) { return run * 18 / 30, run * 22 / 30 }

// bulkWork holds the results of the import and of the expiring records.
type bulkWork struct {
	Period load.Period `json:"period"` // the time during which the import ran

	FirstUser   int    `json:"first_user"`
	Imported    int    `json:"imported"` // rows given to the importer
	Found       int    `json:"found"`    // imported records that the last region has after the run
	ImportError string `json:"import_error,omitempty"`

	Sessions    int    `json:"sessions"` // expiring records that were acknowledged
	Deleted     int    `json:"deleted"`  // those that the garbage collectors have deleted
	ExpiryError string `json:"expiry_error,omitempty"`
}

// run waits for the bulkSpan of a load that starts at the call, and does the bulk work. A failure of that work is a
// result and not an error, so that the run still leaves a record.
func (b *bulkWork) run(ctx context.Context, w *experiment.World, beside load.Load) error {
	began := time.Now()
	from, to := bulkSpan(beside.Duration)
	length := (to - from) * 3 / 4
	if !poll.Sleep(ctx, from) {
		return ctx.Err()
	}
	b.FirstUser = int(began.UnixMicro()) // No earlier run on the same world has imported these users.
	var expiring sync.WaitGroup
	expiring.Go(func() {
		if err := b.expireSessions(ctx, w, beside.Rate/writesPerSession, length); err != nil {
			b.ExpiryError = err.Error()
		}
	})
	if err := b.importUsers(ctx, w, began.Add(from+length)); err != nil {
		b.ImportError = err.Error()
	}
	b.Period.From, b.Period.To = from, time.Since(began)
	expiring.Wait()
	return ctx.Err()
}

// importUsers gives the prefs of new users to `pangea import` until end, as fast as it reads them.
func (b *bulkWork) importUsers(ctx context.Context, w *experiment.World, end time.Time) error {
	cmd, err := pangeaCommand(ctx, w)
	if err != nil {
		return err
	}
	var printed strings.Builder
	cmd.Stdout, cmd.Stderr = &printed, &printed
	if b.Imported, err = population.ImportPrefsUntil(cmd, b.FirstUser, end); err != nil {
		w.Logf("%s", &printed)
	}
	return err
}

// countImported reads the imported records from the last region.
func (b *bulkWork) countImported(ctx context.Context, w *experiment.World) error {
	w.Logf("reading the %d imported records", b.Imported)
	if _, err := w.AwaitReplication(ctx); err != nil {
		w.Logf("%v", err) // The count shows what is missing.
	}
	last := w.Regions[w.Topology.Regions[len(w.Topology.Regions)-1].Name]
	for from := 0; from < b.Imported && ctx.Err() == nil; from += keysPerRead {
		var lines []byte
		for i := from; i < min(from+keysPerRead, b.Imported); i++ {
			lines = fmt.Appendf(lines, "{\"class\":\"prefs\",\"key\":%q}\n", population.Key(b.FirstUser+i))
		}
		response, err := last.Call(request.ReadMany(lines))
		if err != nil {
			w.Logf("cannot read the imported records: %v", err)
			break
		}
		b.Found += bytes.Count(response.NDJSONBody, []byte(`{"status":200`))
	}
	return ctx.Err()
}

// expireSessions writes expiring profiles for the given time, and waits for their deletion.
func (b *bulkWork) expireSessions(ctx context.Context, w *experiment.World, rate float64, length time.Duration) error {
	lifetime := max(time.Second, length/6)
	before, err := countDeletedProfiles(w)
	if err != nil {
		return err
	}
	if err := b.writeSessions(ctx, w, rate, length, lifetime); err != nil {
		return err
	}
	deadline := time.Now().Add(lifetime + deletionTimeout)
	return poll.Until(ctx, time.Second, func() (bool, error) {
		deleted, err := countDeletedProfiles(w)
		b.Deleted = max(b.Deleted, deleted-before)
		return b.Deleted >= b.Sessions || time.Now().After(deadline), err
	})
}

// writeSessions sends small batches to the regions in turn, on a fixed schedule. If each waited for the last, a slow one
// would enlarge the next until it queued behind the import.
func (b *bulkWork) writeSessions(ctx context.Context, w *experiment.World, rate float64, length, lifetime time.Duration) error {
	began, turn, sent, regions := time.Now(), 0, 0, w.Topology.RegionNames()
	var acknowledged atomic.Int64
	sending, ctx := errgroup.WithContext(ctx)
	err := poll.Until(ctx, sessionInterval, func() (bool, error) {
		turn++
		elapsed := min(length, time.Since(began))
		first, due, to := sent, 1+int(rate*elapsed.Seconds()), w.Regions[regions[turn%len(regions)]]
		sent = due
		sending.Go(func() error {
			return load.SendBatches(ctx, to, due-first, sessionsPerBatch, func(i int) string {
				return fmt.Sprintf(`{"op":"profile.put","key":"session:%d:%d","value":true,"expires":"%.0fs"}`, b.FirstUser, first+i, lifetime.Seconds())
			}, func(writes int) { acknowledged.Add(int64(writes)) })
		})
		return elapsed == length, nil
	})
	err = cmp.Or(sending.Wait(), err)
	b.Sessions = int(acknowledged.Load())
	return err
}

// countDeletedProfiles returns how many values of profiles were deleted since the regions started.
func countDeletedProfiles(w *experiment.World) (deleted int, err error) {
	for name, c := range w.Regions {
		metrics, err := meter.ScrapeMetrics(c)
		if err != nil {
			return 0, fmt.Errorf("read the metrics of %s: %w", name, err)
		}
		deleted += int(metrics.Sum("pangea_verdicts_total", func(m *dto.Metric) bool {
			return scrape.Label(m, "class") == "profile" && scrape.Label(m, "verdict") == "removed"
		}))
	}
	return deleted, nil
}
