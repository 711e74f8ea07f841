package node_test

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// The regions are upgraded one after the other from a build that does not know texts. They follow each other all the time,
// and take edits of texts once all of them read these.
func TestUpgrade_TextsBeginWithTheLastRegion(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	former := formerBuild(t)
	w := regiontest.New(t, regiontest.Options{ManualStart: true})
	stop := map[string]func(){}
	for _, name := range w.RegionNames() {
		stop[name] = runBuild(t, w, former, name)
	}
	for done, name := range w.RegionNames() {
		stop[name]()
		w.StartWithoutWaiting(t, name)
		for _, at := range w.RegionNames() {
			w.WaitReady(t, at)
		}
		for i, at := range w.RegionNames() {
			w.OK(t, at, "POST", "/counter/a/incr", "", "X-Ack", "all")
			w.OK(t, name, "PUT", "/handle/"+handleOf(w, at, 10*done+i), `{"claimant":"user:1"}`)
		}
		for _, at := range w.RegionNames() {
			regiontest.Eventually(t, regiontest.Timeout, func() string {
				return shows(t, w, at, "/counter/a", "value", fmt.Sprint(3*(done+1)))
			})
		}
		if a := w.Do(t, name, "POST", "/text/a/splice", splice("x")); done < 2 && (a.Status != 503 || !strings.Contains(a.Body, "older build")) {
			t.Errorf("an edit with %d of 3 regions upgraded: %d %s", done+1, a.Status, a.Body)
		}
	}
	for _, name := range w.RegionNames() {
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if a := w.Do(t, name, "POST", "/text/b/splice", splice(name), "X-Ack", "all"); a.Status != 200 {
				return a.Body
			}
			return ""
		})
	}
	w.WaitConverged(t)
}

// formerBuild is a region of a build that reads no texts.
func formerBuild(t *testing.T) string {
	t.Helper()
	original, err := filepath.Abs("../internal/format/format.go")
	if err != nil {
		t.Fatal(err)
	}
	source, err := os.ReadFile(original)
	if err != nil {
		t.Fatal(err)
	}
	changed := strings.Replace(string(source), "const Newest = ", "const Newest = Initial // in place of ", 1)
	if changed == string(source) {
		t.Fatalf("%s has no line to change", original)
	}
	dir := t.TempDir()
	program, file, overlay := filepath.Join(dir, "region"), filepath.Join(dir, "format.go"), filepath.Join(dir, "overlay.json")
	replace, err := json.Marshal(map[string]any{"Replace": map[string]string{original: file}})
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string][]byte{file: []byte(changed), overlay: replace} {
		if err := os.WriteFile(name, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-overlay", overlay, "-o", program, "github.com/pangea-db/pangea/cmd/region").CombinedOutput(); err != nil {
		t.Fatalf("build the former region: %v\n%s", err, out)
	}
	return program
}

// runBuild runs a region as another build until the test ends, or stop is called.
func runBuild(t *testing.T, w *regiontest.World, program, name string) (stop func()) {
	t.Helper()
	text, err := yaml.Marshal(w.Topology)
	if err != nil {
		t.Fatal(err)
	}
	data := t.TempDir()
	file := filepath.Join(data, "topology.yaml")
	if err := errors.Join(os.WriteFile(file, text, 0o600), os.MkdirAll(w.Config(name).StoreDir, 0o700), os.Symlink(w.Config(name).StoreDir, filepath.Join(data, "stream"))); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(program, "-topology", file, "-region", name, "-postgres", w.DSN(name), "-data", data, "-log-level", "error")
	cmd.Stderr = os.Stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	stop = sync.OnceFunc(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		_ = cmd.Wait()
	})
	t.Cleanup(stop)
	return stop
}

// A region whose database was brought to the schema of a newer build says so, and goes on by itself
// once the database is right.
func TestUpgrade_PutBackAfterAMigration(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	w.Stop(t, "us")
	was := w.QueryInt(t, "us", "select version from schema_version")
	newer := w.QueryInt(t, "us", "update schema_version set version = $1 returning version", 15)
	w.StartWithoutWaiting(t, "us")
	want := fmt.Sprintf("version %d of a newer build; this build knows %d", newer, newer-1)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.Do(t, "us", "GET", "/readyz", ""); a.Status != 503 || !strings.Contains(a.Body, want) {
			return a.Body
		}
		return ""
	})
	if reason := w.Status(t, "us").NotReadyReason; !strings.Contains(reason, want) {
		t.Errorf("/status says %q", reason)
	}
	w.QueryInt(t, "us", fmt.Sprintf("update schema_version set version = %d returning version", was))
	w.WaitReady(t, "us")
}

// Testdata has dumps of the database of us, of three regions of each release: each class, a conflict, an idempotency key and a free
// handle; with be7cf63 an entry that waits, and with 210faf3 a pinned key.
func TestUpgrade_ReadsTheDatabaseOfEachRelease(t *testing.T) {
	t.Parallel()
	old := map[string]string{
		"/profile/kept": `"value":{"name":"Ada"}`, "/profile/both": `"value":"kept"`, "/counter/kept": `"value":3`, "/tags/kept": `"tags":["go"]`,
		"/prefs/kept": `"value":{"theme":"dark"}`, "/handle/kept": `"claimant":"user:1"`, "/handle/free": `"/problems/absent"`,
		"/conflicts": `"id":"us-1"`,
	}
	with := maps.Clone(old)
	with["/text/kept"], with["/profile/gdpr:ada"] = `"text":"Hello world!"`, `"value":{"born":1815}`
	readsRelease(t, "be7cf63", 6, old)
	readsRelease(t, "210faf3", 8, with)
}

func readsRelease(t *testing.T, commit string, kinds int, reads map[string]string) {
	t.Helper()
	dump, err := os.ReadFile("testdata/" + commit + ".sql")
	if err != nil {
		t.Fatal(err)
	}
	found := map[region.Kind]bool{}
	for _, entry := range regexp.MustCompile(`INTO public.entry_.*x([0-9a-f]+)'`).FindAllSubmatch(dump, -1) {
		payload, _ := hex.DecodeString(string(entry[1]))
		e, err := region.Decode(payload)
		if err != nil {
			t.Fatalf("%s: %v", entry[0], err)
		}
		for _, event := range e.Events {
			found[event.Kind] = true
		}
	}
	if len(found) != kinds {
		t.Errorf("%s: events of kinds %v were read, want all %d", commit, found, kinds)
	}
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}, ManualStart: true})
	w.Exec(t, "us", w.DatabaseName("us"), string(dump))
	w.Start(t, "us")
	for path, want := range reads {
		if a := w.Do(t, "us", "GET", path, ""); !strings.Contains(a.Body, want) {
			t.Errorf("%s: %s: %d %s, want %s", commit, path, a.Status, a.Body, want)
		}
	}
	reportsAsLists(t, w, "us")
	w.OK(t, "us", "POST", "/counter/kept/incr", "")
}
