package node_test

import (
	"crypto/rand"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func by(n int) string { return fmt.Sprintf(`{"by":%d}`, n) }

// waitStock waits until a region shows a stock as "left here frozen".
func waitStock(t *testing.T, w *regiontest.World, name, key, want string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.Do(t, name, "GET", "/stock/"+key, ""); a.Field("left")+" "+a.Field("here")+" "+a.Field("frozen") != want {
			return fmt.Sprintf("%s says %s, want %s", name, a.Body, want)
		}
		return ""
	})
}

// openShop returns when an add in us has reached all regions, each with the same share of lamp.
func openShop(t *testing.T, w *regiontest.World, share int) {
	t.Helper()
	n := len(w.RegionNames())
	regiontest.Eventually(t, regiontest.Timeout, func() string { // until us has learned that all serve
		key := "/stock/" + strings.ToLower(rand.Text())
		if a := w.Do(t, "us", "POST", key+"/add", by(n)); a.Field("here") != "1" {
			return a.Body
		}
		return ""
	})
	w.OK(t, "us", "POST", "/stock/lamp/add", by(share*n))
	for _, name := range w.RegionNames() {
		waitStock(t, w, name, "lamp", fmt.Sprint(share*n, share, 0))
	}
}

func wantProblem(t *testing.T, a regiontest.Response, status int, problem, member, value string) {
	t.Helper()
	if a.Status != status || a.Field("type") != "/problems/"+problem || a.Field(member) != value {
		t.Errorf("got %d %s, want %s with %s %s", a.Status, a.Body, problem, member, value)
	}
}

// Buyers in all regions get exactly what there is, alone and in batches (I18).
func TestStock_IsSoldOnce(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	openShop(t, w, 20)
	var buyers sync.WaitGroup
	var sold atomic.Int64
	for i, name := range []string{"us", "us", "us", "us", "eu", "ap"} {
		path, body := "/stock/lamp/take", ""
		if i%2 == 1 {
			path, body = atomicBatch, `{"op":"counter.incr","key":"orders"}`+"\n"+`{"op":"stock.take","key":"lamp"}`
		}
		buyers.Go(func() {
			for a := (regiontest.Response{}); a.Status != 409 && sold.Load() <= 60; {
				if a = w.Do(t, name, "POST", path, body, "Prefer", "wait=20"); a.Status == 200 {
					sold.Add(1)
				}
			}
		})
	}
	if buyers.Wait(); sold.Load() != 60 {
		t.Errorf("%d units were sold, want 60", sold.Load())
	}
	w.WaitConverged(t)
	wantProblem(t, w.Do(t, "ap", "POST", "/stock/lamp/take", ""), 409, "sold-out", "left", "0")

	w.OK(t, "eu", "POST", "/stock/lamp/add", by(30), "X-Ack", "all")
	w.WaitConverged(t)
	wantProblem(t, w.Do(t, "ap", "POST", atomicBatch, strings.Repeat(`{"op":"stock.take","key":"lamp","by":20}`+"\n", 2)), 409, "sold-out", "left", "30")
	lines := w.Do(t, "ap", "POST", "/batch", strings.Repeat(`{"op":"stock.take","key":"lamp","by":7}`+"\n", 5), "Prefer", "wait=20").Body
	if strings.Count(lines, `"status":200`) != 4 || strings.Count(lines, "sold-out") != 1 {
		t.Errorf("five takes of 7 from 30 get\n%s", lines)
	}
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		balanced(t, w, name)
	}
}

// A region that is cut off sells its share, also after a restart, and names who has the rest.
func TestStock_ACutOffRegionSellsItsShare(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	openShop(t, w, 5)
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	w.OK(t, "eu", "POST", "/stock/lamp/take", by(2))
	w.Stop(t, "eu")
	w.Start(t, "eu")
	w.WaitReady(t, "eu")
	w.OK(t, "eu", "POST", "/stock/lamp/take", by(3), "Idempotency-Key", "k")
	w.OK(t, "eu", "POST", "/stock/lamp/take", by(3), "Idempotency-Key", "k")
	wantProblem(t, w.Do(t, "eu", "POST", "/stock/lamp/take", ""), 503, "rights-away", "region", "us")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.Do(t, "eu", "POST", "/release/lamp", by(0)); a.Status != 503 || !strings.Contains(a.Body, "Repeat it here") {
			return a.Body
		}
		return ""
	})
	w.HealAll(t)
	waitStock(t, w, "us", "lamp", "5 5 0")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.Do(t, "eu", "POST", "/stock/lamp/take", by(5)); a.Status != 200 {
			return a.Body
		}
		return ""
	})
}

// A region that alone sells gets most units long before its share is used up.
func TestStock_SharesFollowTheSales(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	openShop(t, w, 1_000_000)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		var buyers sync.WaitGroup
		for range 20 {
			buyers.Go(func() { w.Do(t, "us", "POST", "/stock/lamp/take", "") })
		}
		buyers.Wait()
		a := w.Do(t, "us", "GET", "/stock/lamp", "")
		if here, _ := strconv.Atoi(a.Field("here")); here < 1_500_000 {
			return a.Body
		}
		return ""
	})
}

// A request that is repeated before its transfer has arrived gets no second one.
func TestStock_IsGivenOnceForEachRequest(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	openShop(t, w, 16)
	for range 3 {
		w.OK(t, "us", "POST", "/give", `{"key":"lamp","till":"eu","had":16}`)
	}
	waitStock(t, w, "us", "lamp", "32 8 0")
}

// What a region had when it was restored or lost is frozen, until a person releases it in the one region that may.
func TestStock_IsFrozenAfterALoss(t *testing.T) {
	t.Parallel()
	for name, lose := range map[string]func(*testing.T, *regiontest.World){
		"restored":  func(t *testing.T, w *regiontest.World) { w.Stop(t, "us"); w.Restore(t, "us"); w.Start(t, "us") },
		"destroyed": func(t *testing.T, w *regiontest.World) { w.Destroy(t, "us"); w.Start(t, "us") },
		"frozen":    func(t *testing.T, w *regiontest.World) { w.OK(t, "us", "POST", "/freeze", "") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
			openShop(t, w, 10)
			w.Stop(t, "us")
			w.DumpDatabase(t, "us")
			w.Start(t, "us")
			w.WaitReady(t, "us")
			w.OK(t, "us", "POST", "/stock/lamp/take", by(1), "X-Ack", "peer", "Prefer", "wait=30")
			lose(t, w)
			waitStock(t, w, "eu", "lamp", "19 10 9")
			waitStock(t, w, "us", "lamp", "19 0 9")
			others := int(w.QueryInt(t, "eu", "select sum(case move when 'added' then total else -total end) from stock where key <> 'lamp'")) // from openShop
			waitFrozenUnits(t, w, others+9)
			wantProblem(t, w.Do(t, "eu", "POST", "/stock/lamp/take", by(11)), 503, "rights-away", "region", "us")
			wantProblem(t, w.Do(t, "us", "POST", "/release/lamp", by(6)), 421, "not-owner", "owner", "eu")
			regiontest.Eventually(t, regiontest.Timeout, func() string {
				if a := w.Do(t, "eu", "POST", "/release/lamp", by(6)); a.Status != 200 {
					return a.Body
				}
				return ""
			})
			wantProblem(t, w.Do(t, "eu", "POST", "/release/lamp", by(6)), 422, "impossible", "status", "422")
			waitStock(t, w, "us", "lamp", "16 3 0")
			waitFrozenUnits(t, w, others)
			w.OK(t, "us", "POST", "/stock/lamp/take", by(16), "Prefer", "wait=30")
		})
	}
}

// All units of a pinned stock stay at its home, and so does its key (I11).
func TestStock_OfAPinnedKey(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, Pins: region.Pins{"gdpr:": "us"}})
	openShop(t, w, 1)
	const key = "/stock/gdpr:" + mark
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.Do(t, "us", "POST", key+"/add", by(8)); a.Status != 200 {
			return a.Body
		}
		return ""
	})
	w.OK(t, "us", "POST", key+"/take", by(7))
	wantProblem(t, w.Do(t, "eu", "POST", key+"/take", ""), 421, "pinned", "home", "us")
	w.WaitConverged(t)
	wantMarks(t, w, "us")
}

// A freeze deletes the region's vote. It has to learn it again at once: after the loss of a peer it no longer can.
func TestStock_AFrozenRegionVotesAgain(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	waitAgreed(t, w, w.Topology.Handles)
	w.OK(t, "ap", "POST", "/freeze", "")
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if w.QueryInt(t, "ap", "select count(*) from vote") == 0 {
			return "ap has no vote"
		}
		return ""
	})
	w.Stop(t, "us")
	claimOnceDecided(t, w, "ap", "/handle/"+handleOf(w, "us", 0), "ada")
}
