package node_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/tests/kit/logtest"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// A second world comes to the NATS cluster of one that writes all the time. Under the same names it
// leaves everything there alone, and its regions say what to set; with a name of its own it works too.
// The first goes on as if it were alone, over a restart of its region too.
func TestCluster_TwoWorldsDoNotTouchEachOther(t *testing.T) {
	t.Parallel()
	first := newClusterWorld(t)
	first.waitSeen(t)
	journals := map[string]*logtest.Log{"us": {}, "eu": {}, "ap": {}}
	second := regiontest.New(t, regiontest.Options{NATSClusterRegion: "us", ShareNATSWith: first.w, ManualStart: true, AdjustConfig: func(c *node.Config) {
		c.Logger = slog.New(slog.NewTextHandler(journals[c.Region], nil))
	}})
	second.StartAll(t) // Its us never accepts claims.
	for name, journal := range journals {
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if len(journal.LinesWith("level=ERROR", "set nats.world")) != 1 {
				return name + " does not say what to set:\n" + journal.String()
			}
			return ""
		})
	}
	second.WaitReady(t, "us")
	second.OK(t, "us", "PUT", "/profile/second", "1")
	first.stop()
	first.w.Stop(t, "us")
	<-time.After(3 * time.Second) // as a restart may take
	first.w.Start(t, "us")
	first.rebuilt = 0 // the new process counts from there
	first.resume()
	first.check(t)
	for _, name := range second.RegionNames() {
		if v := second.Status(t, name).Vector; strings.Count(v, "=") != 1 {
			t.Errorf("%s of the second world has applied %s", name, v)
		}
	}

	named := regiontest.New(t, regiontest.Options{NATSClusterRegion: "us", ShareNATSWith: first.w, NATSWorldName: "staging"})
	named.OK(t, "us", "PUT", "/profile/named", "1", "X-Ack", "all", "Prefer", "wait=30")
	named.WaitConverged(t)
	first.check(t)
	for _, key := range []string{"second", "named"} {
		if a := first.w.Do(t, "eu", "GET", "/profile/"+key, ""); a.Status != 404 {
			t.Errorf("the first world has %s", fmt.Sprint(a))
		}
	}
}
