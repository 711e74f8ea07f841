//go:build production

package production

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region/topology"
)

// withoutRelay keeps a region from reading a log through a third region when its own link is too slow.
func withoutRelay(top *topology.Topology) { top.Relay.Enabled = false }

// eu writes more than its link to us carries, so the backlog of us grows although its writer is nearly idle. The reference
// has the same load on a link without a limit.
func TestImportBesideASlowLink(t *testing.T) {
	const writesPerSecond, linesPerBatch, slow, unlimited = 4000, 50, "500KB/s", "1000MB/s"
	w, file := start(t, buildWorkingTree(t), withAccountIndex(t), withoutRelay), writeAccounts(t, importRows(t))
	compare(t, 0.8, slow, unlimited, func(bandwidth string) (perSecond float64, text string) {
		must(t, w.run("chaos", "bandwidth", "eu>us", bandwidth))
		writing, stop := context.WithCancel(w.ctx)
		defer stop()
		written := make(chan result, 1)
		go func() {
			written <- openLoop(writing, writesPerSecond/linesPerBatch, maxProbeDuration, func() error {
				return sendUnchanged(w.regions["eu"], batchOf(linesPerBatch, func(int) string { return profileLine(newKey()) }))
			})
		}()
		poll.Sleep(w.ctx, 4*w.turn) // The backlog needs time to grow.
		begun := time.Now()
		must(t, w.importAccounts("us", file))
		perSecond = float64(file.rows) / time.Since(begun).Seconds()
		stop()
		(<-written).allServed(t)
		must(t, w.run("chaos", "heal"))
		w.awaitReplication(t)
		return perSecond, fmt.Sprintf("%5.0f rows/s with %s", perSecond, bandwidth)
	})
}
