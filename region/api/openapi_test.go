package api

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pangea-db/pangea/tests/kit/openapitest"
)

// TestRoutes_AreThoseOfTheDescription: every one, and no other.
func TestRoutes_AreThoseOfTheDescription(t *testing.T) {
	routes := (&API{cfg: Config{}.withDefaults(), metrics: newMetrics(nil)}).buildRoutes()
	var got []string
	for s, r := range routes {
		path := "/" + s.Root + strings.Repeat("/{}", min(s.Parts-1, 1)) + strings.Repeat("/"+s.Verb, max(s.Parts-2, 0))
		for _, op := range r.operations {
			got = append(got, op.method+" "+path)
		}
	}
	slices.Sort(got)
	if diff := cmp.Diff(openapitest.Read(t).Routes("data", "accounts", "peers"), got); diff != "" {
		t.Errorf("openapi.yaml and routes.go (-file +code):\n%s", diff)
	}
}
