//go:build upgrade

package upgrade

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/internal/probe"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// rollBack returns eu to the release, first with its own database and then with an empty one. Its peers stay packed.
func (w *world) rollBack(t *testing.T, accounts []string) {
	w.checkUnpackRefusals(t)
	w.kill(t, "region-eu", "postgres-eu")
	for _, want := range []string{"Unpacked ", "is not packed"} {
		out := w.pangea(t, "unpack", "--region", "eu")
		if w.say(t, "%s", out); !strings.Contains(out, want) || w.Alive("postgres-eu") {
			t.Fatalf("want %q, and a Postgres that is stopped again", want)
		}
	}
	install(t, w.bin(), w.old, "region")
	w.lab(t, "up")
	w.writeInEachRegion(t, "unpacked")
	w.checkAccounts(t, "eu", accounts)
	if w.hasInstalledSnapshot(t, "eu") {
		t.Fatal("eu has installed a snapshot instead of using its database")
	}

	w.say(t, "the release installs the snapshot of a packed peer")
	must(t, w.Destroy(w.ctx, "eu"))
	must(t, w.Start(w.ctx, "postgres-eu"))
	must(t, w.StartWithoutWaiting(w.ctx, "region-eu"))
	for begun := time.Now(); !w.hasInstalledSnapshot(t, "eu"); must(t, chaos.Sleep(w.ctx, time.Second)) {
		if time.Since(begun) > bulkTimeout {
			t.Fatalf("eu has installed no snapshot: %v", probe.Ready(w.ctx, w.Topology().Regions[1].HTTP))
		}
	}
	w.lab(t, "up")
	w.writeInEachRegion(t, "installed")
	w.checkAccounts(t, "eu", accounts)
}

func (w *world) hasInstalledSnapshot(t *testing.T, name string) bool {
	log, err := os.ReadFile(w.LogFile("region-" + name))
	must(t, err)
	return strings.Contains(string(log), "installed a snapshot")
}

func (w *world) checkUnpackRefusals(t *testing.T) {
	dsn, err := w.DSN("eu")
	must(t, err)
	for want, args := range map[string][]string{
		"`pangea chaos kill eu`":     {"--region", "eu"},
		"`pangea unpack` is running": {"--region", "eu", "--postgres", dsn},
		"has the data of eu":         {"--region", "us", "--postgres", dsn},
		"no region has used":         {"--region", "eu", "--postgres", dsn + " dbname=template1"},
	} {
		if out, err := w.tryPangea(append([]string{"unpack"}, args...)...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("unpack %v: %s, %v; want a refusal with %q", args, out, err, want)
		}
	}
}

// writeInEachRegion sets one field of a record in each region, and waits until all regions show all fields.
func (w *world) writeInEachRegion(t *testing.T, key string) {
	for _, r := range w.Topology().Regions {
		w.write(t, r, fmt.Sprintf(`PATCH /prefs/%s {%q:1}`, key, r.Name))
	}
	for _, r := range w.Topology().Regions {
		regiontest.Eventually(t, time.Minute, func() string {
			if status, got := w.ask(t, r, "GET /prefs/"+key); status != http.StatusOK || !strings.Contains(got, `{"ap":1,"eu":1,"us":1}`) {
				return r.Name + " has " + got
			}
			return ""
		})
	}
}
