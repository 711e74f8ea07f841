package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// watcher is one connection to a feed.
type watcher struct {
	*testing.T
	*http.Response
	next func() (request.Event, error, bool)
	id   string // the last one
}

func watch(t *testing.T, url string, header ...string) *watcher {
	t.Helper()
	return visitor{header: header}.watch(t, url)
}

func (v visitor) watch(t *testing.T, url string) *watcher {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), regiontest.Timeout)
	req, _ := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	for i := 0; i < len(v.header); i += 2 {
		req.Header.Set(v.header[i], v.header[i+1])
	}
	via := &http.Transport{TLSClientConfig: v.tls}
	resp, err := via.RoundTrip(req)
	for ; err == nil && resp.StatusCode == http.StatusServiceUnavailable; resp, err = via.RoundTrip(req) { // on a busy machine
		resp.Body.Close()
		time.Sleep(100 * time.Millisecond)
	}
	if err != nil || resp.StatusCode != http.StatusOK {
		t.Fatalf("GET %s: %v, %v", url, resp, err)
	}
	next, stop := iter.Pull2(request.Events(resp.Body))
	t.Cleanup(func() { stop(); cancel(); resp.Body.Close() })
	return &watcher{T: t, Response: resp, next: next}
}

// change returns the next event that is no heartbeat: "start", "class key", or "end".
func (w *watcher) change() string {
	w.Helper()
	for {
		e, err, _ := w.next()
		if err != nil && w.Request.Context().Err() != nil {
			w.Fatalf("%s has sent nothing after %s", w.Request.URL, w.id)
		} else if err != nil {
			return "end"
		}
		var c struct{ Class, Key string }
		if w.id = e.ID; json.Unmarshal([]byte(e.Data), &c) == nil {
			return e.Name + strings.TrimSpace(c.Class+" "+c.Key)
		}
	}
}

func (w *watcher) want(changes ...string) *watcher {
	w.Helper()
	for _, want := range changes {
		if got := w.change(); got != want {
			w.Fatalf("%s has sent %q at %s, want %q", w.Request.URL, got, w.id, want)
		}
	}
	return w
}

// until skips the changes before one.
func (w *watcher) until(want string) {
	w.Helper()
	for got := w.change(); got != want; got = w.change() {
		if got == "end" {
			w.Fatalf("%s has ended before %q", w.Request.URL, want)
		}
	}
}

// A watcher is notified of every change, in whichever region it resumes (I19).
func TestFeed_ReportsEveryChange(t *testing.T) {
	t.Parallel()
	w := deletingWorld(t, regiontest.Options{RelayAfter: 500 * time.Millisecond, Pins: pinnedToEU(), AdjustConfig: func(c *node.Config) {
		c.FeedHeartbeatInterval = 200 * time.Millisecond
	}})
	router := route(t, w.Topology)
	t.Run("each class", func(t *testing.T) { reportsEachClass(t, w) })
	t.Run("deletions", func(t *testing.T) { reportsDeletions(t, w) })
	t.Run("pinned", func(t *testing.T) { reportsPinned(t, w, router) })
	t.Run("bad requests", func(t *testing.T) { refuseBadWatches(t, w) })
	t.Run("relayed", func(t *testing.T) { reportsRelayed(t, w) })
	t.Run("by a router", func(t *testing.T) { followTheRouter(t, w, router) })
	t.Run("after a snapshot", func(t *testing.T) { resumeAfterASnapshot(t, w) })
	t.Run("after a loss", func(t *testing.T) { resumeAfterALoss(t, w) })
	t.Run("new pins", func(t *testing.T) { endWithNewPins(t, w) })
}

func endWithNewPins(t *testing.T, w *regiontest.World) {
	live, pinned := watch(t, w.URL("us", "/changes?prefix=cart:")).want("start"), *w.Topology
	pinned.Pins = region.Pins{"gdpr:": "eu", "cart:de/": "eu"}
	w.ReloadTopology(t, "us", &pinned)
	live.want("end")
}

// resumeAfterALoss has a watcher see a write that is then lost with its region.
func resumeAfterALoss(t *testing.T, w *regiontest.World) {
	w.WaitConverged(t)
	live := watch(t, w.URL("ap", "/changes?prefix=lost")).want("start")
	w.CutLink(t, "ap", "us", links.BothWays, links.Refuse)
	w.CutLink(t, "ap", "eu", links.BothWays, links.Refuse)
	w.OK(t, "ap", "PUT", "/profile/lost", "1")
	seen := live.want("profile lost").id
	w.Destroy(t, "ap")
	moved := watch(t, w.URL("us", "/changes?prefix=lost&after="+seen))
	w.HealAll(t)
	w.Start(t, "ap")
	moved.want("start")
}

// reportsEachClass reads each record as soon as it is reported, and allows no wait.
func reportsEachClass(t *testing.T, w *regiontest.World) {
	live := watch(t, w.URL("us", "/changes?prefix=own:&prefix=each:")).want("start")
	begun := live.id
	var reported []string
	for _, write := range [][4]string{
		{"PUT", "profile", "", `"x"`},
		{"POST", "counter", "/incr", `{"by":7}`},
		{"POST", "tags", "/add", `{"tag":"x"}`},
		{"PATCH", "prefs", "", `{"x":1}`},
		{"POST", "text", "/splice", `{"insert":"x"}`},
		{"POST", "stock", "/add", `{"by":1}`},
		{"PUT", "handle", "", `{"claimant":"x"}`},
	} {
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if a := w.Do(t, "eu", write[0], "/"+write[1]+"/each:1"+write[2], write[3]); a.Status/100 != 2 {
				return a.Body
			}
			return ""
		})
		live.until(write[1] + " each:1")
		reported = append(reported, write[1]+" each:1")
		list := w.OK(t, "us", "GET", "/"+write[1]+"?prefix=each:", "", "X-Min-Version-Vector", live.id, "Prefer", "wait=0")
		if !strings.Contains(list.Body, `"each:1"`) {
			t.Errorf("%s was reported at %s, and us lists %s", write[1], live.id, list.Body)
		}
	}
	again := watch(t, w.URL("ap", "/changes?prefix=each:&after=us=999999"), "Last-Event-ID", begun)
	for missing := reported; len(missing) > 0; {
		got := again.change()
		if missing = slices.DeleteFunc(missing, func(c string) bool { return c == got }); got == "start" || got == "end" {
			t.Fatalf("ap has sent %s before %v", got, missing)
		}
	}
}

func reportsDeletions(t *testing.T, w *regiontest.World) {
	live := watch(t, w.URL("eu", "/changes?prefix=doomed")).want("start")
	gone := func(key string) {
		t.Helper()
		live.want("profile "+key, "profile "+key)
		if a := w.Do(t, "eu", "GET", "/profile/"+url.PathEscape(key), "", "X-Min-Version-Vector", live.id); a.Status != http.StatusNotFound {
			t.Errorf("%s was reported twice, and is %d %s", key, a.Status, a.Body)
		}
	}
	w.OK(t, "us", "PUT", "/profile/doomed:deleted", "1")
	w.OK(t, "us", "DELETE", "/profile/doomed:deleted", "")
	gone("doomed:deleted")
	w.OK(t, "us", "PUT", "/profile/doomed:ended", "1", "X-Expires", time.Now().Format(time.RFC3339)) // long after it, each region may delete the record
	gone("doomed:ended")
	w.OK(t, "us", "PUT", "/profile/doomed%2Ferased", "1")
	erase(t, w, "us", `{"prefixes":["doomed/"]}`)
	gone("doomed/erased")
}

func reportsPinned(t *testing.T, w *regiontest.World, router string) {
	home, away := watch(t, w.URL("eu", "/changes?prefix=g")).want("start"), watch(t, router+"/changes?prefix=g")
	if e, _, _ := away.next(); !strings.Contains(e.Data, `"pinned":{"gdpr:":"eu"}`) || away.Header.Get("X-Pinned-To") != "eu" {
		t.Errorf("us begins with %+v and %v", e, away.Header)
	}
	w.RetryBatch(t, "eu", `{"op":"profile.put","key":"gdpr:1","value":1}`)
	w.OK(t, "eu", "PUT", "/profile/global", "1")
	home.want("profile gdpr:1", "profile global")
	away.want("profile global")
}

func refuseBadWatches(t *testing.T, w *regiontest.World) {
	for _, query := range []string{
		"after=us", "after=us=1&after=us=2", "prefixes=a", "prefix=%00", "prefix=%zz", "prefix=" + strings.Repeat("a", 257), strings.Repeat("prefix=a&", 101),
	} {
		if a := w.Do(t, "us", "GET", "/changes?"+query, ""); a.Status != http.StatusBadRequest {
			t.Errorf("%.40s: got %d %s", query, a.Status, a.Body)
		}
	}
	w.OK(t, "us", "HEAD", "/changes", "")
}

func reportsRelayed(t *testing.T, w *regiontest.World) {
	live := watch(t, w.URL("ap", "/changes?prefix=relayed")).want("start")
	w.CutLink(t, "us", "ap", links.BothWays, links.Refuse)
	defer w.HealAll(t)
	w.OK(t, "us", "POST", "/counter/relayed/incr", "")
	live.want("counter relayed")
}

// followTheRouter keeps one connection while its region stops and comes back. A feed with pinned keys remains in us.
func followTheRouter(t *testing.T, w *regiontest.World, router string) {
	live := watch(t, router+"/changes?prefix=routed").want("start")
	pinned, direct := watch(t, router+"/changes?prefix=gdpr:1").want("start"), watch(t, w.URL("us", "/changes?prefix=none")).want("start")
	w.Stop(t, "us")
	direct.want("end")
	pinned.want("end")
	for i := range 3 {
		w.OK(t, "eu", "POST", fmt.Sprintf("/counter/routed%d/incr", i), "")
	}
	live.until("counter routed0")
	live.until("counter routed1")
	live.until("counter routed2")
	w.Start(t, "us")
	regiontest.Eventually(t, regiontest.Timeout, func() string { return metricIs(t, w, "us", "pangea_feed_watchers", 1) })
	w.OK(t, "us", "POST", "/counter/routed3/incr", "")
	live.until("counter routed3")
}

// resumeAfterASnapshot asks a region that has the records, and not the logs.
func resumeAfterASnapshot(t *testing.T, w *regiontest.World) {
	before := watch(t, w.URL("ap", "/changes?prefix=joined")).want("start").id
	w.Destroy(t, "ap")
	w.OK(t, "us", "POST", "/counter/joined1/incr", "", "X-Ack", "peer", "Prefer", "wait=30")
	w.WaitConverged(t)
	w.Start(t, "ap")
	if a := w.Do(t, "ap", "GET", "/changes?prefix=joined&after="+before, ""); a.Status != http.StatusGone || a.Field("type") != "/problems/trimmed" {
		t.Fatalf("got %d %s, want 410", a.Status, a.Body)
	}
	watch(t, w.URL("eu", "/changes?prefix=joined&after="+before)).want("counter joined1")
	listed := w.OK(t, "ap", "GET", "/counter?prefix=joined", "").Field("version_vector")
	w.OK(t, "ap", "POST", "/counter/joined2/incr", "")
	watch(t, w.URL("ap", "/changes?prefix=joined&after="+listed)).want("counter joined2")
}
