//go:build upgrade

package upgrade

import (
	"context"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func TestMain(m *testing.M) {
	code := m.Run()
	stacktest.RemovePrograms()
	os.Exit(code)
}

// stay is how long two builds work together before the next step: longer than regions take to begin
// with what all of them can do.
const stay = 20 * time.Second

// A world of a release is upgraded region after region, under load; before the last one, another goes
// back, and forth again. All responses to clients remain valid, and then the regions agree.
// Features that the release lacks wait for the last region. Then the world changes to TLS.
func TestUpgrade_FromARelease(t *testing.T) {
	for _, from := range []release{
		{commit: "be7cf63"},
		{commit: "210faf3", texts: true},
		{commit: "528b526a", texts: true, deletions: true},
		{commit: "ec1c4954", texts: true, deletions: true},
		{commit: "057b023e", texts: true, deletions: true},
	} {
		t.Run(from.commit, func(t *testing.T) { upgrade(t, from) })
	}
}

func upgrade(t *testing.T, from release) {
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	w := start(t, ctx, from)
	data := w.fill(t, from.texts)
	end := w.load(t, "load-")
	to := func(name, build, what string) {
		t.Helper()
		w.say(t, "%s goes on as %s", name, what)
		w.replace(t, name, build)
		if err := chaos.Sleep(ctx, stay); err != nil {
			t.Fatal(err)
		}
		w.check(t, data)
	}
	to("us", w.new, "this build")
	to("eu", w.new, "this build")
	to("us", w.old, from.commit)
	to("us", w.new, "this build")
	if !from.deletions {
		w.waitForOlder(t)
	}
	to("ap", w.new, "this build")
	w.lab(t, "world", "show")
	if world := w.read(t, w.Topology().Regions[0], "/world"); !strings.Contains(world, `"agreed":true`) {
		t.Errorf("the regions have not agreed: %s", world)
	}
	w.say(t, "checking the clients' history")
	h := end()
	if !from.deletions {
		h.Header.InitialLedgers["us"] = append(h.Header.InitialLedgers["us"], // what waitForOlder has written beside the load
			region.LedgerRow{Origin: "us", Class: "counter", Committed: 7}, region.LedgerRow{Origin: "us", Class: "profile", Committed: 1})
	}
	w.checkHistory(t, h)
	w.write(t, w.Topology().Regions[0], "POST /conflicts/"+data.lost+"/restore")
	if got := w.read(t, w.Topology().Regions[0], "/profile/both"); strings.TrimSpace(got) != `{"key":"both","value":"lost"}` {
		t.Errorf("the lost write is restored as %s", got)
	}
	w.deletes(t)
	w.claimsOnce(t)
	w.lab(t, "verify")
	w.checkSchemas(t)
	if from.commit == "210faf3" {
		w.write(t, w.Topology().Regions[0], "DELETE /profile/survivor") // or a region would, while its ledger is compared with the next load
		w.changesToTLS(t)
	}
	w.say(t, "done")
}

// load begins to write and read every class, by clients that move between the regions. The function
// that it returns ends that.
func (w *world) load(t *testing.T, prefix string) func() *history.History {
	t.Helper()
	mix, err := workload.ParseMix("counter=30,profile=20,tags=20,prefs=20,handle=30")
	if err != nil {
		t.Fatal(err)
	}
	load, err := gen.New(gen.Config{
		Workload:     workload.Config{Seed: 1, KeysPerClass: 1000, ZipfExponent: 1.1, Mix: mix, ReadPercent: 30, KeyPrefix: prefix},
		OpsPerSecond: 150, Duration: time.Hour, OtherTargetProbability: 0.2, SendMinVersionVector: true, // it is stopped before
		Targets: gen.RouterEndpoints(w.Topology()), Regions: gen.RegionEndpoints(w.Topology()),
	})
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "run")
	ctx, stop := context.WithCancel(w.ctx)
	ended := make(chan error, 1)
	go func() {
		_, err := load.RunAndRecord(ctx, dir)
		ended <- err
	}()
	regiontest.Eventually(t, 4*time.Minute, func() string { // The load first reads the ledger of each region.
		if len(ended) > 0 {
			t.Fatalf("the load has ended: %v", <-ended)
		}
		if _, err := os.Stat(filepath.Join(dir, history.HistoryFile)); err != nil {
			return "no load: " + err.Error()
		}
		return ""
	})
	return func() *history.History {
		stop()
		if err := <-ended; err != nil {
			t.Fatal(err)
		}
		h, err := history.Read(dir)
		if err != nil {
			t.Fatal(err)
		}
		return h
	}
}

// checkHistory compares the regions with the responses that the clients of a load received.
func (w *world) checkHistory(t *testing.T, h *history.History) {
	t.Helper()
	w.checkHandlesAvailable(t, h)
	w.auditHistory(t, h)
}

// auditHistory is checkHistory without the demand that handles were available.
func (w *world) auditHistory(t *testing.T, h *history.History) {
	t.Helper()
	state, err := audit.ReadFinalState(w.ctx, audit.Config{History: h, Regions: gen.RegionEndpoints(w.Topology()), ConvergenceTimeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	report, err := audit.Check(h, state, nil)
	if err != nil {
		t.Fatal(err)
	}
	report.Print(t.Output())
	if err := report.Err(); err != nil {
		t.Error(err)
	}
}

// checkHandlesAvailable checks that each region could claim handles of each owner all the time, but for
// restarts.
func (w *world) checkHandlesAvailable(t *testing.T, h *history.History) {
	t.Helper()
	end, last, longest := int64(0), map[string]int64{}, map[string]int64{}
	for _, r := range h.Records {
		end = max(end, r.EndNanos)
		if r.Kind == workload.ClaimHandle && (r.Outcome == measure.OK || r.Status == http.StatusConflict) {
			pair := r.ServedBy + " by " + w.Topology().Handles.Owner(r.Key)
			longest[pair] = max(longest[pair], r.EndNanos-last[pair])
			last[pair] = max(last[pair], r.EndNanos)
		}
	}
	for _, at := range w.Topology().RegionNames() {
		for _, owner := range w.Topology().RegionNames() {
			pair := at + " by " + owner
			gap := time.Duration(max(longest[pair], end-last[pair]))
			w.say(t, "handles claimed at %s: longest pause %s", pair, gap.Round(time.Millisecond))
			if gap >= stay {
				t.Errorf("no handle was claimed at %s for %s", pair, gap)
			}
		}
	}
}
