package node_test

import (
	"encoding/json"
	"testing"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func pinnedToEU() region.Pins { return region.Pins{"gdpr:": "eu"} }

func TestDeletion_OfEachClass(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{Pins: pinnedToEU()})
	t.Run("deleted and made anew", func(t *testing.T) { deleteAndMakeAnew(t, w) })
	t.Run("in a batch", func(t *testing.T) { deleteInABatch(t, w) })
	t.Run("once", func(t *testing.T) { deleteOnce(t, w) })
	t.Run("If-Match", func(t *testing.T) { writeIfItExists(t, w) })
	t.Run("pinned", func(t *testing.T) { deletePinned(t, w) })
	t.Run("restart", func(t *testing.T) { deleteAndRestart(t, w) })
}

func deleteAndMakeAnew(t *testing.T, w *regiontest.World) {
	records := recordsOf(t, w, "us", "anew")
	for _, r := range records {
		seen := r.write(1).Field("version_vector")
		a := r.at("eu").delete("X-Min-Version-Vector", seen, "Prefer", "wait=30", "X-Ack", "all")
		if a.Status != 200 || a.Field("key") != r.key || a.Field("version_vector") == seen {
			t.Errorf("%s: %d %s", r, a.Status, a.Body)
		}
	}
	w.WaitConverged(t)
	for _, r := range records {
		r.wantEverywhere("")
		r.write(2)
	}
	w.WaitConverged(t)
	for _, r := range records {
		r.wantEverywhere(r.only(2))
	}
}

func deleteInABatch(t *testing.T, w *regiontest.World) {
	records := recordsOf(t, w, "us", "batch")
	for _, r := range records {
		w.OK(t, "us", "POST", "/batch", r.deletionLine("")+r.lineOf(1, "")+r.deletionLine("")+r.lineOf(2, ""))
	}
	w.WaitConverged(t)
	for _, r := range records {
		r.wantEverywhere(r.only(2))
	}
}

// deleteOnce repeats a deletion after the record was made anew.
func deleteOnce(t *testing.T, w *regiontest.World) {
	for _, r := range recordsOf(t, w, "us", "once") {
		r.write(1)
		header := []string{"Idempotency-Key", r.name, "Prefer", "return=minimal"}
		first := r.delete(header...)
		r.write(2)
		if again := r.delete(header...); first.Status != 204 || again.Status != 204 || again.Header.Get("Idempotency-Replayed") != "true" {
			t.Errorf("%s: %d, and then %d %v", r, first.Status, again.Status, again.Header)
		}
		r.wantProblem(w.Do(t, "us", "DELETE", r.path(), "", "X-Only-Region", "eu"), 412, "other-region")
		r.want(r.only(2))
	}
}

func writeIfItExists(t *testing.T, w *regiontest.World) {
	for _, r := range recordsOf(t, w, "us", "match") {
		r.wantProblem(r.try(1, "If-Match", "*"), 412, "gone")
		r.write(1)
		named := []string{"If-Match", "*", "Idempotency-Key", "match-" + r.name}
		r.write(2, named...)
		r.delete("If-Match", "*")
		r.write(2, named...) // a repeat gets the first response
		r.wantProblem(r.try(3, "If-Match", "*"), 412, "gone")
		r.wantProblem(w.Do(t, "us", "DELETE", r.path(), "", "If-Match", "*"), 412, "gone")
		byLine := r.lines("/batch", r.lineOf(3, `,"if_match":"*"`))
		byDefault := r.lines("/batch", r.lineOf(3, ""), "If-Match", "*")
		if byLine[0].Type != "/problems/gone" || byDefault[0].Type != "/problems/gone" {
			t.Errorf("%s: lines got %+v and %+v", r, byLine, byDefault)
		}
		r.want("")
	}
}

func deletePinned(t *testing.T, w *regiontest.World) {
	for _, r := range recordsOf(t, w, "eu", "gdpr:ada") {
		w.RetryBatch(t, "eu", r.lineOf(1, ""))
		r.wantProblem(w.Do(t, "us", "DELETE", r.path(), ""), 421, "pinned")
		r.want(r.only(1))
		r.delete()
		r.want("")
		r.write(2)
		r.want(r.only(2))
	}
}

// deleteAndRestart has ap miss a deletion, which us must remember over its own restart.
func deleteAndRestart(t *testing.T, w *regiontest.World) {
	records := recordsOf(t, w, "us", "restart")
	for _, r := range records {
		r.write(1)
	}
	w.WaitConverged(t)
	w.Stop(t, "ap")
	for _, r := range records {
		r.delete()
	}
	w.Stop(t, "us")
	w.StartAll(t)
	w.WaitConverged(t)
	for _, r := range records {
		r.wantEverywhere("")
	}
	for _, name := range w.RegionNames() {
		balanced(t, w, name)
	}
}

// While us and eu are cut off from each other, us deletes three records of each class. eu, later, changes "raced", deletes and
// fills "cart" as us has, and writes "login", of which us has never learned.
func TestDeletion_AgainstWritesAcrossACut(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{Regions: []string{"us", "eu"}})
	raced, carts, logins := recordsOf(t, w, "us", "raced"), recordsOf(t, w, "us", "cart"), recordsOf(t, w, "us", "login")
	for i := range raced {
		raced[i].write(1)
		carts[i].write(1)
	}
	w.WaitConverged(t)
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	for i := range raced {
		raced[i].delete()
		logins[i].delete()
		carts[i].delete()
		carts[i].write(2)
		raced[i].at("eu").write(2, "If-Match", "*")
		logins[i].at("eu").write(2)
		carts[i].at("eu").delete()
		carts[i].at("eu").write(3)
	}
	w.HealAll(t)
	w.WaitConverged(t)
	for i := range raced {
		checkRace(raced[i], logins[i], carts[i])
	}
	restoreRaced(t, w)
	balanced(t, w, "us")
	balanced(t, w, "eu")
}

func checkRace(raced, login, cart record) {
	raced.t.Helper()
	left, filled := "", cart.only(3) // one cart is left: that of the later deletion
	if raced.merges() {
		left, filled = raced.only(2), map[string]string{"counter": "5", "tags": "[2 3]"}[cart.name]
	}
	raced.wantEverywhere(left)
	login.wantEverywhere(left)
	cart.wantEverywhere(filled)
}

// restoreRaced finds what eu wrote to "raced" among its conflicts, and restores it.
func restoreRaced(t *testing.T, w *regiontest.World) {
	lost := map[string]string{"profile": `2`, "prefs": `{"2":true}`, "text": `"12"`}
	var page struct{ Conflicts []region.Conflict }
	if err := json.Unmarshal([]byte(w.OK(t, "eu", "GET", "/conflicts", "").Body), &page); err != nil {
		t.Fatal(err)
	}
	for _, c := range page.Conflicts {
		if c.Key != "raced" {
			continue
		}
		if string(c.Loser.Value) != lost[c.Class] || string(c.Winner.Value) != "null" || c.Field != "" {
			t.Errorf("%s: field %q lost %s to %s, want %s to null", c.Class, c.Field, c.Loser.Value, c.Winner.Value, lost[c.Class])
		}
		delete(lost, c.Class)
		w.OK(t, "eu", "POST", "/conflicts/"+c.ID.String()+"/restore", "")
	}
	if len(lost) > 0 {
		t.Errorf("eu has no conflicts for %v", lost)
	}
	w.WaitConverged(t)
	for _, r := range recordsOf(t, w, "us", "raced") {
		if r.name == "text" {
			r.wantEverywhere("12")
		} else {
			r.wantEverywhere(r.only(2))
		}
	}
}
