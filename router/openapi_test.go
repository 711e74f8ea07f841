package router

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/tests/kit/openapitest"
)

// TestOwnRoutes_AreThoseOfTheDescription: every one, and no other. The console has its own test.
func TestOwnRoutes_AreThoseOfTheDescription(t *testing.T) {
	own := []string{"POST " + drainPath + "{}", "DELETE " + drainPath + "{}"}
	for path := range (&Router{}).newLocalHandlers(prometheus.NewRegistry()) {
		own = append(own, "GET "+path)
	}
	slices.Sort(own)
	file := openapitest.Read(t)
	described := slices.DeleteFunc(file.Routes("router"), func(route string) bool { return strings.Contains(route, " /console") })
	if diff := cmp.Diff(described, own); diff != "" {
		t.Errorf("openapi.yaml and the router (-file +code):\n%s", diff)
	}
	file.CheckType(t, "RouterStatus", status{})
}

// TestDescription: a router has it without any region.
func TestDescription(t *testing.T) {
	s := newStage(t)
	for _, a := range s.region {
		a.set(func(a *actor) { a.ready = false })
	}
	if got := s.do("GET", "/openapi.json", ""); got.status != 200 || !strings.HasPrefix(got.body, "{") {
		t.Errorf("got %d %.100s", got.status, got.body)
	}
}
