package console_test

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/dashboards/console"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// got returns the response of a route of the console, which must succeed.
func got[T any](t *testing.T, c http.Handler, method, path, body string) (response T) {
	t.Helper()
	w := ask(t, c, method, "http://localhost/console/"+path, body)
	if err := json.Unmarshal(w.Body.Bytes(), &response); err != nil || w.Code != http.StatusOK {
		t.Fatalf("%s %s: got %d %s, %v", method, path, w.Code, w.Body, err)
	}
	return response
}

func replied(t *testing.T, r console.RegionReply, status int, text string) {
	t.Helper()
	if r.Status != status || !strings.Contains(string(r.Body), text) {
		t.Errorf("%s has replied %d %s, want %d with %s", r.Region, r.Status, r.Body, status, text)
	}
}

func TestRecords_AreShownAsEachRegionHasThem(t *testing.T) {
	tier.WithoutRaceDetector(t)
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, Pins: region.Pins{"eu/": "eu", "us/": "us"}})
	c, err := console.New(console.Config{Region: "us", ListenAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}}, w.Topology)
	if err != nil {
		t.Fatal(err)
	}
	write := func(in, line string) console.RegionReply {
		return got[console.RegionReply](t, c, "POST", "record/"+in, line)
	}
	read := func(query string) []console.RegionReply {
		return got[[]console.RegionReply](t, c, "GET", "record?"+query, "")
	}

	replied(t, write("us", `{"op":"handle.put","key":"ada","claimant":"a"}`), 201, `"owner"`)
	replied(t, write("eu", `{"op":"handle.put","key":"ada","claimant":"b"}`), 409, "taken")
	replied(t, write("us", `{"op":"stock.take","key":"lamp"}`), 409, "sold-out")
	replied(t, got[[]console.RegionReply](t, c, "GET", "owners", "")[1], 200, `"homes"`)
	replied(t, got[[]console.RegionReply](t, c, "GET", "erasures", "")[1], 200, `"erasures":[]`)

	var fans strings.Builder
	for i := range 150 {
		fmt.Fprintf(&fans, `{"op":"tags.add","key":"fans","tag":"%03d"}`+"\n", i)
	}
	w.RetryBatch(t, "us", fans.String())
	replied(t, read("class=tags&key=fans")[0], 200, `"099"]`)
	replied(t, got[console.RegionReply](t, c, "GET", "records?class=tags", ""), 200, `"009"]`)
	replied(t, write("us", `{"op":"prefs.patch","key":"tab","value":{"n":1}}`), 200, "")
	edit := `{"op":"prefs.patch","key":"tab","value":{"n":2},"if_match":"` + read("class=prefs&key=tab")[0].ETag + `"}`
	replied(t, write("us", edit), 200, `"etag"`)
	replied(t, write("us", edit), 412, "changed")

	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	replied(t, write("us", "{\"op\":\"profile.put\",\n\"key\":\"a/b\",\"value\":{\"name\":\"Ada\",\"city\":\"<Boston>\"}}"), 200, "")
	replied(t, write("eu", `{"op":"profile.put","key":"a/b","value":{"name":"Ada","zip":10115}}`), 200, "")
	both := read("class=profile&key=a%2Fb")
	replied(t, both[0], 200, "Boston")
	replied(t, both[1], 200, "10115")
	w.Heal(t, "us", "eu")
	w.WaitConverged(t)

	lost := got[[]console.Conflict](t, c, "GET", "lost?class=profile&key=a%2Fb", "")
	if want := []console.FieldDiff{{Name: "city", LosingValue: `"<Boston>"`}, {Name: "zip", WinningValue: "10115"}}; len(lost) != 1 || !slices.Equal(lost[0].Fields, want) {
		t.Fatalf("lost writes: %+v, want one with the fields %+v", lost, want)
	}
	replied(t, got[console.RegionReply](t, c, "POST", "restore/"+lost[0].ID, ""), 200, "Boston")

	w.OK(t, "eu", "PUT", "/profile/eu%2F1", `"secret"`)
	replied(t, write("us", `{"op":"profile.put","key":"us/1","value":1}`), 200, "")
	replied(t, write("eu", `{"op":"profile.put","key":"eu/1","KEY":"other","value":1}`), 421, "is pinned to eu")
	replied(t, read("class=profile&key=eu%2F1")[1], 421, "is pinned to eu")
	replied(t, got[console.RegionReply](t, c, "GET", "records?class=profile", ""), 200, `"us/1"`)
	w.Stop(t, "us")
	replied(t, got[console.RegionReply](t, c, "GET", "records?class=profile", ""), 504, "us does not respond") // eu would list its own
	replied(t, got[console.RegionReply](t, c, "GET", "records?class=profile&prefix=u&after=us%2F1", ""), 504, "us does not respond")
	replied(t, got[console.RegionReply](t, c, "GET", "records?class=profile&prefix=a", ""), 200, `"a/b"`)
}

func TestRecords_AreRefused(t *testing.T) {
	c, asked := noted(t, "127.0.0.1")
	const incr = `{"op":"counter.incr","key":"a"}`
	foreign := []string{"Origin", "https://evil.example", "Sec-Fetch-Site", "cross-site"}
	for _, tc := range []struct {
		request, body string
		header        []string
		problem       string
	}{
		{"POST localhost/console/record/us", incr, foreign, "cross-origin"},
		{"POST localhost/console/restore/us-1", "", foreign, "cross-origin"},
		{"POST evil.example/console/record/us", incr, nil, "foreign-host"},
		{"GET evil.example/console/records?class=profile", "", nil, "foreign-host"},
		{"POST localhost/console/record/mars", incr, nil, "no-region"},
		{"POST localhost/console/restore/mars-1", "", nil, "no-region"},
		{"POST localhost/console/restore/17", "", nil, "malformed"},
		{"POST localhost/console/record/us", `{"op":"counter.incr"}`, nil, "malformed"},
		{"GET localhost/console/record?class=snapshot&key=a", "", nil, "malformed"},
		{"GET localhost/console/records?class=erasure", "", nil, "malformed"},
		{"POST localhost/console/load", "", nil, "no-route"},
	} {
		method, url, _ := strings.Cut(tc.request, " ")
		if w := ask(t, c, method, "http://"+url, tc.body, tc.header...); !strings.Contains(w.Body.String(), "/problems/"+tc.problem) {
			t.Errorf("%s: got %d %s, want %s", tc.request, w.Code, w.Body, tc.problem)
		}
	}
	if len(*asked) > 0 {
		t.Errorf("the region was asked %q, want nothing", *asked)
	}
}
