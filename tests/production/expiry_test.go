//go:build production

package production

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/lab/trend"
	"github.com/pangea-db/pangea/region/topology"
)

const (
	expiryClients, setsPerBatch = 4, 100
	// expirySamples is high because the rows vary threefold within seconds, as batches pause and resume.
	expirySamples = 90

	// maxGrowth bounds the median number of rows in the last third of the run, as a multiple of that in the second third.
	// Steady growth from zero yields 1.7.
	maxGrowth = 1.2
	// maxFinalLag keeps a region from passing because it merges too few of the sets.
	maxFinalLag = 10 * time.Second
)

// withShortRetention lets logs and idempotency keys reach their steady size early in the run.
func withShortRetention(top *topology.Topology) {
	top.Retention.LogAge, top.Retention.IdempotencyKeyTTL = 10*time.Second, 10*time.Second
}

// Clients create sets that expire after a second, as fast as us accepts them.
func TestExpiringSets(t *testing.T) {
	duration := time.Duration(setting(t, "PANGEA_EXPIRY_SECONDS", 600)) * time.Second
	w := start(t, buildWorkingTree(t), withShortRetention)
	var created atomic.Int64
	loaded := make(chan result, 1)
	go func() {
		loaded <- closedLoop(w.ctx, expiryClients, duration, func() error { return w.createExpiringSets(&created) })
	}()
	rows := w.sampleRows(t, duration, &created)
	batches, lag := <-loaded, w.awaitReplication(t)
	t.Logf("%.0f sets/s | batches %v, %d refused | merged %.1f s later", setsPerBatch*batches.perSecond(), batches, batches.Refused.Count, lag.Seconds())
	if batches.Served.Count == 0 || batches.Failure != "" {
		t.Errorf("%d batches were served; the first failure: %s", batches.Served.Count, batches.Failure)
	}
	if lag > maxFinalLag {
		t.Errorf("a peer was more than %v behind", maxFinalLag)
	}
	for _, name := range w.Topology().RegionNames() {
		const third = expirySamples / 3
		growth := trend.Summarise(rows[name][2*third:]).Median / trend.Summarise(rows[name][third:2*third]).Median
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

// sampleRows counts the rows of each region at even intervals. It also logs the sets that were created in each interval,
// because a higher rate raises the rows even if garbage collection keeps up.
func (w *world) sampleRows(t *testing.T, duration time.Duration, created *atomic.Int64) map[string][]float64 {
	rows, begun := map[string][]float64{}, time.Now()
	gen.SendAtRate(w.ctx, begun, expirySamples/duration.Seconds(), expirySamples, func(uint64, time.Time) {
		line := fmt.Sprintf("%3.0f s | %6d new sets", time.Since(begun).Seconds(), created.Swap(0))
		for _, name := range w.Topology().RegionNames() {
			total, largest := w.countRows(t, name)
			rows[name] = append(rows[name], total)
			line += fmt.Sprintf(" | %s %8.0f, most in %-11s", name, total, largest)
		}
		t.Log(line)
	})
	must(t, w.ctx.Err())
	return rows
}

// countRows returns the exact number of rows in all tables of a region, and the table that has the most.
func (w *world) countRows(t *testing.T, region string) (total float64, largest string) {
	db := w.database(t, region)
	defer db.Close()
	var tables string
	must(t, db.QueryRow(`select string_agg(oid::regclass::text, ' ') from pg_class
		where oid in (select relid from pg_stat_user_tables) and not relispartition`).Scan(&tables))
	var rows, most float64
	for table := range strings.FieldsSeq(tables) {
		must(t, db.QueryRow("select count(*) from "+table).Scan(&rows))
		if total += rows; rows > most {
			most, largest = rows, table
		}
	}
	return total, largest
}
