//go:build !clients

package conformance

import (
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

func TestMain(m *testing.M) { regiontest.Main(m) }

func TestGoClient(t *testing.T) {
	all := loadTable(t)
	regions := regiontest.New(t, regiontest.Options{ManualStart: true})
	if err := yaml.Unmarshal(all.Topology, regions.Topology); err != nil {
		t.Fatal(err)
	}
	regions.StartAll(t)
	w := &world{addresses: regions.Topology.URLs()}
	for _, s := range all.Scenarios {
		if s.Slow {
			continue
		}
		t.Run(s.Name, func(t *testing.T) {
			if err := w.play(t, s, map[string]driver{"go": newGoDriver(t, nil)}); err != nil {
				t.Error(err)
			}
		})
	}
	for _, broken := range []struct{ header, scenario, failure string }{
		{"Idempotency-Key", "a write whose response is lost counts once", `got "2", want "1"`},
		{"If-Match", "update starts again after a competing write", `got {"etag"`},
	} {
		t.Run("a client that omits "+broken.header+" fails", func(t *testing.T) {
			s := all.Scenarios[slices.IndexFunc(all.Scenarios, func(s scenario) bool { return s.Name == broken.scenario })]
			d := newGoDriver(t, &http.Client{Transport: omitHeader(broken.header)})
			if err := w.play(t, s, map[string]driver{"broken": d}); err == nil || !strings.Contains(err.Error(), broken.failure) {
				t.Errorf("the scenario ended with %v, want a failure with %s", err, broken.failure)
			}
		})
	}
}

// omitHeader is a transport that breaks a client by removing this header from its requests.
type omitHeader string

func (name omitHeader) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	maps.DeleteFunc(r.Header, func(key string, _ []string) bool { return strings.EqualFold(key, string(name)) })
	return (&http.Transport{DisableKeepAlives: true}).RoundTrip(r)
}
