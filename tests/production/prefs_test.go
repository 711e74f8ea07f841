//go:build production

package production

import (
	"context"
	"crypto/md5"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// writeUsers writes a CSV file of eleven columns, whose IDs are in random order.
func writeUsers(t *testing.T) accounts {
	file := accounts{filepath.Join(t.TempDir(), "users.csv"), setting(t, "PANGEA_PREFS_RECORDS", 30_000)}
	text := []byte("id,name,country,bio,theme,lang,email,created,plan,tz,avatar\n")
	for i := range file.rows {
		text = fmt.Appendf(text, "%x,name%d,C%d,bio of %[2]d,dark,en,u%[2]d@example.com,17%08[2]d,free,Europe/Berlin,a/%[2]d.png\n", md5.Sum(fmt.Append(nil, i)), i, i%50)
	}
	must(t, os.WriteFile(file.path, text, 0o644))
	return file
}

func describeRate(records int, took time.Duration) (perSecond float64, text string) {
	perSecond = float64(records) / took.Seconds()
	return perSecond, fmt.Sprintf("%6.0f records/s", perSecond)
}

func timed(work func()) time.Duration {
	begun := time.Now()
	work()
	return time.Since(begun)
}

// awaitTrue repeats a query until it returns true.
func (w *world) awaitTrue(t *testing.T, db *sql.DB, query string, args ...any) {
	ctx, cancel := context.WithTimeout(w.ctx, 5*time.Minute)
	defer cancel()
	must(t, poll.Until(ctx, 20*time.Millisecond, func() (done bool, err error) {
		err = db.QueryRow(query, args...).Scan(&done)
		return done, err
	}))
}

// The world has one region, whose data is in memory.
func TestSmallPrefs(t *testing.T) {
	ours, baseline := startRegions(t, buildWorkingTree(t), "", []string{"us"}), startRegions(t, buildBaseline(t), "", []string{"us"})
	file, stored := writeUsers(t), map[*world]int{}
	run := func(name string, target float64, measure func(*testing.T, *world) (float64, string)) {
		t.Run(name, func(t *testing.T) {
			compare(t, target, ours, baseline, func(w *world) (float64, string) { return measure(t, w) })
		})
	}
	run("import", 3, func(t *testing.T, w *world) (float64, string) {
		stored[w] += file.rows
		return describeRate(file.rows, timed(func() { must(t, w.importAccounts("us", file)) }))
	})
	for w := range stored {
		w.database(t, "us", "vacuum analyze")
	}
	run("export", 2, func(t *testing.T, w *world) (float64, string) {
		return describeRate(stored[w], timed(func() { must(t, w.run("export")) }))
	})
	run("index", 2, func(t *testing.T, w *world) (float64, string) { return describeRate(stored[w], w.timeIndexBuild(t)) })
	run("expiry", 2, func(t *testing.T, w *world) (float64, string) { return w.expiryRate(t, file.rows/6) })
	for _, fields := range []int{10, 100_000} {
		records := max(1, 10_000/fields)
		for _, w := range []*world{ours, baseline} {
			w.createPrefs(t, fmt.Sprint(fields, ":"), records, fields, "")
		}
		run(fmt.Sprint("one field of ", fields), 0.9, func(t *testing.T, w *world) (float64, string) {
			found := closedLoop(w.ctx, 16, w.turn/2, func() error {
				return send(w.regions["us"], batchOf(1, func(int) string { // The response to PATCH would have all fields.
					return fmt.Sprintf(`{"op":"prefs.patch","key":"%d:%d","value":{"field%d":%d}}`, fields, rand.IntN(records), rand.IntN(fields), rand.Int32())
				}))
			}).allServed(t)
			return found.perSecond(), found.String()
		})
	}
}

// createPrefs creates numbered records. extra is appended to each line of the batches.
func (w *world) createPrefs(t *testing.T, prefix string, records, fields int, extra string) {
	const fieldsPerLine = 10
	must(t, sendUnchanged(w.regions["us"], batchOf(records*fields/fieldsPerLine, func(line int) string {
		var members []string
		for i := range fieldsPerLine {
			members = append(members, fmt.Sprintf(`"field%d":"value %d"`, line/records*fieldsPerLine+i, line))
		}
		return fmt.Sprintf(`{"op":"prefs.patch","key":"%s%d","value":{%s}%s}`, prefix, line%records, strings.Join(members, ","), extra)
	})))
}

// timeIndexBuild builds an index of all accounts, and drops it again.
func (w *world) timeIndexBuild(t *testing.T) time.Duration {
	db := w.database(t, "us")
	apply := func(edit func(*topology.Topology), indexes int) {
		stacktest.EditTopology(t, w.root, edit)
		must(t, syscall.Kill(w.pid(t, "region-us"), syscall.SIGHUP))
		w.awaitTrue(t, db, "select count(*) = $1 from pg_tables where starts_with(tablename, 'index_entries_')", indexes)
	}
	apply(withAccountIndex(t), 1)
	defer apply(func(top *topology.Topology) { top.Indexes = nil }, 0)
	return timed(func() { w.awaitTrue(t, db, `select indexes::text ~* '"done":true' from index_catalog`) })
}

// expiryRate lets records expire together, and takes the time from the first deletion until their fields are purged.
func (w *world) expiryRate(t *testing.T, records int) (float64, string) {
	db, prefix, at := w.database(t, "us"), "login:"+newKey(), time.Now().Add(10*time.Second) // Release 0.4.0 needs several seconds.
	w.createPrefs(t, prefix, records, 10, fmt.Sprintf(`,"expires":%q`, at.Format(time.RFC3339Nano)))
	if time.Now().After(at) {
		t.Error("the records expired while they were being created: lower PANGEA_PREFS_RECORDS")
	}
	w.awaitTrue(t, db, "select not exists (select from life where class = 'prefs' and key = $1 and part = 'expires')", prefix+"0")
	return describeRate(records, timed(func() {
		w.awaitTrue(t, db, "select not exists (select from prefs where key >= $1 and key < $1 || 'z')", prefix)
	}))
}

// A destroyed region logs how long it took to receive and install its peer's snapshot.
func TestSnapshotOfSmallPrefs(t *testing.T) {
	regions, file := []string{"us", "eu"}, writeUsers(t)
	ours, baseline := startRegions(t, buildWorkingTree(t), "", regions, withShortRetention), startRegions(t, buildBaseline(t), "", regions, withShortRetention)
	ours.importRate(t, file)
	baseline.importRate(t, file)
	compare(t, 2, ours, baseline, func(w *world) (float64, string) {
		w.awaitTrue(t, w.database(t, "us"), "select not exists (select from entry)")
		time.Sleep(3 * time.Second) // The stream must drop the entries too, or eu would replay them.
		must(t, errors.Join(w.run("chaos", "destroy", "eu"), w.run("chaos", "start", "eu")))
		log, err := os.ReadFile(w.LogFile("region-eu"))
		must(t, err)
		found := regexp.MustCompile(`installed a snapshot.* took=(\S+)`).FindAllSubmatch(log, -1)
		if found == nil {
			t.Fatalf("eu has installed no snapshot:\n%s", log)
		}
		took, err := time.ParseDuration(string(found[len(found)-1][1]))
		must(t, err)
		return describeRate(file.rows, took)
	})
}
