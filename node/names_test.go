package node_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func claimLine(name, claimant string) string {
	return fmt.Sprintf(`{"op":"handle.put","key":%q,"claimant":%q}`+"\n", name, claimant)
}

func releaseLine(name, claimant string) string {
	return strings.Replace(claimLine(name, claimant), "put", "delete", 1)
}

func accountLine(key string) string {
	return fmt.Sprintf(`{"op":"profile.put","key":%q,"value":true}`+"\n", key)
}

// wantHolder asks the owner of a handle; "" is free.
func wantHolder(t *testing.T, w *regiontest.World, name, claimant string) {
	t.Helper()
	if a := w.Do(t, "us", "GET", "/handle/"+name, ""); a.Field("claimant") != claimant || a.Status != 200 && a.Status != 404 {
		t.Errorf("%s: got %d %s, want the claimant %q", name, a.Status, a.Body, claimant)
	}
}

func reservations(t *testing.T, w *regiontest.World, at string) int64 {
	return w.QueryInt(t, at, "select count(*) from handle where reserved is not null")
}

func signUp(t *testing.T, w *regiontest.World) {
	a, b, c, d := handleOf(w, "us", 1), handleOf(w, "eu", 1), handleOf(w, "ap", 1), handleOf(w, "eu", 2)
	lines := accountLine("ada") + claimLine(a, "ada") + claimLine(b, "ada") + claimLine(c, "ada")
	w.OK(t, "ap", "POST", atomicBatch, lines)
	again := w.Do(t, "us", "POST", atomicBatch, lines)
	if wantRefusal(t, again, 409, "taken", 2); again.Field("claimant") != "ada" {
		t.Errorf("a repeat gets %s", again.Body)
	}
	w.OK(t, "eu", "GET", "/profile/ada", "", "X-Min-Version-Vector", again.Field("version_vector"), "Prefer", "wait=30")

	wantRefusal(t, w.Do(t, "us", "POST", atomicBatch, accountLine("bob")+claimLine(d, "bob")+claimLine(c, "bob")), 409, "taken", 3)
	wantRefusal(t, w.Do(t, "us", "POST", atomicBatch, accountLine("bob")+claimLine(d, "bob")+goneLine), 412, "gone", 3)
	wantRefusal(t, w.Do(t, "us", "POST", atomicBatch, accountLine("bob")+claimLine(d, "bob")+claimLine(d, "bob")), 422, "impossible", 3)
	wantRefusal(t, w.Do(t, "us", "POST", atomicBatch, claimLine(strings.Repeat("\u0958", 50), "bob")), 400, "bad-key", 1)
	wantRefusal(t, w.Do(t, "us", "POST", atomicBatch, accountLine("bob")+releaseLine(a, "bob")), 409, "taken", 2)
	wantRefusal(t, w.Do(t, "us", "POST", atomicBatch, accountLine("bob")+releaseLine(d, "bob")), 404, "absent", 2)
	if w.WaitConverged(t); reservations(t, w, "eu") > 0 || w.Do(t, "us", "GET", "/profile/bob", "").Status != 404 {
		t.Error("a refused batch has left a reservation, or its account")
	}

	rename := releaseLine(a, "ada") + claimLine(d, "ada") + releaseLine(b, "ada") + claimLine(b, "bob")
	w.OK(t, "eu", "POST", atomicBatch, rename)
	wantRefusal(t, w.Do(t, "ap", "POST", atomicBatch, rename), 409, "taken", 2) // and not the release before it
	wantRefusal(t, w.Do(t, "ap", "POST", atomicBatch, releaseLine(b, "ada")+claimLine(b, "bob")+claimLine(d, "ada")), 409, "taken", 3)
	wantRefusal(t, w.Do(t, "ap", "POST", atomicBatch, releaseLine(b, "ada")+claimLine(b, "bob")), 409, "taken", 2)
	for name, claimant := range map[string]string{a: "", b: "bob", c: "ada", d: "ada"} {
		wantHolder(t, w, name, claimant)
	}
	w.OK(t, "us", "POST", atomicBatch, claimLine("Zoe\u0308", "zoe")+claimLine("\u212a\u200d", "kelvin"))
	wantHolder(t, w, "K", "kelvin")
	wantHolder(t, w, "Zo\u00eb", "zoe")
}

// crossBatches has each region claim the same three names at once. Each reserves its own first.
func crossBatches(t *testing.T, w *regiontest.World) {
	for round := 10; round < 15; round++ {
		var all sync.WaitGroup
		statuses := make([]int, len(w.RegionNames()))
		for i, at := range w.RegionNames() {
			lines := accountLine(fmt.Sprint("cross", round, at))
			for _, owner := range w.RegionNames() {
				lines += claimLine(handleOf(w, owner, round), at)
			}
			all.Go(func() { statuses[i] = w.Do(t, at, "POST", atomicBatch, lines, "Prefer", "wait=30").Status })
		}
		all.Wait()
		w.WaitConverged(t)
		accounts := w.QueryInt(t, "us", "select count(*) from profile where key like $1", fmt.Sprint("cross", round, "%"))
		holders := w.QueryInt(t, "us", "select count(distinct claimant) from handle where name like $1", fmt.Sprint("h", round, "-%"))
		if strings.Count(fmt.Sprint(statuses), "200") != 1 || accounts != 1 || holders != 1 {
			t.Errorf("responses %v, %d accounts, %d claimants: want one batch to win", statuses, accounts, holders)
		}
	}
}

func claimManyNames(t *testing.T, w *regiontest.World) {
	w.OK(t, "us", "POST", atomicBatch, numbered(region.MaxBatchWrites, `{"op":"handle.put","key":"many:%d","claimant":"many"}`), "Prefer", "wait=30")
	w.WaitConverged(t)
	if n := w.QueryInt(t, "ap", "select count(*) from handle where claimant = 'many'"); n != region.MaxBatchWrites {
		t.Errorf("%d names are given", n)
	}
}

func replayBatchWithNames(t *testing.T, w *regiontest.World) {
	name := handleOf(w, "eu", 3)
	lines := claimLine(name, "order") + `{"op":"counter.incr","key":"orders"}`
	w.OK(t, "us", "POST", atomicBatch, lines, "Idempotency-Key", "order")
	held := w.OK(t, "us", "POST", atomicBatch, lines, "Idempotency-Key", "order")
	w.OK(t, "us", "DELETE", "/handle/"+name+"?claimant=order", "")
	free := w.OK(t, "us", "POST", atomicBatch, lines, "Idempotency-Key", "order")
	if wantHolder(t, w, name, ""); !strings.Contains(held.Body, "replayed") || free.Body != held.Body || counter(t, w, "us", "orders") != 1 {
		t.Errorf("while the name is held: %s, and after: %s", held.Body, free.Body)
	}
}

// waitReserved waits until a claim is refused because of a batch of ap.
func waitReserved(t *testing.T, w *regiontest.World, name string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		a := w.Do(t, "us", "PUT", "/handle/"+name, `{"claimant":"bob"}`)
		if a.Status < 500 {
			t.Fatalf("%d %s", a.Status, a.Body)
		}
		if a.Field("type") != "/problems/reserved" || a.Field("region") != "ap" {
			return a.Body
		}
		return ""
	})
}

// leaveReserved reserves a handle of eu as a batch of ap does, which then never reports again.
func leaveReserved(t *testing.T, w *regiontest.World, n int) string {
	t.Helper()
	name := handleOf(w, "eu", n)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		a := w.Do(t, "eu", "POST", "/reserve", fmt.Sprintf(`{"for":"1@ap","names":[{"name":%q,"claimant":"ada"}]}`, name))
		if !strings.Contains(a.Body, `"outcome":"reserved"`) {
			return a.Body
		}
		return ""
	})
	return name
}

// ap commits a batch while it is cut off. Its name is nobody else's meanwhile (I15).
func TestReserved_UntilTheBatchsRegionIsBack(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	waitAgreed(t, w, w.Topology.Handles)
	name, release := handleOf(w, "eu", 1), w.BlockRowWrites(t, "ap", "profile", "new.key = 'ada'")
	var batch sync.WaitGroup
	batch.Go(func() {
		wantRefusal(t, w.Do(t, "ap", "POST", atomicBatch, claimLine(name, "ada")+accountLine("ada")), 504, "not-acknowledged", 0)
	})
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		return strings.Repeat("ap does not commit", 1-int(w.QueryInt(t, "ap", "select count(*) from pg_stat_activity where datname = current_database() and wait_event = 'advisory'")))
	})
	w.CutLink(t, "ap", "us", links.BothWays, links.Refuse)
	w.CutLink(t, "ap", "eu", links.BothWays, links.Refuse)
	release()
	batch.Wait()
	waitReserved(t, w, name)
	wantRefusal(t, w.Do(t, "eu", "GET", "/handle/"+name, ""), 503, "reserved", 0)
	wantRefusal(t, w.Do(t, "us", "POST", atomicBatch, accountLine("bob")+claimLine(name, "bob")), 503, "reserved", 2)
	wantRefusal(t, w.Do(t, "us", "POST", atomicBatch, releaseLine(handleOf(w, "us", 1), "ada")+claimLine(name, "ada")), 503, "reserved", 2) // it may be a repeat
	wantRefusal(t, w.Do(t, "eu", "GET", "/handle/"+name+"?consistency=eventual", ""), 404, "absent", 0)
	if list := w.OK(t, "eu", "GET", "/handle", "").Body; strings.Contains(list, name) {
		t.Errorf("a reserved name is listed: %s", list)
	}
	w.HealAll(t)
	w.WaitConverged(t)
	wantHolder(t, w, name, "ada")
	w.OK(t, "eu", "GET", "/profile/ada", "")
}

func TestReserved_IsGivenUpByTheBatchsRegion(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	waitAgreed(t, w, w.Topology.Handles)
	w.OK(t, "us", "PUT", "/handle/"+leaveReserved(t, w, 1), `{"claimant":"bob"}`) // when it is asked

	leaveReserved(t, w, 2) // and by itself
	regiontest.Eventually(t, regiontest.Timeout, func() string { return strings.Repeat("it is reserved", int(reservations(t, w, "eu"))) })

	w.Stop(t, "ap") // or by the owner, once that region has left the world
	name := leaveReserved(t, w, 3)
	leaveReserved(t, w, 4) // for which nobody asks
	waitReserved(t, w, name)
	for _, at := range []string{"us", "eu"} {
		w.ReloadTopology(t, at, regiontest.TopologyWithoutRegion(t, w.Topology, "ap", "eu"))
	}
	regiontest.Eventually(t, regiontest.Timeout, func() string { return claimed(t, w, "us", "/handle/"+name, "bob") })
	regiontest.Eventually(t, regiontest.Timeout, func() string { return strings.Repeat("it is reserved", int(reservations(t, w, "eu"))) })
}
