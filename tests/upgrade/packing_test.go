//go:build upgrade

package upgrade

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos"
)

// bulkTimeout bounds a step that reads or writes all records.
const bulkTimeout = 30 * time.Minute

// A world of 0.4.0 is upgraded under load, and each region is killed while it packs. Then one region returns to 0.4.0.
// PANGEA_RECORDS sets the number of records, which must be a multiple of 100 and at least 20,000.
func TestUpgrade_PacksAndUnpacks(t *testing.T) {
	records, err := strconv.Atoi(cmp.Or(os.Getenv("PANGEA_RECORDS"), "50000"))
	must(t, err)
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	w := start(t, ctx, release{commit: "ec1c4954"})
	w.fillAccounts(t, records)
	before := w.exportAccounts(t, "us")
	if len(before) != records {
		t.Fatalf("the release exports %d of %d records", len(before), records)
	}
	end := w.load(t, "load-")
	w.upgradeWithoutPacking(t)
	w.killWhilePacking(t, "us", records/20, "region-us")
	w.killWhilePacking(t, "eu", records/10, "postgres-eu")
	w.killWhilePacking(t, "ap", records/4, "region-ap", "postgres-ap")
	for _, name := range w.Topology().RegionNames() {
		w.waitForSQL(t, name, packingIsDone, bulkTimeout)
		w.reclaimSpace(t, name)
	}
	w.auditHistory(t, end())
	w.checkAccounts(t, "ap", before)
	if status := w.pangea(t, "status", "--wait", "1m"); strings.Contains(status, "Packing") {
		t.Errorf("status still mentions packing:\n%s", status)
	}
	w.checkSchemas(t)
	w.rollBack(t, before)
}

// fillAccounts writes 100 records of ten fields, and copies their rows by SQL, which is much cheaper than an import.
func (w *world) fillAccounts(t *testing.T, records int) {
	const originals = 100
	w.say(t, "storing %d records", records)
	for i := range originals {
		w.write(t, w.Topology().Regions[0], fmt.Sprintf(`PATCH /prefs/account:0000000-%02d {"name":"Zoë","email":"","age":%[1]d,"active":true,`+
			`"balance":1.50,"city":"東京","roles":["a","b"],"bio":"one\n\"two\"","plan":"free","id":12345678901234567890}`, i))
	}
	w.lab(t, "verify")
	w.kill(t, "region-us", "region-eu", "region-ap") // A running region would not notice the new keys.
	for _, name := range w.Topology().RegionNames() {
		w.execSQL(t, name, `insert into prefs (key, field, value, stamp, origin, seq, ordinal)
			select 'account:' || lpad(n::text, 7, '0') || right(key, 3), field,
			       case field when 'email' then '"' || n || right(key, 3) || '@example.com"' else value end, stamp, origin, seq, ordinal
			  from generate_series(1, %[1]d - 1) n, lateral (select * from unnest(array(select p from prefs p order by key, field)) where n > 0 offset 0) original;
			update ledger set committed = committed * %[1]d where class = 'prefs';
			analyze prefs`, records/originals)
	}
	w.lab(t, "up")
}

// upgradeWithoutPacking upgrades all regions, and leaves a view in each that keeps it from packing.
func (w *world) upgradeWithoutPacking(t *testing.T) {
	w.say(t, "upgrading")
	w.replace(t, "us", w.new)
	w.replace(t, "eu", w.new)
	w.waitForStatus(t, `Packing of prefs in eu waits for .*ap to run release 0\.5`)
	for _, name := range w.Topology().RegionNames() {
		if version := query[int](t, w, name, "select version from schema_version"); version > 13 {
			t.Fatalf("%s has the schema %d while ap runs the release", name, version)
		}
		w.execSQL(t, name, "create view own as select key from prefs")
	}
	w.replace(t, "ap", w.new)
	w.waitForStatus(t, `Packing of prefs in ap waits for .*view own`)
	w.pangea(t, "status", "--wait", "1m") // The notes do not change the exit code.
}

// killWhilePacking lets a region pack some records, and then kills and restarts the given processes.
func (w *world) killWhilePacking(t *testing.T, name string, records int, processes ...string) {
	w.execSQL(t, name, "drop view own")
	w.waitForStatus(t, `Packing of prefs in `+name+` has about [1-9]\d* rows left`)
	w.waitForSQL(t, name, fmt.Sprintf("select exists (select from prefs_packed where key = 'account:%07d-00')", records/100), bulkTimeout)
	must(t, w.Kill(processes[0]))
	if w.Alive("region-" + name) {
		must(t, w.Pause(w.ctx, "region-"+name)) // It must not continue before the rows are counted.
	}
	w.kill(t, processes[1:]...)
	must(t, w.Start(w.ctx, "postgres-"+name))
	if !query[bool](t, w, name, hasUnpackedAccounts) {
		t.Fatalf("%s had finished packing before it was killed: raise PANGEA_RECORDS", name)
	}
	w.say(t, "killed %v after %d packed records", processes, query[int](t, w, name, "select count(*) from prefs_packed"))
	w.lab(t, "up")
}

const hasUnpackedAccounts = "select exists (select from prefs_field where key like 'account:%')"

// reclaimSpace runs the statement of the manual in a region that has finished packing.
func (w *world) reclaimSpace(t *testing.T, name string) {
	manual, err := os.ReadFile("../../docs/releases.md")
	must(t, err)
	statement := regexp.MustCompile(`pangea psql --write eu -c '(.*)'`).FindSubmatch(manual)
	if statement == nil {
		t.Fatal("the manual does not say how the space comes back")
	}
	const size = "select (pg_total_relation_size('prefs_field') + pg_total_relation_size('prefs_packed')) >> 10"
	before := query[int](t, w, name, size)
	w.lab(t, "drain", name)
	w.pangea(t, "psql", "--write", name, "-c", string(statement[1]))
	w.lab(t, "drain", "-undo", name)
	w.say(t, "%s has packed; its prefs took %d KiB, and take %d KiB after the vacuum", name, before, query[int](t, w, name, size))
	if left := query[int](t, w, name, "select pg_total_relation_size('prefs_field')"); left > 2<<20 || query[bool](t, w, name, hasUnpackedAccounts) {
		t.Errorf("prefs_field of %s has %d bytes, want only the load's wide records", name, left)
	}
}

// exportAccounts returns the lines of `pangea export`.
func (w *world) exportAccounts(t *testing.T, name string) []string {
	t.Helper()
	export := exec.CommandContext(w.ctx, filepath.Join(w.new, "pangea"), "--root", w.root, "export", "--address", name, "--class", "prefs", "--prefix", "account:")
	export.Stderr = t.Output()
	out, err := export.Output()
	must(t, err)
	return slices.Collect(strings.Lines(string(out)))
}

// checkAccounts checks that one region exports what it should, and that the others have the same data.
func (w *world) checkAccounts(t *testing.T, name string, want []string) {
	t.Helper()
	w.say(t, "comparing the export of %s, and verifying", name)
	got := w.exportAccounts(t, name)
	if len(got) != len(want) {
		t.Fatalf("%s exports %d of %d records", name, len(got), len(want))
	}
	for i := range want {
		if got[i] != want[i] {
			t.Errorf("%s exports\n%sinstead of\n%s", name, got[i], want[i])
			break
		}
	}
	w.lab(t, "verify", "--timeout", bulkTimeout.String())
}

func (w *world) waitForStatus(t *testing.T, pattern string) {
	t.Helper()
	for begun := time.Now(); ; must(t, chaos.Sleep(w.ctx, 100*time.Millisecond)) {
		out, err := w.tryPangea("status")
		if note := regexp.MustCompile(pattern).FindString(fmt.Sprint(out, err)); note != "" {
			w.say(t, "status: %s", note)
			return
		}
		if time.Since(begun) > 5*time.Minute {
			t.Fatalf("status does not show %s: %s %v", pattern, out, err)
		}
	}
}

// tryPangea runs a command of this build.
func (w *world) tryPangea(args ...string) (string, error) {
	return output(w.ctx, filepath.Join(w.new, "pangea"), append([]string{"--root", w.root}, args...)...)
}

func (w *world) pangea(t *testing.T, args ...string) string {
	t.Helper()
	out, err := w.tryPangea(args...)
	must(t, err)
	return out
}
