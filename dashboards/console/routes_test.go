package console

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pangea-db/pangea/tests/kit/openapitest"
)

// TestRoutes_AreThoseOfTheDescription: every one, and no other, and what they send.
func TestRoutes_AreThoseOfTheDescription(t *testing.T) {
	var own []string
	for pattern := range (&Console{cfg: Config{ChaosProgram: "chaos", GenerateLoad: context.Cause}}).routeTable() {
		own = append(own, strings.NewReplacer("{file}", "{}", "{region}", "{}", "{id}", "{}").Replace(pattern))
	}
	slices.Sort(own)
	file := openapitest.Read(t)
	described := slices.DeleteFunc(file.Routes("router"), func(route string) bool { return !strings.Contains(route, " /console") })
	if diff := cmp.Diff(described, own); diff != "" {
		t.Errorf("openapi.yaml and the console (-file +code):\n%s", diff)
	}
	file.CheckType(t, "ConsoleWorld", ClusterInfo{})
	file.CheckType(t, "ConsoleSnapshot", Snapshot{})
	file.CheckType(t, "ConsoleReply", RegionReply{})
}
