package node_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/tests/kit/logtest"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// promotableShop starts us and eu with 10 lamps each. us has pinned keys, and reaches its own Postgres through the proxy.
func promotableShop(t *testing.T) (w *regiontest.World, proxy *regiontest.DBProxy, log *logtest.Log) {
	t.Helper()
	log = &logtest.Log{}
	w = regiontest.New(t, regiontest.Options{
		Regions: []string{"us", "eu"}, OwnPostgresRegion: "us", Pins: region.Pins{"gdpr:": "us"}, ManualStart: true,
		AdjustConfig: func(c *node.Config) {
			if c.Region == "us" {
				c.DSN, c.Logger = proxy.DSN, slog.New(slog.NewTextHandler(log, nil))
			}
		},
	})
	proxy = regiontest.NewDBProxy(t, w.DSN("us"))
	w.StartAll(t)
	openShop(t, w, 10)
	return w, proxy, log
}

// postUntilAccepted repeats a request to us until it succeeds. The idempotency key makes it count once.
func postUntilAccepted(t *testing.T, w *regiontest.World, path, key string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.Do(t, "us", "POST", path, "", "Idempotency-Key", key); a.Status != 200 {
			return a.Body
		}
		return ""
	})
}

func lostWritesProblem(t *testing.T, w *regiontest.World) (detail string) {
	t.Helper()
	for _, p := range w.Status(t, "us").Problems {
		if p.Kind == "lost-writes" {
			return p.Detail
		}
	}
	return ""
}

func waitLostWrites(t *testing.T, w *regiontest.World, total float64, want string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if got, n := lostWritesProblem(t, w), metric(t, w, "us", "pangea_writes_lost_total"); !strings.Contains(got, want) || n != total {
			return fmt.Sprintf("%v writes are lost, and the problem is %q", n, got)
		}
		return ""
	})
}

// The log and the escrow account continue after two switchovers and a restart.
func TestPromotion_WithoutLossFreezesNoStock(t *testing.T) {
	t.Parallel()
	w, proxy, log := promotableShop(t)
	epoch := w.Status(t, "us").Epoch
	write := func(step string) {
		t.Helper()
		regiontest.Eventually(t, regiontest.Timeout, func() string { // On a slow machine, an earlier write would begin an epoch.
			if status := w.OK(t, "us", "GET", "/status", "").Body; !strings.Contains(status, `"sell"`) {
				return status
			}
			return ""
		})
		postUntilAccepted(t, w, "/counter/gdpr:a/incr", step)
		if now := w.Status(t, "us").Epoch; now != epoch {
			t.Fatalf("%s: the epoch is %d, want %d\n%s", step, now, epoch, log)
		}
	}
	for i := range 2 {
		standby := w.StartStandby(t)
		write(fmt.Sprint("before", i))
		w.Promote(t, standby, proxy)
		write(fmt.Sprint("after", i))
	}
	if problem := lostWritesProblem(t, w); problem != "" {
		t.Error(problem)
	}
	w.Stop(t, "us")
	w.Start(t, "us")
	write("restarted")
	if n := counter(t, w, "us", "gdpr:a"); n != 5 {
		t.Errorf("the counter is %d, want 5", n)
	}
	waitStock(t, w, "us", "lamp", "20 10 0")
}

func TestPromotion_OfALaggingStandbyReportsTheLoss(t *testing.T) {
	t.Parallel()
	w, proxy, log := promotableShop(t)
	standby := w.StartStandby(t)
	if err := standby.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	for i, key := range []string{"gdpr:a", "a", "gdpr:a", "a", "a"} {
		postUntilAccepted(t, w, "/counter/"+key+"/incr", fmt.Sprint(i))
	}
	w.WaitConverged(t)
	w.Promote(t, standby, proxy)
	const want = "2 to pinned records, and 0 that neither the stream nor a peer could return; 3 writes were recovered"
	waitLostWrites(t, w, 2, want)
	waitStock(t, w, "us", "lamp", "20 0 10")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if len(log.LinesWith("ERROR", want)) != 1 {
			return log.String()
		}
		return ""
	})
	w.Stop(t, "us")
	w.Start(t, "us")
	waitLostWrites(t, w, 0, want)
}

// A restore that the stream repairs is no problem, unless the region knows that a recovered write had an idempotency key.
// The stream cannot repair one that goes back to an earlier epoch.
func TestLostWrites_AfterRestores(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		then  func(*testing.T, *regiontest.World)
		total float64
		want  string
	}{
		"nothing": {func(*testing.T, *regiontest.World) {}, 0, ""},
		"a key": {func(t *testing.T, w *regiontest.World) {
			postUntilAccepted(t, w, "/counter/b/incr", "k")
			inStream(t, w, 4)
		}, 0, "has lost idempotency keys; 4 writes"},
		"entries": {func(t *testing.T, w *regiontest.World) {
			w.OK(t, "us", "POST", "/freeze", "")
			inStream(t, w, 0)
		}, 3, "0 to pinned records, and 3 that"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
			w.Stop(t, "us")
			w.DumpDatabase(t, "us")
			w.Start(t, "us")
			writeEntries(t, w, 3)
			inStream(t, w, 3)
			c.then(t, w)
			w.Restore(t, "us")
			postUntilAccepted(t, w, "/counter/c/incr", "restored")
			waitLostWrites(t, w, c.total, c.want)
			if problem := lostWritesProblem(t, w); c.want == "" && problem != "" {
				t.Error(problem)
			}
		})
	}
}

// restoreAfterTakeover stops us, and calls onSecondMachine, which must dump its database and start it. It then restores
// that copy, and lets the first machine write while eu is away.
func restoreAfterTakeover(t *testing.T, onSecondMachine func(*regiontest.World)) *regiontest.World {
	t.Helper()
	machine := ""
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, AdjustConfig: func(c *node.Config) { c.StoreDir += machine }})
	openShop(t, w, 10)
	w.Stop(t, "us")
	machine = "-second"
	onSecondMachine(w)
	w.Stop(t, "us")
	w.Stop(t, "eu")
	w.Restore(t, "us")
	w.Exec(t, "us", w.DatabaseName("us"), "update log_head set identity = ''") // A copy of the files keeps its identity.
	machine = ""
	w.Start(t, "us")
	postUntilAccepted(t, w, "/counter/a/incr", "first")
	return w
}

// Another process has sold from the database, whose files are then restored. The first process's stream is not ahead
// of them, but cannot show what the other process has sold (I18).
func TestStock_IsNotConfirmedByAnOutdatedStream(t *testing.T) {
	t.Parallel()
	w := restoreAfterTakeover(t, func(w *regiontest.World) {
		w.Start(t, "us")
		postUntilAccepted(t, w, "/counter/a/incr", "second")
		w.Stop(t, "us")
		w.DumpDatabase(t, "us")
		w.Start(t, "us")
		w.OK(t, "us", "POST", "/stock/lamp/take", by(10))
	})
	wantProblem(t, w.Do(t, "us", "POST", "/stock/lamp/take", ""), 503, "rights-away", "status", "503")
}

// A process with a new stream hears its peer, which needs longer than usual to find the process.
func TestStock_WaitsForALateConfirmation(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	openShop(t, w, 10)
	w.Stop(t, "us")
	w.RemoveStream(t, "us")
	w.CutLink(t, "us", "eu", links.OneWay, links.Refuse)
	w.StartWithoutWaiting(t, "us")
	regiontest.Consistently(t, recovery.SilentPeerConfirmationTimeout+time.Second, func() string {
		if w.Do(t, "us", "GET", "/readyz", "").Status == 200 {
			return "us is ready, and its first write would freeze its stock"
		}
		return ""
	})
	w.HealAll(t)
	postUntilAccepted(t, w, "/counter/a/incr", "k")
	waitStock(t, w, "us", "lamp", "20 10 0")
}

// The database returns to a state from before a second process took over, whose sales only an absent peer has (I18).
func TestStock_FreezesWhenLostSalesArrive(t *testing.T) {
	t.Parallel()
	w := restoreAfterTakeover(t, func(w *regiontest.World) {
		w.DumpDatabase(t, "us")
		w.Start(t, "us")
		postUntilAccepted(t, w, "/stock/lamp/take", "second")
		w.WaitConverged(t)
	})
	waitStock(t, w, "us", "lamp", "20 10 0")
	w.Start(t, "eu")
	waitStock(t, w, "us", "lamp", "19 0 9")
}
