package node_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func splice(insert string) string { return fmt.Sprintf(`{"insert":%q}`, insert) }

// Two regions that are cut off from each other edit one text. All of both is there afterwards, each contiguous, and an edit
// is for the version that its client has seen.
func TestText_TwoRegionsEditAtOnce(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	var read regiontest.Response
	regiontest.Eventually(t, regiontest.Timeout, func() string { // us makes no edit before it has synced with eu
		if read = w.Do(t, "us", "POST", "/text/note/splice", splice("Dear all, bye"), "X-Ack", "all"); read.Status == 503 {
			return read.Body
		}
		return ""
	})
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	at := fmt.Sprintf(`{"at":10,"seen":%q,"insert":`, read.Field("version_vector"))
	for _, char := range "tahw" { // each before the last one
		w.OK(t, "us", "POST", "/text/note/splice", at+`"`+string(char)+`"}`)
	}
	w.OK(t, "eu", "POST", "/text/note/splice", `{"at":0,"delete":10}`)
	w.OK(t, "eu", "POST", "/text/note/splice", splice(" for now"))
	w.HealAll(t)
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		text := w.OK(t, name, "GET", "/text/note", "").Field("text")
		if text != "whatbye for now" {
			t.Errorf("%s has %q", name, text)
		}
		balanced(t, w, name)
	}
}

// A text is rebuilt from its rows after a restart, and by a region that has lost its disks from a snapshot.
func TestText_SurvivesRestartsAndJoins(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	for i := range 50 {
		w.OK(t, w.RegionNames()[i%3], "POST", "/text/note/splice", fmt.Sprintf(`{"at":0,"insert":"<%d>"}`, i))
	}
	w.WaitConverged(t)
	before := w.OK(t, "eu", "GET", "/text/note", "").Field("text")
	w.OK(t, "eu", "POST", "/text/note/splice", fmt.Sprintf(`{"at":0,"delete":%d}`, strings.Index(before, ">")+1), "X-Ack", "all")
	want := w.OK(t, "eu", "GET", "/text/note", "").Field("text")
	if n := strings.Count(want, ">"); n != 49 {
		t.Errorf("%d of 49 insertions are there: %s", n, want)
	}
	w.Stop(t, "us")
	w.Destroy(t, "ap")
	w.Start(t, "us")
	w.Start(t, "ap")
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		if got := w.OK(t, name, "GET", "/text/note", "").Field("text"); got != want {
			t.Errorf("%s has %q, want %q", name, got, want)
		}
	}
	for _, name := range w.RegionNames() {
		w.OK(t, name, "POST", "/text/note/splice", `{"at":0,"delete":4}`)
	}
	w.WaitConverged(t)
}
