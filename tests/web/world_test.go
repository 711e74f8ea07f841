//go:build web && linux

package web

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client/pangeatest"
	"github.com/pangea-db/pangea/internal/poll"
)

// waitLimit bounds each request, script and wait.
const waitLimit = time.Minute

// world is a sandbox of three regions with the guide's indexes.
type world struct {
	*pangeatest.World
	t *testing.T
}

func startWorld(t *testing.T) world {
	return world{pangeatest.Start(t, pangeatest.Config{Regions: []string{"us", "eu", "ap"}, Indexes: guideIndexes(t)}), t}
}

// pangea runs a command on the world, and returns its output.
func (w world) pangea(command string) string {
	w.t.Helper()
	return sh(w.t, `"$PANGEA_BIN" --root "$1" `+command, w.Root)
}

// tablesDir is the folder of the tables of us. The WAL is elsewhere, so a full disk does not stop Postgres.
func (w world) tablesDir() string { return w.Root + "/.pangea/postgres/us/base" }

// mountSmallDisk moves the tables of us to a file system of their own.
func (w world) mountSmallDisk() {
	w.pangea("down")
	sh(w.t, `mv "$1" "$1.moved"; mkdir "$1"; mount -t tmpfs -o size=128m pangea "$1"`, w.tablesDir())
	w.t.Cleanup(func() {
		defer sh(w.t, `umount --lazy "$1"`, w.tablesDir())
		w.pangea("down")
	})
	sh(w.t, `cp -a "$1.moved/." "$1"`, w.tablesDir())
	w.pangea("up")
}

// fillDisk fills the small disk, and then the free space within the tables, until us refuses a write.
func (w world) fillDisk() {
	sh(w.t, `! head -c 128M /dev/zero >"$1/filler"`, w.tablesDir())
	client := http.Client{Timeout: waitLimit}
	eventually(w.t, "us reports a full disk", func() bool {
		resp, err := client.Post(w.Regions["us"]+"/counter/"+rand.Text()+"/incr", "application/json", strings.NewReader(`{"by":1}`))
		must(w.t, err)
		defer resp.Body.Close()
		return resp.StatusCode == http.StatusServiceUnavailable && resp.Header.Get("X-Stale") != ""
	})
}

func (w world) freeDisk() { sh(w.t, `rm "$1/filler"`, w.tablesDir()) }

// storedPosts waits until the regions agree, and returns the texts of all posts. A post and its increment are one
// atomic batch, so the test fails if a person's counter differs from the number of their posts.
func (w world) storedPosts() map[string]bool {
	w.pangea("verify")
	texts, surplus := map[string]bool{}, map[string]float64{}
	for line := range strings.Lines(w.pangea("export --prefix person/")) {
		var record struct {
			Key   string
			Value any
		}
		must(w.t, json.Unmarshal([]byte(line), &record))
		if person, _, isPost := strings.Cut(record.Key, "/post/"); isPost {
			texts[record.Value.(string)] = true
			surplus[person]--
		} else if person, isCounter := strings.CutSuffix(record.Key, "/posts"); isCounter {
			surplus[person] += record.Value.(float64)
		}
	}
	for person, n := range surplus {
		if n != 0 {
			w.t.Errorf("%s has %v more increments than posts", person, n)
		}
	}
	return texts
}

// sh runs a script that must succeed, and returns its output. It also works during a test's cleanup.
func sh(t *testing.T, script string, args ...string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitLimit)
	defer cancel()
	var messages strings.Builder
	cmd := exec.CommandContext(ctx, "bash", append([]string{"-ec", script, "bash"}, args...)...)
	cmd.Stderr, cmd.WaitDelay = &messages, time.Second
	output, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", script, err, output, &messages)
	}
	return string(output)
}

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()
	if poll.Until(ctx, 50*time.Millisecond, func() (bool, error) { return holds(), nil }) != nil {
		t.Fatalf("waited %v until %s", waitLimit, what)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
