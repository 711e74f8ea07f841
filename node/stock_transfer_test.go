package node_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// transfers returns how often a region has asked a peer for units and got some.
func transfers(t *testing.T, w *regiontest.World, to, from string) int {
	t.Helper()
	return int(metric(t, w, to, fmt.Sprintf(`pangea_stock_requests_total{outcome="given",peer=%q}`, from)))
}

// stockLines makes the lines of a batch from words such as "take lamp 3".
func stockLines(writes ...string) (lines string) {
	for _, write := range writes {
		words := strings.Fields(write)
		lines += fmt.Sprintf(`{"op":"stock.%s","key":%q,"by":%s}`+"\n", words[0], words[1], words[2])
	}
	return lines
}

// addEverywhere adds units in us, and returns when each of three regions has its share.
func addEverywhere(t *testing.T, w *regiontest.World, key string, share int) {
	t.Helper()
	w.OK(t, "us", "POST", "/stock/"+key+"/add", by(3*share))
	for _, name := range w.RegionNames() {
		waitStock(t, w, name, key, fmt.Sprint(3*share, share, 0))
	}
}

func TestStock_OneBuyerTakesAllInOneExchange(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	openShop(t, w, 1)
	for _, c := range []struct {
		stocks     []string // each has 300,000 units
		path, body string
	}{
		{[]string{"single"}, "/stock/single/take", by(300_000)},
		{[]string{"plain"}, "/batch", stockLines("take plain 200000", "take plain 100000")},
		{[]string{"twice"}, atomicBatch, stockLines("take twice 200000", "take twice 100000")},
		{[]string{"added"}, atomicBatch, stockLines("add added 5", "take added 300005")},
		{[]string{"mixed"}, atomicBatch, stockLines("take mixed 300000", "add mixed 7", "take mixed 7")},
		{[]string{"left", "right"}, atomicBatch, stockLines("take left 300000", "take right 300000")},
		{[]string{"named"}, atomicBatch, stockLines("take named 300000") + `{"op":"handle.put","key":"order:1","claimant":"ada"}`},
	} {
		for _, key := range c.stocks {
			addEverywhere(t, w, key, 100_000)
		}
		if strings.Contains(c.body, "handle") {
			waitAgreed(t, w, w.Topology.Handles)
		}
		eu, ap := transfers(t, w, "us", "eu"), transfers(t, w, "us", "ap")
		if a := w.Do(t, "us", "POST", c.path, c.body, "Prefer", "wait=20"); a.Status != 200 || strings.Contains(a.Body, "/problems/") {
			t.Fatalf("%s: %d %s", c.body, a.Status, a.Body)
		}
		for _, key := range c.stocks {
			waitStock(t, w, "eu", key, "0 0 0")
		}
		if eu, ap = transfers(t, w, "us", "eu")-eu, transfers(t, w, "us", "ap")-ap; max(eu, ap) > len(c.stocks) {
			t.Errorf("%s needed %d transfers from eu and %d from ap, want one for each stock", c.body, eu, ap)
		}
	}
	addEverywhere(t, w, "routed", 100_000)
	eu, ap := transfers(t, w, "us", "eu"), transfers(t, w, "us", "ap")
	resp, err := http.Post(route(t, w.Topology)+"/stock/routed/take", "application/json", strings.NewReader(by(300_000)))
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if eu, ap = transfers(t, w, "us", "eu")-eu, transfers(t, w, "us", "ap")-ap; resp.StatusCode != 200 || max(eu, ap) > 1 {
		t.Errorf("a take through the router got %s after %d transfers from eu and %d from ap, want 200 after one each", resp.Status, eu, ap)
	}
	// A refusal counts the units that exist, without those that the batch would have added.
	wantProblem(t, w.Do(t, "us", "POST", atomicBatch, stockLines("add lamp 5", "take lamp 9")), 409, "sold-out", "left", "3")
	wantProblem(t, w.Do(t, "us", "POST", atomicBatch, stockLines("take lamp 4", "add lamp 5")), 409, "sold-out", "left", "3")
}

// The take begins while the stopped region still counts as reachable, and has the largest share.
func TestStock_OneBuyerTakesAllThatIsInReach(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	openShop(t, w, 100_000)
	w.OK(t, "ap", "POST", atomicBatch, stockLines("add lamp 900000"))
	waitStock(t, w, "us", "lamp", "1200000 100000 0")
	w.Stop(t, "ap")
	w.OK(t, "us", "POST", "/stock/lamp/take", by(200_000), "Prefer", "wait=20")
	if n := transfers(t, w, "us", "eu"); n > 1 {
		t.Errorf("the take needed %d transfers, want 1", n)
	}
	wantProblem(t, w.Do(t, "us", "POST", "/stock/lamp/take", "", "Prefer", "wait=0"), 503, "rights-away", "region", "ap")
}

// Each buyer wants all of one stock and most of another. The regions must neither swap their shares, nor each keep one stock.
func TestStock_OneOfSeveralLargeBuyersWins(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{RTT: 100 * time.Millisecond})
	openShop(t, w, 1000)
	addEverywhere(t, w, "desk", 1000)
	var buyers sync.WaitGroup
	statuses := make([]int, 3)
	for i, name := range w.RegionNames() {
		lines := stockLines(fmt.Sprint("take lamp ", 3000-i), fmt.Sprint("take desk ", 2998+i))
		buyers.Go(func() { statuses[i] = w.Do(t, name, "POST", atomicBatch, lines, "Prefer", "wait=20").Status })
	}
	buyers.Wait()
	if slices.Sort(statuses); !slices.Equal(statuses, []int{200, 409, 409}) {
		t.Errorf("the buyers got %v, want one 200 and two 409", statuses)
	}
	for _, to := range w.RegionNames() {
		for _, from := range w.RegionNames() {
			if n := transfers(t, w, to, from); n > 8 {
				t.Errorf("%s got units from %s %d times", to, from, n)
			}
		}
	}
}
