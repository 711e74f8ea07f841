//go:build upgrade

package upgrade

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// writeOf is a request that writes n to a record of a class.
func writeOf(class, key string, n int) string {
	return fmt.Sprintf(map[string]string{
		"profile": `PUT /profile/%s %d`, "prefs": `PATCH /prefs/%s {"f%d":1}`, "counter": `POST /counter/%s/incr {"by":%d}`,
		"tags": `POST /tags/%s/add {"tag":"t%d"}`, "text": `POST /text/%s/splice {"insert":"%d"}`,
	}[class], key, n)
}

func expiring() []string { return []string{"profile", "prefs", "counter", "tags", "text"} }

// A world of 528b526a is upgraded while all regions write, delete and outlive the same short-lived records. Records that the release
// has stored keep their expiry, the regions converge, and nothing is left of the others.
func TestUpgrade_WithExpiringRecords(t *testing.T) {
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	w := start(t, ctx, release{commit: "528b526a"})
	regions, far := w.Topology().Regions, time.Now().Add(24*time.Hour).UTC().Format(time.RFC3339)
	kept := data{rows: map[string]string{}, once: w.once(t)}
	for _, class := range expiring() {
		w.write(t, regions[0], writeOf(class, "kept", 1), "X-Expires", far)
		kept.rows["/"+class+"?prefix=kept"] = w.read(t, regions[0], "/"+class+"?prefix=kept")
		if !strings.Contains(kept.rows["/"+class+"?prefix=kept"], far) {
			t.Fatalf("the release shows no expiry: %v", kept.rows)
		}
	}
	end := w.expiringLoad(t)
	for _, step := range [][2]string{{"us", w.new}, {"eu", w.new}, {"us", w.old}, {"us", w.new}, {"ap", w.new}} {
		w.say(t, "%s is replaced; by the release: %t", step[0], step[1] == w.old)
		w.replace(t, step[0], step[1])
		if err := chaos.Sleep(ctx, stay); err != nil {
			t.Fatal(err)
		}
		w.check(t, kept)
	}
	end()
	w.lab(t, "verify")
	for _, r := range regions {
		regiontest.Eventually(t, 2*time.Minute, func() string {
			rows := "select (select feature_version from storage_layout) || ' ' || count(*) from (select key from life union all select key from profile union all " +
				"select key from prefs union all select key from counter union all select key from tags union all select key from text_run) all_rows where key like 'short%'"
			if got, err := output(ctx, filepath.Join(w.new, "pangea"), "-root", w.root, "psql", r.Name, "-Atc", rows); got != "12 0" {
				return fmt.Sprintf("%s has this version of the schema and so many rows of expired records: %s, %v", r.Name, got, err)
			}
			return ""
		})
	}
	w.lab(t, "verify")
	w.check(t, kept)
}

// expiringLoad writes 50 times a second through each router, to records that expire within two seconds, and deletes one now and then.
func (w *world) expiringLoad(t *testing.T) (end func()) {
	ctx, cancel := context.WithCancel(w.ctx)
	var (
		senders            sync.WaitGroup
		sent, acknowledged atomic.Int64
	)
	for _, r := range w.Topology().Regions {
		senders.Go(func() {
			for n := 1; chaos.Sleep(ctx, 20*time.Millisecond) == nil; n++ {
				class, key := expiring()[n%5], fmt.Sprint("short", n/5%7+7*(n/1000))
				words := strings.SplitN(writeOf(class, key, n), " ", 3)
				req, _ := http.NewRequestWithContext(ctx, words[0], "http://"+r.Router+words[1], strings.NewReader(words[2]))
				req.Header.Set("X-Expires", time.Now().Truncate(2*time.Second).Add(2*time.Second).Format(time.RFC3339))
				if n%23 == 0 && class != "counter" && class != "tags" { // the release lets what survives such a deletion stay for ever
					req, _ = http.NewRequestWithContext(ctx, "DELETE", "http://"+r.Router+"/"+class+"/"+key, nil)
				}
				sent.Add(1)
				if resp, err := http.DefaultClient.Do(req); err == nil { // the router may be restarting
					_, _ = io.Copy(io.Discard, resp.Body)
					resp.Body.Close()
					acknowledged.Add(int64(1 - min(1, resp.StatusCode/300)))
				}
			}
		})
	}
	return func() {
		cancel()
		senders.Wait()
		w.say(t, "%d of %d writes to expiring records were acknowledged", acknowledged.Load(), sent.Load())
		if acknowledged.Load() < sent.Load()*9/10 {
			t.Error("want nine tenths at least")
		}
	}
}
