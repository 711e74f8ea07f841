//go:build size

package size

import (
	"os"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func (w *world) down(t *testing.T) { w.run(t, "down") }

func (w *world) startAll(t *testing.T) {
	w.up(t)
	w.run(t, "get", "handle", "user1")
}

// backUp dumps the database of eu, as the unit pangea-backup does.
func (w *world) backUp(t *testing.T) {
	dsn, err := w.DSN("eu")
	must(t, err)
	w.runPostgres(t, "pg_dump", "--verbose", "--format=custom", "--file", w.dump, dsn)
	dump, err := os.Stat(w.dump)
	must(t, err)
	t.Logf("the dump has %d MB", dump.Size()/1e6)
}

// deleteLogs lets the peers of eu delete all log entries. The dump is then older than their logs, as a nightly one is.
func (w *world) deleteLogs(t *testing.T) {
	w.restartWithLogAge(t, 5*time.Second)
	for _, name := range []string{"us", "ap"} {
		w.await(t, name+" has deleted its logs", func() bool {
			cmd := w.pangea(t, "psql", name, "-Atc", "select exists (select from entry)")
			cmd.Stdout = nil
			hasEntries, err := cmd.Output()
			must(t, err)
			return string(hasEntries) == "f\n"
		})
	}
	w.restartWithLogAge(t, 0)
}

// restartWithLogAge restarts all regions with that retention.log_age, or with the default if it is 0.
func (w *world) restartWithLogAge(t *testing.T, age time.Duration) {
	w.down(t)
	stacktest.EditTopology(t, w.root, func(top *topology.Topology) { top.Retention.LogAge = age })
	w.up(t)
}

// restore replaces the database of eu with its dump, as docs/operations.md does, and waits until eu serves again.
// Before that, eu must merge a snapshot into the restored records.
func (w *world) restore(t *testing.T) {
	dsn, err := w.DSN("eu")
	must(t, err)
	server := dsn + " dbname=postgres" // The last value of a keyword counts.

	w.runPostgres(t, "pg_restore", "--file", os.DevNull, w.dump)
	w.run(t, "chaos", "kill", "eu")
	w.runPostgres(t, "dropdb", "--force", "--maintenance-db", server, "pangea")
	w.runPostgres(t, "createdb", "--maintenance-db", server, "pangea")
	w.runPostgres(t, "pg_restore", "--verbose", "--single-transaction", "--dbname", dsn, w.dump)
	w.run(t, "chaos", "start", "eu")
	w.run(t, "status", "--wait", "30m")
	w.awaitIndex(t, "eu", "by_city")
	if snapshot := w.snapshot("eu"); snapshot.LastResult == nil {
		t.Errorf("eu has installed no snapshot: %+v", snapshot)
	}
}

func (w *world) runPostgres(t *testing.T, program string, args ...string) {
	t.Helper()
	t.Log("running", program)
	cmd := w.command(t, program, args...)
	w.checkExit(t, cmd, cmd.Run())
	t.Logf("%s was silent for at most %v", program, cmd.Stderr.(*progressWriter).silence().Round(time.Second))
}

// rebuild destroys ap, and starts it empty. During its snapshot, its links are reset once, and drop all bytes once.
func (w *world) rebuild(t *testing.T) {
	w.run(t, "chaos", "destroy", "ap")
	cuts := 0
	if w.isLarge() {
		w.run(t, "chaos", "start", "ap", "-now")
		w.interruptSnapshot(t, 0.1)
		w.interruptSnapshot(t, 0.4, "-mode", "blackhole")
		cuts = 2
	}
	w.run(t, "chaos", "start", "ap")
	if last := w.snapshot("ap").LastResult; last == nil || last.Resumptions < cuts {
		t.Errorf("ap has installed the snapshot %+v, want one that was resumed %d times", last, cuts)
	}
	w.awaitIndex(t, "ap", "by_city")
}

// interruptSnapshot cuts ap off once it has that part of its snapshot, until it has noticed the interruption.
func (w *world) interruptSnapshot(t *testing.T, part float64, flags ...string) {
	var seen region.BootstrapStatus
	await := func(what string, done func() bool) {
		w.await(t, what, func() bool {
			rows := seen.RowsReceived
			if seen = w.snapshot("ap"); seen.LastResult != nil || seen.RowsReceived < rows {
				t.Fatalf("the snapshot has ended or started again after %d rows, before %s: %+v", rows, what, seen)
			}
			return done()
		})
	}
	await("the link is cut", func() bool { return float64(seen.RowsReceived) > part*float64(seen.TotalRows) })
	w.run(t, append([]string{"chaos", "partition", "ap"}, flags...)...)
	cut := time.Now()
	await("ap notices the cut", func() bool { return seen.Interruption != "" })
	t.Logf("ap has %d of about %d rows: %s", seen.RowsReceived, seen.TotalRows, seen.Interruption)
	w.outage += time.Since(cut)
	w.run(t, "chaos", "heal")
	await("it resumes", func() bool { return seen.Interruption == "" })
}

func (w *world) snapshot(regionName string) region.BootstrapStatus {
	if status := w.status(regionName).Bootstrap; status != nil {
		return *status
	}
	return region.BootstrapStatus{}
}
