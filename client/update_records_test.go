//go:build records

package client_test

import (
	"context"
	"testing"
	"time"

	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func TestUpdate_CountsExactlyThroughKills(t *testing.T) {
	t.Cleanup(stacktest.RemovePrograms)
	s, err := stack.Open(stacktest.RootDirWithPrograms(t, "us", "eu"))
	mustBe(t, err, nil)
	quiet := func(string, string) {}
	t.Cleanup(func() { mustBe(t, s.Clean(context.Background(), quiet), nil) })
	mustBe(t, errorOf(s.Up(t.Context(), quiet)), nil)
	for _, kills := range []int{0, 5} {
		countExactly(t, s.Topology().URLs()["us"], 100, kills, func() {
			mustBe(t, s.Kill("region-us"), nil)
			mustBe(t, s.Start(t.Context(), "region-us"), nil)
		})
	}
}

func TestUpdate_LosesUpdatesOverHealthyLinks(t *testing.T) {
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}})
	w.SetRTT(t, "us", "eu", 80*time.Millisecond)
	c := &contest{key: "both"}
	c.start(t, 100, w.URL("us", ""), w.URL("eu", ""))()
	c.checkLosses(t, w)
}
