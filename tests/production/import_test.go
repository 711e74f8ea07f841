//go:build production

package production

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region/topology"
)

// accounts is a CSV file of six columns.
type accounts struct {
	path string
	rows int
}

func importRows(t *testing.T) int { return setting(t, "PANGEA_IMPORT_ROWS", 20_000) }

func writeAccounts(t *testing.T, rows int) accounts {
	file := accounts{filepath.Join(t.TempDir(), "accounts.csv"), rows}
	text := []byte("id,name,email,country,plan,language\n")
	for i := range file.rows {
		text = fmt.Appendf(text, "%d,User %[1]d,user%[1]d@example.com,country%d,free,en\n", i, i%50)
	}
	must(t, os.WriteFile(file.path, text, 0o644))
	return file
}

func withAccountIndex(t *testing.T) func(*topology.Topology) {
	return func(top *topology.Topology) {
		must(t, yaml.Unmarshal([]byte(`by_country: {class: prefs, prefix: "account:", by: [country]}`), &top.Indexes))
	}
}

// importAccounts imports the file under new keys, because an import skips the records that exist.
func (w *world) importAccounts(region string, file accounts) error {
	return w.run("import", file.path, "--address", region, "--class", "prefs", "--key", "account:"+newKey()+":{id}")
}

// importRate times the command. The text also says how far it left the peers behind.
func (w *world) importRate(t *testing.T, file accounts) (perSecond float64, text string) {
	begun := time.Now()
	must(t, w.importAccounts("us", file))
	perSecond = float64(file.rows) / time.Since(begun).Seconds()
	return perSecond, fmt.Sprintf("%5.0f rows/s, merged %.1f s later", perSecond, w.awaitReplication(t).Seconds())
}

func TestImportRate(t *testing.T) {
	ours, baseline := start(t, buildWorkingTree(t), withAccountIndex(t)), start(t, buildBaseline(t), withAccountIndex(t))
	file := writeAccounts(t, importRows(t))
	t.Run("alone", func(t *testing.T) {
		compare(t, 0.95, ours, baseline, func(w *world) (float64, string) { return w.importRate(t, file) })
	})
	t.Run("beside writes", func(t *testing.T) {
		compare(t, 0.6, ours, baseline, func(w *world) (perSecond float64, text string) {
			writes := w.probe(t, func() { perSecond, text = w.importRate(t, file) }).Writes
			if w == ours {
				writes.allServed(t)
			}
			return perSecond, fmt.Sprintf("%s, writes %v", text, writes)
		})
	})
}

// The import is five times as long as the others, because peers that merge too slowly fall behind only over time.
func TestReplicationLag(t *testing.T) {
	const maxLagMillis = 3000
	w, file := start(t, buildWorkingTree(t), withAccountIndex(t)), writeAccounts(t, 5*importRows(t))
	importing, stop := context.WithCancel(w.ctx)
	defer stop()
	measured := make(chan result, 1)
	go func() { measured <- w.measureLag(importing) }()
	_, text := w.importRate(t, file)
	stop()
	lag := (<-measured).allServed(t)
	if t.Logf("lag of writes %v | import %s", lag, text); lag.Served.P99 >= maxLagMillis {
		t.Errorf("the p99 of the lag is not below %d ms", maxLagMillis)
	}
}

// measureLag writes to us until ctx ends, and times each write from its acknowledgement until both peers show it.
func (w *world) measureLag(ctx context.Context) result {
	var lags recorder
	polling := make(chan struct{}, 1) // Only the oldest write is polled, or the load would grow with the lag.
	begun := time.Now()
	openLoop(ctx, 20, maxProbeDuration, func() error {
		key := newKey()
		err := send(w.regions["us"], smallWrite(key))
		acknowledged := time.Now()
		if err == nil {
			polling <- struct{}{}
			err = errors.Join(w.awaitProfile("eu", key, acknowledged), w.awaitProfile("ap", key, acknowledged))
			<-polling
		}
		lags.record(acknowledged, err)
		return err
	})
	return lags.resultSince(begun)
}

// awaitProfile polls for a profile, because a read that waits for a version vector could hasten the merge.
func (w *world) awaitProfile(region, key string, written time.Time) error {
	ctx, cancel := context.WithDeadline(w.ctx, written.Add(time.Minute))
	defer cancel()
	return poll.Until(ctx, 20*time.Millisecond, func() (bool, error) {
		response, err := w.regions[region].Do(request.Read("profile", key), nil)
		return response.Status == http.StatusOK, err
	})
}
