//go:build production

package production

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// withoutRelay keeps a region from reading a log through a third region when its own link is too slow.
func withoutRelay(top *topology.Topology) { top.Relay.Enabled = false }

// eu writes more than its link to a peer carries. If that peer is us, the backlog of us grows although its writer is nearly
// idle. If it is ap, ap also lags behind the log of us, which depends on that of eu. An import into us causes neither.
// The reference has the same load on a link without a limit.
func TestImportBesideASlowLink(t *testing.T) {
	const slow, unlimited = "500KB/s", "1000MB/s"
	for _, peer := range []string{"us", "ap"} {
		t.Run("to "+peer, func(t *testing.T) {
			w, file := start(t, buildWorkingTree(t), withAccountIndex(t), withoutRelay), writeAccounts(t, importRows(t))
			compare(t, 0.8, slow, unlimited, func(bandwidth string) (perSecond float64, text string) {
				must(t, w.run("chaos", "bandwidth", "eu>"+peer, bandwidth))
				stopEU, stopUS := w.writeBatches(t, "eu", 80, 50), w.writeBatches(t, "us", 10, 1)
				if bandwidth == slow {
					w.awaitLag(t, peer, "eu", 6*time.Second) // Growth counts from a lag of 3 s.
				}
				begun := time.Now()
				must(t, w.importAccounts("us", file))
				perSecond = float64(file.rows) / time.Since(begun).Seconds()
				stopEU()
				stopUS()
				must(t, w.run("chaos", "heal"))
				w.awaitReplication(t)
				return perSecond, fmt.Sprintf("%5.0f rows/s with %s", perSecond, bandwidth)
			})
		})
	}
}

// writeBatches creates profiles in a region until stop is called.
func (w *world) writeBatches(t *testing.T, name string, perSecond float64, lines int) (stop func()) {
	writing, cancel := context.WithCancel(w.ctx)
	written := make(chan result, 1)
	go func() {
		written <- openLoop(writing, perSecond, maxProbeDuration, func() error {
			return sendUnchanged(w.regions[name], batchOf(lines, func(int) string { return profileLine(newKey()) }))
		})
	}()
	t.Cleanup(cancel)
	return func() {
		cancel()
		(<-written).allServed(t)
	}
}

// awaitLag waits until a region is at least that far behind a log.
func (w *world) awaitLag(t *testing.T, name, log string, lag time.Duration) {
	regiontest.Eventually(t, time.Minute, func() string {
		var status region.Status
		must(t, w.regions[name].Get("/status", &status))
		if status.Lag[log].Seconds < lag.Seconds() {
			return fmt.Sprintf("the lag of %s is only %+v", name, status.Lag)
		}
		return ""
	})
}
