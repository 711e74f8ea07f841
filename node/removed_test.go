package node_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// files is a world in which some regions have another topology.yaml than the others.
type files map[string]*topology.Topology

func (f files) change(c *node.Config) {
	if topo := f[c.Region]; topo != nil {
		c.Topology = topo
	}
}

// ap is taken out of topology.yaml. Its name remains in the vectors that regions respond with, and
// that clients send along.
func TestRemoved_AVectorMayStillNameTheRegion(t *testing.T) {
	t.Parallel()
	own := files{}
	w := regiontest.New(t, regiontest.Options{AdjustConfig: own.change})
	w.OK(t, "ap", "POST", "/counter/a/incr", "")
	w.WaitConverged(t)
	remove(t, w, own, "ap")
	seen := w.OK(t, "us", "GET", "/counter/a", "").Header.Get("X-Version-Vector")
	for _, name := range []string{"us", "eu"} {
		w.OK(t, name, "GET", "/counter/a", "", "X-Min-Version-Vector", seen, "Prefer", "wait=10")
	}
}

// remove takes a region out of topology.yaml, and restarts the others with that.
func remove(t *testing.T, w *regiontest.World, own files, gone string) {
	t.Helper()
	for _, name := range w.RegionNames() {
		w.Stop(t, name)
	}
	own["us"] = regiontest.TopologyWithoutRegion(t, w.Topology, gone, "eu")
	own["eu"] = own["us"]
	w.StartWithoutWaiting(t, "us")
	w.StartWithoutWaiting(t, "eu")
	w.WaitReady(t, "us")
	w.WaitReady(t, "eu")
}

// us is down while ap writes, is lost, and is taken out of topology.yaml. eu has what ap wrote:
// us gets it from there, and serves. Then nobody keeps the log of ap any more.
func TestRemoved_ASurvivorThatWasDownGetsWhatTheRegionWrote(t *testing.T) {
	t.Parallel()
	own := files{}
	w := regiontest.New(t, regiontest.Options{AdjustConfig: func(c *node.Config) { own.change(c); smallPartitions(c) }})
	w.OK(t, "ap", "POST", "/counter/a/incr", "")
	w.WaitConverged(t)
	w.Stop(t, "us")
	w.OK(t, "ap", "POST", "/counter/a/incr", "")
	regiontest.Eventually(t, regiontest.Timeout, func() string { return shows(t, w, "eu", "/counter/a", "value", "2") })
	w.Destroy(t, "ap")
	w.Stop(t, "eu")
	own["us"] = regiontest.TopologyWithoutRegion(t, w.Topology, "ap", "eu")
	own["eu"] = own["us"]
	w.StartWithoutWaiting(t, "eu")
	w.Start(t, "us")
	if got := counter(t, w, "us", "a"); got != 2 {
		t.Errorf("us shows %d of 2 writes of ap", got)
	}
	for _, name := range []string{"us", "eu"} {
		regiontest.Eventually(t, regiontest.Timeout, func() string {
			if n := w.QueryInt(t, name, "select count(*) from inbox where origin = 'ap'"); n > 0 {
				return fmt.Sprintf("%s keeps %d entries of ap that everybody has", name, n)
			}
			return ""
		})
	}
}

// ap shows a client a write that nobody else has yet, and is lost for good. The client goes on
// at the others with the vector that it was given: once they have de-registered ap, they do not
// wait for it any more.
func TestLost_AClientThatHasSeenTheLastWriteIsServed(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{AdjustConfig: forgetful})
	w.OK(t, "ap", "POST", "/counter/a/incr", "")
	w.WaitConverged(t)
	w.CutLink(t, "us", "ap", links.BothWays, links.Refuse)
	w.CutLink(t, "eu", "ap", links.BothWays, links.Refuse)
	seen := w.OK(t, "ap", "POST", "/counter/a/incr", "").Header.Get("X-Version-Vector")
	w.Destroy(t, "ap")
	for _, name := range []string{"us", "eu"} {
		regiontest.Eventually(t, time.Minute, func() string {
			a := w.Do(t, name, "GET", "/counter/a", "", "X-Min-Version-Vector", seen)
			if a.Status != 200 {
				return fmt.Sprintf("%s refuses a client that has seen %s: %d %s", name, seen, a.Status, a.Body)
			}
			if metric(t, w, name, `pangea_peer_registered{peer="ap"}`) != 0 {
				t.Errorf("%s serves a client without what it has seen, and ap may come back with that", name)
			}
			return ""
		})
	}
}
