package node_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/tests/kit/logtest"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func waitLogged(t *testing.T, log *logtest.Log, text string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if !strings.Contains(log.String(), text) {
			return fmt.Sprintf("the log lacks %q:\n%s", text, log)
		}
		return ""
	})
}

func TestLoops_ThatHangOrKeepFailingAreReported(t *testing.T) {
	t.Parallel()
	log := &logtest.Log{}
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}, AdjustConfig: func(c *node.Config) {
		c.LoopStuckAfter, c.MonitorInterval, c.Logger = time.Second, 50*time.Millisecond, slog.New(slog.NewTextHandler(log, nil))
	}})
	waitStuck := func(value int, loops ...string) {
		t.Helper()
		for _, name := range loops {
			waitResponse(t, w, "us", "/metrics", 200, fmt.Sprintf("pangea_loop_stuck{loop=%q} %d", name, value))
		}
	}
	waitStuck(0, "bootstrap", "election", "frozen_stock", "gc/expired", "reports", "shipper", "topology")

	release := w.LockTable(t, "us", "completeness")
	waitStuck(1, "maintenance/completeness")
	waitResponse(t, w, "us", "/status", 200, `"kind":"loop-stuck"`)
	waitLogged(t, log, "the background loop maintenance/completeness has made no progress")
	release()
	waitLogged(t, log, `"a problem has ended" problem=loop-stuck/maintenance/completeness`)

	// The outbox cannot be read without this view, but the writer does not use it.
	w.Exec(t, "us", w.DatabaseName("us"), "alter view vector rename to hidden")
	waitStuck(1, "shipper", "gc/logs", "maintenance/storage")
	waitResponse(t, w, "us", "/status", 200, `"kind":"gc-stalled"`)
	w.OK(t, "us", "PUT", "/profile/a", "1")
	waitResponse(t, w, "us", "/metrics", 200, fmt.Sprintf("\npangea_shipper_next_seq %d\n", w.Status(t, "us").Head.Seq+1))
	w.Exec(t, "us", w.DatabaseName("us"), "alter view hidden rename to vector")
	waitStuck(0, "shipper", "gc/logs", "maintenance/storage")

	w.Stop(t, "us")
	w.Exec(t, "us", w.DatabaseName("us"), "alter table vote add constraint refuse check (false) not valid")
	w.Start(t, "us")
	waitStuck(1, "election")
	w.Exec(t, "us", w.DatabaseName("us"), "alter table vote drop constraint refuse")
	waitStuck(0, "election")
}
