package api_test

import (
	"net/url"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
)

// The region has rows whose keys were pinned to another region after they were written.
func TestList_NextRevealsNoKeyOfAnotherRegion(t *testing.T) {
	m, pinned := fakeregion.New("us"), world()
	unpinned := serve(t, m)
	for _, key := range []string{"a", "gdpr:ada", "gdpr:bob", "gdpr:\U0010ffffz", "z"} {
		takeSteps(t, unpinned, step{Do: "PUT /profile/" + url.PathEscape(key), Body: "1", Status: 200})
	}
	pinned.Pins = region.Pins{"gdpr:": "eu"}
	base := listen(t, build(t, m, api.Config{Topology: func() *topology.Topology { return pinned }}, func(*api.Backends) {}))
	end := "gdpr:" + strings.Repeat("\U0010ffff", 62) + "\uffff"
	takeSteps(t, base,
		step{Do: "GET /profile?limit=1&after=a", Status: 200, Raw: `"items":[],"next":"` + end + `","next_region":"us"`},
		step{Do: "GET /profile?limit=1&after=" + url.QueryEscape(end), Status: 200, Raw: `"items":[{"key":"z"`},
		step{Do: "GET /profile?limit=1&order=desc&after=z", Status: 200, Raw: `"items":[],"next":"gdpr:","next_region":"us"`},
		step{Do: "GET /profile?limit=1&order=desc&after=gdpr:", Status: 200, Raw: `"items":[{"key":"a"`},
	)
}
