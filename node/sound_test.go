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

// eu gives a handle to user:1, which only us stores, and is lost. While us is out of
// reach too, eu serves what ap has, but owns no handle: it would give the same
// one away again (I10). So it is also if ap has never learned of any log of eu.
func TestSound_ALostOwnerGrantsNothingBeforeItCatchesUp(t *testing.T) {
	t.Parallel()
	for name, writer := range map[string]string{"ap knows of eu": "eu", "ap knows nothing": "ap"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			losesItsOwner(t, writer)
		})
	}
}

func losesItsOwner(t *testing.T, writer string) {
	w := regiontest.New(t, regiontest.Options{})
	w.OK(t, writer, "POST", "/counter/a/incr", "")
	w.WaitConverged(t)
	w.CutLink(t, "eu", "ap", links.BothWays, links.Refuse)
	w.CutLink(t, "us", "ap", links.BothWays, links.Refuse)
	handle := "/handle/" + handleOf(w, "eu", 1)
	claimOnceDecided(t, w, "eu", handle, "user:1")
	w.Destroy(t, "eu")
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	w.Heal(t, "eu", "ap")
	w.Start(t, "eu")
	if got := counter(t, w, "eu", "a"); got != 1 {
		t.Errorf("eu serves a counter of %d, want 1", got)
	}
	grantsNothing(t, w, handle, time.Second)
	if w.Status(t, "eu").Handles.AcceptsClaims {
		t.Error("eu says that it owns handles")
	}
	w.Stop(t, "eu") // and it still knows why when it is restarted
	w.Start(t, "eu")
	grantsNothing(t, w, handle, 2*time.Second)
	w.HealAll(t)
	knowsWhose(t, w, "eu", handle)
}

// grantsNothing checks that eu gives a handle to nobody.
func grantsNothing(t *testing.T, w *regiontest.World, handle string, limit time.Duration) {
	t.Helper()
	regiontest.Consistently(t, limit, func() string {
		if a := w.Do(t, "eu", "PUT", handle, `{"claimant":"user:2"}`); a.Status != 503 {
			return fmt.Sprintf("eu responds with %d %s", a.Status, a.Body)
		}
		return ""
	})
}

// waitLeads waits until a region says that it owns its handles.
func waitLeads(t *testing.T, w *regiontest.World, name string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if !w.Status(t, name).Handles.AcceptsClaims {
			return name + " owns no handle"
		}
		return ""
	})
}

// knowsWhose waits until a region says that a handle is another's.
func knowsWhose(t *testing.T, w *regiontest.World, at, handle string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		switch a := w.Do(t, at, "PUT", handle, `{"claimant":"user:2"}`); a.Status {
		case 409:
			return ""
		case 503, 504: // If a claim with 504 took effect, the next one gets 200.
			return a.Body
		default:
			t.Fatalf("%s responds with %d %s", at, a.Status, a.Body)
			return ""
		}
	})
}

// A dump of eu was taken while ap was de-registered, and ap, which has come back since,
// stores what eu gave away last. Restored from that dump, eu does not go by its old word:
// while ap is away, it leads nothing (I10).
func TestSound_WhoIsRegisteredIsNotTakenFromADump(t *testing.T) {
	t.Parallel()
	age := 2 * time.Second
	w := regiontest.New(t, regiontest.Options{AdjustConfig: func(c *node.Config) {
		limit(c, func(r *topology.Retention) { r.MaxPeerAbsence = age })
	}})
	w.OK(t, "eu", "POST", "/counter/a/incr", "")
	w.WaitConverged(t)
	w.CutLink(t, "eu", "ap", links.BothWays, links.Refuse)
	waitRegistered(t, w, false)
	age = 24 * time.Hour
	w.Stop(t, "eu")
	w.DumpDatabase(t, "eu")
	w.Start(t, "eu")
	w.Heal(t, "eu", "ap")
	waitRegistered(t, w, true)
	w.CutLink(t, "us", "eu", links.BothWays, links.Refuse)
	w.CutLink(t, "us", "ap", links.BothWays, links.Refuse)
	handle := "/handle/" + handleOf(w, "eu", 1)
	regiontest.Eventually(t, regiontest.Timeout, func() string { // A leader may have to be elected first.
		if a := w.Do(t, "eu", "PUT", handle, `{"claimant":"user:1"}`); a.Status != 201 && a.Status != 200 {
			return a.Body
		}
		return ""
	})
	w.Stop(t, "eu")
	w.RemoveStream(t, "eu")
	w.Restore(t, "eu")
	w.CutLink(t, "eu", "ap", links.BothWays, links.Refuse)
	w.Heal(t, "us", "eu")
	w.Start(t, "eu")
	grantsNothing(t, w, handle, 3*time.Second)
	w.HealAll(t)
	knowsWhose(t, w, "eu", handle)
}

// waitRegistered waits until eu says so, or not, of ap.
func waitRegistered(t *testing.T, w *regiontest.World, want bool) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		for _, p := range w.Status(t, "eu").Peers {
			if p.Region == "ap" && p.RegisteredForRetention == want {
				return ""
			}
		}
		return fmt.Sprintf("eu does not say of ap that it is registered: %t", want)
	})
}
