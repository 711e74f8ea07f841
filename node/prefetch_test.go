package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// newPrefetchingWorld returns two regions that prefetch every write and merge, and whose caches hold a few records. A
// region takes its data for cold if Postgres does not let it count the pages that it reads.
func newPrefetchingWorld(t *testing.T) *regiontest.World {
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, AdjustConfig: func(c *node.Config) {
		hasty(c)
		c.CacheBytes, c.MaxConnections = 8000, store.MinConnections
	}})
	for _, name := range w.RegionNames() {
		w.Stop(t, name)
		w.Exec(t, name, w.DatabaseName(name), "alter function pg_stat_get_xact_blocks_hit rename to unavailable")
		w.Start(t, name)
	}
	w.WaitConverged(t)
	return w
}

// recordOwner is the only client that changes a person's prefs and counter, so it knows what they must hold.
type recordOwner struct {
	*regiontest.World
	t      *testing.T
	key    string
	fields map[string]int
	count  int
}

func (o *recordOwner) change(random *rand.Rand, step int) {
	switch field := fmt.Sprint("f", random.IntN(4)); random.IntN(8) {
	case 0:
		o.OK(o.t, "us", "DELETE", "/prefs/"+o.key, "")
		clear(o.fields)
	case 1:
		o.OK(o.t, "us", "DELETE", "/counter/"+o.key, "")
		o.count = 0
	case 2, 3:
		o.OK(o.t, "us", "POST", "/counter/"+o.key+"/incr", "")
		o.count++
	default:
		o.OK(o.t, "us", "PATCH", "/prefs/"+o.key, fmt.Sprintf(`{%q:%d}`, field, step))
		o.fields[field] = step
	}
}

// difference describes how the records in a region differ from what they must hold.
func (o *recordOwner) difference(name string) string {
	var prefs struct{ Value map[string]int }
	err := json.Unmarshal([]byte(o.Do(o.t, name, "GET", "/prefs/"+o.key, "").Body), &prefs)
	if count := o.OK(o.t, name, "GET", "/counter/"+o.key, "").Field("value"); err != nil || count != fmt.Sprint(o.count) || !maps.Equal(prefs.Value, o.fields) {
		return fmt.Sprintf("%s has %v and %s (%v), want %v and %d", name, prefs.Value, count, err, o.fields, o.count)
	}
	return ""
}

// prefetchUntil sends writes that change nothing, but make the named region prefetch the records.
func (o *recordOwner) prefetchUntil(ctx context.Context, name string) {
	for ctx.Err() == nil {
		unique := fmt.Sprint(rand.Int64())
		_, _ = o.TryRequest(o.t, name, "PATCH", "/prefs/"+o.key, `{"`+unique+`":1}`, "If-Match", `"0000000000000003"`, "Idempotency-Key", unique)
		_, _ = o.TryRequest(o.t, name, "GET", "/counter/"+o.key, "")
	}
}

// A prefetch must never put a row into the cache that a write, a deletion or an erasure has replaced meanwhile (I17).
func TestPrefetch_RacesWithWritesDeletionsAndErasures(t *testing.T) {
	t.Parallel()
	w := newPrefetchingWorld(t)
	var owners sync.WaitGroup
	for seed := range uint64(5) {
		owners.Go(func() {
			t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { racePrefetches(t, w, seed) })
		})
	}
	owners.Wait()
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		if metrics := string(w.OK(t, name, "GET", "/metrics", "").Body); !regexp.MustCompile(`pangea_prefetches_total\{.*"done"\} \d{3}`).MatchString(metrics) {
			t.Errorf("%s has prefetched fewer than 100 records", name)
		}
		if n := w.QueryInt(t, name, "select count(*) from pg_stat_activity where datname = current_database() and backend_type = 'client backend' and pid <> pg_backend_pid()"); n > store.MinConnections {
			t.Errorf("%s has %d connections", name, n)
		}
	}
}

func racePrefetches(t *testing.T, w *regiontest.World, seed uint64) {
	prefix, random := fmt.Sprintf("person/%d/", seed), rand.New(rand.NewPCG(seed, 0))
	o := &recordOwner{World: w, t: t, key: url.PathEscape(prefix + "data"), fields: map[string]int{}}
	ctx, stop := context.WithCancel(t.Context())
	var others sync.WaitGroup
	defer others.Wait()
	defer stop()
	for _, name := range []string{"us", "eu"} {
		others.Go(func() { o.prefetchUntil(ctx, name) })
	}
	for step := range 200 {
		o.change(random, step)
		w.OK(t, "eu", "GET", "/counter/none", "", "X-Min-Version-Vector", w.Status(t, "us").Vector, "Prefer", "wait=30")
		if difference := o.difference("eu") + o.difference("us"); difference != "" {
			t.Fatalf("after step %d %s", step, difference)
		}
	}
	erase(t, w, "us", fmt.Sprintf(`{"prefixes":[%q]}`, prefix))
	o.fields, o.count = nil, 0
	erased := func() string { return o.difference("us") + o.difference("eu") }
	regiontest.Eventually(t, regiontest.Timeout, erased)
	regiontest.Consistently(t, time.Second/2, erased)
}

// Cold batches and their merges are cut into parts, which must keep their order.
func TestPrefetch_LongBatchesKeepTheirOrder(t *testing.T) {
	t.Parallel()
	const lines = 2500
	w := newPrefetchingWorld(t)
	var batch strings.Builder
	for i := range lines / 2 {
		fmt.Fprintf(&batch, `{"op":"counter.incr","key":"a"}`+"\n"+`{"op":"tags.add","key":"k%d","tag":"t","expires":"1h"}`+"\n", i)
	}
	for i, line := range strings.SplitN(string(w.OK(t, "us", "POST", "/batch", batch.String()).Body), "\n", lines) {
		if !strings.Contains(line, `"status":200`) || i%2 == 0 && !strings.Contains(line, fmt.Sprintf(`"value":%d,`, i/2+1)) {
			t.Fatalf("line %d has the result %s", i, line)
		}
	}
	w.WaitConverged(t)
	if n := w.QueryInt(t, "eu", "select count(*) from tags"); n != lines/2 {
		t.Errorf("eu has %d sets", n)
	}
}
