package node_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// The link to the donor is cut while the donor's transaction is open, and records change meanwhile. The same snapshot
// continues, and the log supplies the changes.
func TestBootstrap_ResumesAfterACutLink(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	var lines strings.Builder
	for n := range 3000 {
		fmt.Fprintf(&lines, `{"op":"profile.put","key":"a%d","value":"%0500d"}`+"\n", n, 0)
	}
	w.RetryBatch(t, "us", lines.String())
	w.OK(t, "eu", "POST", "/counter/a/incr", "")
	w.WaitConverged(t)
	w.Destroy(t, "eu")

	release := w.BlockTable(t, "us", "counter")
	w.StartWithoutWaiting(t, "eu")
	awaitReason := func(want string) {
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if a, err := w.TryRequest(t, "eu", "GET", "/readyz", ""); !strings.Contains(a.Body, want) {
				return fmt.Sprintf("/readyz: got %s, %v, want %q", a.Body, err, want)
			}
			return ""
		})
	}
	awaitReason(" of about ")
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	awaitReason("interrupted and waiting for us")
	release()
	w.OK(t, "us", "POST", "/counter/a/incr", "")
	w.OK(t, "us", "PUT", "/profile/a0", "1")
	w.HealAll(t)
	w.WaitReady(t, "eu")
	w.WaitConverged(t)

	if last := w.Status(t, "eu").Bootstrap.LastResult; last.Resumptions != 1 {
		t.Errorf("got %+v, want one resumption", last)
	}
	if n := metric(t, w, "eu", `pangea_seed_joins_total{result="failed"}`); n != 0 {
		t.Errorf("%v attempts have failed, want none", n)
	}
	if got := counter(t, w, "eu", "a"); got != 2 {
		t.Errorf("the counter is %d, want 2", got)
	}
	if n := w.QueryInt(t, "eu", "select analyze_count from pg_stat_user_tables where relname = 'profile'"); n != 1 {
		t.Errorf("the installation has analyzed the profiles %d times, want once", n)
	}
	balanced(t, w, "eu")
}
