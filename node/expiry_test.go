package node_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// endIn is a time from now, as X-Expires has it.
func endIn(d time.Duration) string {
	return time.Now().Add(d).UTC().Truncate(time.Millisecond).Format(time.RFC3339Nano)
}

func sameEnd(got, want string) bool {
	a, err := time.Parse(time.RFC3339, got)
	b, _ := time.Parse(time.RFC3339, want)
	return got == want || err == nil && a.Equal(b) && a.Location() == time.UTC
}

// wantEnd checks the end that a read, a list and /read show; "" is none.
func (r record) wantEnd(end string) {
	r.t.Helper()
	read := r.w.OK(r.t, r.region, "GET", r.path(), "").Header.Get("X-Expires")
	listed, _ := r.listed()
	line := r.lines("/read", fmt.Sprintf(`{"class":%q,"key":%q}`, r.name, r.key))[0]
	if !sameEnd(read, end) || !sameEnd(listed.Expires, end) || !sameEnd(line.Expires, end) {
		r.t.Errorf("%s ends at %q, in a list at %q, in /read at %q; want %q", r, read, listed.Expires, line.Expires, end)
	}
}

func (r record) waitEnded() {
	r.t.Helper()
	regiontest.Eventually(r.t, regiontest.Timeout, r.content)
}

// The clock of ap is an hour ahead throughout.
func TestExpiry_OfEachClass(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{Pins: pinnedToEU(), AdjustConfig: func(c *node.Config) {
		if c.Region == "ap" {
			c.ClockSkew = time.Hour
		}
	}})
	t.Run("set, kept and taken back", func(t *testing.T) { setAndTakeBack(t, w) })
	t.Run("in a batch", func(t *testing.T) { expireInABatch(t, w) })
	t.Run("a wrong clock", func(t *testing.T) { outliveAWrongClock(t, w) })
	t.Run("ended and made anew", func(t *testing.T) { endAndMakeAnew(t, w) })
	t.Run("pinned", func(t *testing.T) { expirePinned(t, w) })
	t.Run("bad input", func(t *testing.T) { refuseBadConditions(t, w) })
	t.Run("restart", func(t *testing.T) { expireOverARestart(t, w) })
}

func setAndTakeBack(t *testing.T, w *regiontest.World) {
	const end = "2100-01-02T03:04:05.678Z"
	records := recordsOf(t, w, "us", "kept")
	for _, r := range records {
		set, kept := r.write(1, "X-Expires", "2100-01-02T05:04:05.678+02:00"), r.write(2, "Prefer", "return=minimal")
		if !sameEnd(set.Header.Get("X-Expires"), end) || !sameEnd(kept.Header.Get("X-Expires"), end) {
			t.Errorf("%s: writes return %v and %v", r, set.Header, kept.Header)
		}
	}
	w.WaitConverged(t)
	for _, r := range records {
		r = r.at("eu")
		r.wantEnd(end)
		r.write(3, "X-Expires", time.Date(2099, 1, 1, 0, 0, 0, 0, time.UTC).Format(http.TimeFormat))
		r.wantEnd("2099-01-01T00:00:00Z")
		r.write(4, "X-Expires", "never")
	}
	w.WaitConverged(t)
	for _, r := range records {
		r.wantEnd("")
	}
}

func expireInABatch(t *testing.T, w *regiontest.World) {
	all, own := endIn(24*time.Hour), endIn(48*time.Hour)
	a, b, c := recordsOf(t, w, "us", "default"), recordsOf(t, w, "us", "own"), recordsOf(t, w, "us", "never")
	for i := range a {
		w.OK(t, "us", "POST", "/batch", a[i].lineOf(1, "")+b[i].lineOf(1, `,"expires":"`+own+`"`)+c[i].lineOf(1, `,"expires":"never"`), "X-Expires", all)
		a[i].wantEnd(all)
		b[i].wantEnd(own)
		c[i].wantEnd("")
		a[i].delete()
		a[i].write(2)
		a[i].wantEnd("") // the end went with the record
	}
}

// outliveAWrongClock has ap set an end that has passed by its own clock.
func outliveAWrongClock(t *testing.T, w *regiontest.World) {
	records := recordsOf(t, w, "ap", "clock")
	for _, r := range records {
		r.write(1, "X-Expires", endIn(30*time.Minute))
	}
	w.WaitConverged(t)
	for _, r := range records {
		r.wantEverywhere(r.only(1))
	}
}

func endAndMakeAnew(t *testing.T, w *regiontest.World) {
	end, records := time.Now().Add(time.Second), recordsOf(t, w, "ap", "ends")
	for _, r := range records {
		r.write(1, "X-Expires", end.Format(time.RFC3339Nano))
	}
	w.WaitConverged(t)
	for _, r := range records {
		for _, name := range w.RegionNames() {
			r.at(name).waitEnded()
		}
		if early := time.Until(end); early > 100*time.Millisecond {
			t.Errorf("%s ended %v early", r, early)
		}
		r.wantEverywhere("")
		r.wantProblem(r.at("eu").try(2, "If-Match", "*"), 412, "gone")
		r.at("eu").write(2)
	}
	w.WaitConverged(t)
	for _, r := range records {
		r.wantEverywhere(r.only(2))
		r.wantEnd("")
	}
}

func expirePinned(t *testing.T, w *regiontest.World) {
	end := endIn(time.Hour)
	for _, r := range recordsOf(t, w, "eu", "gdpr:ada") {
		w.RetryBatch(t, "eu", r.lineOf(1, `,"expires":"`+end+`"`))
		r.wantEnd(end)
		r.write(2, "X-Expires", endIn(-time.Minute))
		r.want("")
		r.write(3)
		r.want(r.only(3))
	}
}

func refuseBadConditions(t *testing.T, w *regiontest.World) {
	for _, r := range recordsOf(t, w, "us", "bad") {
		r.write(1)
		for _, end := range []string{"soon", "3600", "2100-01-01", "2100-13-01T00:00:00Z", "2100-01-01T00:00:00"} {
			r.wantProblem(r.try(2, "X-Expires", end), 400, "malformed")
		}
		if a := r.try(2, "If-Match", `"us=1"`); r.path() == "/profile/bad" || r.path() == "/prefs/bad" {
			r.wantProblem(a, 412, "changed")
		} else {
			r.wantProblem(a, 400, "malformed")
		}
		r.wantProblem(w.Do(t, "us", "DELETE", r.path(), "", "X-Expires", "never"), 400, "malformed")
		bad := r.lineOf(2, `,"expires":"soon"`) + r.lineOf(2, `,"expires":1`) + r.lineOf(2, `,"if_match":true`) +
			r.deletionLine(`,"expires":"never"`) + r.deletionLine(`,"value":1`) + `{"op":"handle.delete","key":"bad"}`
		for n, line := range r.lines("/batch", bad) {
			if line.Status != 400 && line.Status != 422 {
				t.Errorf("%s: line %d got %+v", r, n, line)
			}
		}
		r.want(r.only(1))
		r.wantEnd("")
	}
	if a := w.Do(t, "us", "PUT", "/handle/bad", `{"claimant":"a"}`, "X-Expires", endIn(time.Hour)); a.Status != 400 {
		t.Errorf("a handle that ends: %d %s", a.Status, a.Body)
	}
}

// expireOverARestart also reads what outliveAWrongClock wrote: ap has ended other records since, and has started anew.
func expireOverARestart(t *testing.T, w *regiontest.World) {
	end, remains, ends := endIn(30*time.Minute), recordsOf(t, w, "us", "stays"), recordsOf(t, w, "us", "goes")
	for i := range remains {
		remains[i].write(1, "X-Expires", end)
		ends[i].write(1, "X-Expires", endIn(500*time.Millisecond))
	}
	w.Stop(t, "us")
	w.Stop(t, "ap")
	w.StartAll(t)
	w.WaitConverged(t)
	for i, clock := range recordsOf(t, w, "ap", "clock") {
		remains[i].wantEnd(end)
		ends[i].waitEnded()
		clock.wantEverywhere(clock.only(1))
	}
	w.WaitConverged(t)
	balanced(t, w, "us")
}

// us sets an end, and is cut off. eu extends it in time. us hides the record, and must not delete it.
func TestExpiry_AnExtensionAcrossACutIsNotLost(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{Regions: []string{"us", "eu"}})
	later := endIn(time.Hour)
	records := extendAcrossACut(t, w, time.Second, later)
	for _, r := range records {
		r.waitEnded()
	}
	regiontest.Consistently(t, 2*time.Second, records[0].content) // in which us looks for records to delete
	w.HealAll(t)
	w.WaitConverged(t)
	both := map[string]string{"profile": "2", "prefs": "map[1:true 2:true]", "text": "12", "counter": "3", "tags": "[1 2]"}
	for _, r := range records {
		r.wantEverywhere(both[r.name])
		r.wantEnd(later)
	}
}

// extendAcrossACut returns records that expire at us after ttl. If the machine is too slow to extend them by then, it gives others
// more time.
func extendAcrossACut(t *testing.T, w *regiontest.World, ttl time.Duration, later string) []record {
	end, records := time.Now().Add(ttl), recordsOf(t, w, "us", "for-"+ttl.String())
	for _, r := range records {
		r.write(1, "X-Expires", end.Format(time.RFC3339Nano))
	}
	w.WaitConverged(t)
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	for _, r := range records {
		r.at("eu").write(2, "X-Expires", later)
	}
	if time.Until(end) > 100*time.Millisecond {
		return records
	}
	w.HealAll(t)
	return extendAcrossACut(t, w, 2*ttl, later)
}
