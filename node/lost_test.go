package node_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// eu has seen what ap wrote, and us has not, when eu writes. Then eu and ap lose all they
// had: what the entry of eu depends on is lost for good. us does not wait for it for ever, and
// neither does eu with its handles.
func TestLost_NobodyWaitsForWhatIsLostForGood(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	w.OK(t, "ap", "POST", "/counter/a/incr", "")
	w.WaitConverged(t)
	w.CutLink(t, "us", "ap", links.BothWays, links.Refuse)
	w.OK(t, "ap", "POST", "/tags/t/add", `{"tag":"x"}`)
	regiontest.Eventually(t, regiontest.Timeout, func() string { return shows(t, w, "eu", "/tags/t", "tags", "[x]") })
	w.OK(t, "eu", "POST", "/tags/t/remove", `{"tag":"x"}`)
	w.OK(t, "eu", "POST", "/counter/b/incr", "", "X-Ack", "all", "Prefer", "wait=10")
	w.Stop(t, "ap")
	w.Destroy(t, "eu")
	w.LoseDatabase(t, "ap")
	w.RemoveStream(t, "ap")
	w.HealAll(t)
	if got := counter(t, w, "us", "b"); got != 0 {
		t.Errorf("us shows what depends on what it has not seen: %d", got)
	}
	w.Start(t, "eu")
	w.Start(t, "ap")
	for _, name := range w.RegionNames() {
		regiontest.Eventually(t, regiontest.Timeout, func() string { return shows(t, w, name, "/counter/b", "value", "1") })
	}
	w.WaitConverged(t)
	waitLeads(t, w, "eu")
}

// eu has seen the first entry of us, and ap has not, when eu writes. Then us and eu lose all
// they had. Nobody stores anything of the log of us, but ap has what depends on it: us must not
// give that name to another entry, which ap would take for the one that it waits for.
func TestLost_TheNameOfALogOfWhichNobodyStoresAnything(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	w.CutLink(t, "us", "ap", links.BothWays, links.Refuse)
	w.OK(t, "us", "POST", "/counter/a/incr", "")
	regiontest.Eventually(t, regiontest.Timeout, func() string { return shows(t, w, "eu", "/counter/a", "value", "1") })
	w.OK(t, "eu", "POST", "/counter/b/incr", "", "X-Ack", "all", "Prefer", "wait=10")
	w.Stop(t, "us")
	w.Destroy(t, "eu")
	w.LoseDatabase(t, "us")
	w.RemoveStream(t, "us")
	w.HealAll(t)
	if got := counter(t, w, "ap", "b"); got != 0 {
		t.Errorf("ap shows what depends on what it has not seen: %d", got)
	}
	w.Start(t, "us")
	w.Start(t, "eu")
	w.OK(t, "us", "POST", "/counter/c/incr", "")
	for _, name := range w.RegionNames() {
		regiontest.Eventually(t, regiontest.Timeout, func() string { return shows(t, w, name, "/counter/b", "value", "1") })
	}
	w.WaitConverged(t)
	if own := w.Status(t, "us").Epoch; own == 1 {
		t.Error("us goes on under the name that entries of others rest on")
	}
}

// The first entry of us is lost for good, and eu has edited a text after it had seen that. A region that comes back empty gets
// the text nevertheless, and a client that has seen what is lost is asked to read again.
func TestLost_TextsGoOnWithoutWhatIsLost(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	w.CutLink(t, "us", "ap", links.BothWays, links.Refuse)
	lost := w.OK(t, "us", "POST", "/text/a/splice", splice("lost")).Field("version_vector")
	regiontest.Eventually(t, regiontest.Timeout, func() string { return shows(t, w, "eu", "/text/a", "text", "lost") })
	w.OK(t, "eu", "POST", "/text/b/splice", splice("kept"), "X-Ack", "all", "Prefer", "wait=10")
	w.Stop(t, "us")
	w.Destroy(t, "eu")
	w.LoseDatabase(t, "us")
	w.RemoveStream(t, "us")
	w.HealAll(t)
	w.Start(t, "us")
	w.Start(t, "eu")
	for _, name := range w.RegionNames() {
		regiontest.Eventually(t, regiontest.Timeout, func() string { return shows(t, w, name, "/text/b", "text", "kept") })
	}
	w.WaitConverged(t)
	edit := fmt.Sprintf(`{"at":0,"seen":%q,"insert":"x"}`, lost)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if a := w.Do(t, "ap", "POST", "/text/a/splice", edit); a.Status != http.StatusConflict {
			return fmt.Sprintf("an edit of what is lost gets %d: %s", a.Status, a.Body)
		}
		return ""
	})
}
