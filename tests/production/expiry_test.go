//go:build production

package production

import (
	"database/sql"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/lab/trend"
	"github.com/pangea-db/pangea/region/topology"
)

const (
	expiryClients, setsPerBatch = 4, 100
	samplesPerLogLine           = 15

	// maxGrowth bounds the median number of rows in the last third of the run, as a multiple of that in the second third.
	// Steady growth from zero yields 1.7.
	maxGrowth = 1.2
	// maxFinalLag keeps a region from passing because it merges too few of the sets.
	maxFinalLag = 10 * time.Second
	// maxSampleDelay keeps a region from passing because its last samples were taken after the load.
	maxSampleDelay = 10 * time.Second
)

// withShortRetention lets logs and idempotency keys reach their steady size early in the run.
func withShortRetention(top *topology.Topology) {
	top.Retention.LogAge, top.Retention.IdempotencyKeyTTL = 10*time.Second, 10*time.Second
}

// Clients create sets that expire after a second, as fast as us accepts them.
func TestExpiringSets(t *testing.T) {
	seconds := setting(t, "PANGEA_EXPIRY_SECONDS", 600)
	duration := time.Duration(seconds) * time.Second
	w := start(t, buildWorkingTree(t), withShortRetention)
	var created atomic.Int64
	loaded := make(chan result, 1)
	go func() {
		loaded <- closedLoop(w.ctx, expiryClients, duration, func() error { return w.createExpiringSets(&created) })
	}()
	rows := w.sampleRows(t, seconds, &created)
	batches, lag := <-loaded, w.awaitReplication(t)
	t.Logf("%.0f sets/s | batches %v, %d refused | merged %.1f s later", setsPerBatch*batches.perSecond(), batches, batches.Refused.Count, lag.Seconds())
	if batches.Served.Count == 0 || batches.Failure != "" {
		t.Errorf("%d batches were served; the first failure: %s", batches.Served.Count, batches.Failure)
	}
	if lag > maxFinalLag {
		t.Errorf("a peer was more than %v behind", maxFinalLag)
	}
	for _, name := range w.Topology().RegionNames() {
		third := seconds / 3
		last := trend.Summarise(rows[name][2*third:]).Median
		if last < setsPerBatch || last > float64(created.Load())/2 {
			t.Errorf("%s had %.0f rows, want at least those of one batch, and far fewer than the %d sets", name, last, created.Load())
		}
		growth := last / trend.Summarise(rows[name][third:2*third]).Median
		if t.Logf("the rows of %s grew %.2f times", name, growth); growth > maxGrowth {
			t.Errorf("want at most %v times", maxGrowth)
		}
	}
}

// createExpiringSets sends one batch, and adds its sets to created if it succeeds.
func (w *world) createExpiringSets(created *atomic.Int64) error {
	err := send(w.regions["us"], batchOf(setsPerBatch, func(int) string {
		return fmt.Sprintf(`{"op":"tags.add","key":%q,"tag":"seen","expires":"1s"}`, newKey())
	}))
	if err != nil {
		time.Sleep(50 * time.Millisecond) // Refused clients must not take the processors from the regions.
		return err
	}
	created.Add(setsPerBatch)
	return nil
}

// sampleRows returns the rows of each region in each second. Fewer samples would not do, because the rows vary threefold
// within seconds, as batches pause and resume. It also logs the sets that have been created, because a
// higher rate raises the rows even if garbage collection keeps up.
func (w *world) sampleRows(t *testing.T, seconds int, created *atomic.Int64) map[string][]float64 {
	databases := map[string]*sql.DB{}
	for name := range w.regions {
		databases[name] = w.database(t, name)
	}
	rows, begun := map[string][]float64{}, time.Now()
	gen.SendAtRate(w.ctx, begun, 1, uint64(seconds), func(second uint64, due time.Time) {
		var line string
		for _, name := range w.Topology().RegionNames() {
			count, megabytes := storedRows(t, databases[name])
			rows[name] = append(rows[name], count)
			line += fmt.Sprintf(" | %s %7.0f rows, %4.0f MB", name, count, megabytes)
		}
		if time.Since(due) > maxSampleDelay {
			t.Fatalf("the sample of second %d is over %v late, and says nothing about the load", second, maxSampleDelay)
		}
		if second%samplesPerLogLine == 0 {
			t.Logf("%3d s | %7d sets so far%s", second, created.Load(), line)
		}
	})
	must(t, w.ctx.Err())
	return rows
}

// storedRows returns the rows in all tables of a database, and its size. It reads Postgres's statistics, which are about a
// second old. An exact count would also read the dead rows, which can take 20 s on the slow disk, and delays vacuum meanwhile.
func storedRows(t *testing.T, db *sql.DB) (rows, megabytes float64) {
	must(t, db.QueryRow(`select sum(n_tup_ins - n_tup_del), pg_database_size(current_database()) / 1e6
		from pg_stat_user_tables`).Scan(&rows, &megabytes))
	return rows, megabytes
}
