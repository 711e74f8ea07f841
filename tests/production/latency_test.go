//go:build production

package production

import (
	"net/http"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
)

// Beside other work, the p99 of a small write must be below maxP99Millis, or at most maxSlowdown times the quiet one.
const maxP99Millis, maxSlowdown = 15, 6

func TestWritesBesideBulkWork(t *testing.T) {
	w, file := start(t, buildWorkingTree(t), withAccountIndex(t)), writeAccounts(t, importRows(t))
	must(t, w.importAccounts("us", file))
	us, batch := w.regions["us"], largeBatch()
	count := request.Request{Method: http.MethodGet, Path: "/index/by_country?count=true"}
	// This is the request of pangea verify. The command itself would wait for the probe's writes to end.
	digest := request.Request{Method: http.MethodGet, Path: "/digest"}
	for _, work := range []struct {
		name, unit            string
		clients, unitsPerCall int
		call                  func() error
	}{
		{"export", "exports", 1, 1, func() error { return w.run("export", "--address", "us") }},
		{"counts", "counts", 16, 1, func() error { return send(us, count) }},
		{"verify", "digests", 1, 1, func() error { return send(us, digest) }},
		{"import", "rows", 1, file.rows, func() error { return w.importAccounts("us", file) }},
		{"batches", "rows", 1, largeBatchLines, func() error { return send(us, batch) }},
	} {
		t.Run(work.name, func(t *testing.T) {
			w.checkLatency(t, w.probeQuiet(t), work.unit, func() int {
				return work.unitsPerCall * closedLoop(w.ctx, work.clients, w.turn, work.call).allServed(t).Served.Count
			})
		})
	}
}

func TestWritesBesideMerges(t *testing.T) {
	w, file := start(t, buildWorkingTree(t), withAccountIndex(t)), writeAccounts(t, importRows(t))
	t.Run("import", func(t *testing.T) {
		w.checkLatency(t, w.probeQuiet(t), "rows", func() int {
			must(t, w.importAccounts("eu", file))
			w.awaitReplication(t)
			return file.rows
		})
	})
	t.Run("backlog", func(t *testing.T) {
		quiet, catchUp := w.probeQuiet(t), w.pauseLinks(t)
		batches := closedLoop(w.ctx, 2, w.turn, func() error { return sendUnchanged(w.regions["eu"], largeBatch()) }).allServed(t)
		w.checkLatency(t, quiet, "rows", func() int {
			catchUp()
			return largeBatchLines * batches.Served.Count
		})
	})
}

const largeBatchLines = 10_000

// largeBatch returns a batch that creates profiles.
func largeBatch() request.Request {
	return batchOf(largeBatchLines, func(int) string { return profileLine(newKey()) })
}

// probeQuiet probes the idle world. It first gives us priority over peers and bulk clients, which stand for other machines.
func (w *world) probeQuiet(t *testing.T) probeResult {
	w.awaitReplication(t)
	w.probe(t, func() { time.Sleep(w.turn / 4) }) // This opens connections and prepares statements.
	experiment.RaisePriority(w.pid(t, "region-us"))
	experiment.RaisePriority(w.pid(t, "postgres-us"))
	quiet := w.probe(t, func() { time.Sleep(w.turn) })
	t.Logf("quiet  writes %v | reads %v", quiet.Writes.allServed(t), quiet.Reads.allServed(t))
	return quiet
}

// checkLatency probes beside work, which returns how many units it has done.
func (w *world) checkLatency(t *testing.T, quiet probeResult, unit string, work func() int) {
	done := 0
	busy := w.probe(t, func() { done = work() })
	seconds := busy.Writes.Elapsed.Seconds()
	t.Logf("beside writes %v | reads %v | %.1f %s/s for %.1f s", busy.Writes.allServed(t), busy.Reads.allServed(t), float64(done)/seconds, unit, seconds)
	if p99, floor := busy.Writes.Served.P99, quiet.Writes.Served.P99; p99 >= maxP99Millis && p99 > maxSlowdown*floor {
		t.Errorf("the p99 of writes is %.1f times the quiet one, want at most %d times or below %d ms", p99/floor, maxSlowdown, maxP99Millis)
	}
}
