package links_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/region/topology"
)

func TestNetwork_AFailedChangeOfLatencyKeepsTheLimit(t *testing.T) {
	for _, toxic := range []string{"limit_up", "latency_up"} {
		t.Run("the response for "+toxic+" is lost", func(t *testing.T) {
			n, topo := serve(t)
			must(t, n.LimitBandwidth(t.Context(), "us", "eu", links.OneWay, 100))
			if err := losingResponses(t, topo, toxic, 1).SetLatency(t.Context(), "us", "eu", time.Second, 0); err == nil {
				t.Error("the change succeeded, want an error")
			}
			if got := find(t, n, "us_eu_http").UpstreamLimitKBps; got != 100 {
				t.Errorf("the limit is %d KB/s, want 100", got)
			}
		})
	}
}

func TestNetwork_ReportsALimitThatMayBeLifted(t *testing.T) {
	n, topo := serve(t)
	must(t, n.LimitBandwidth(t.Context(), "us", "eu", links.OneWay, 100))
	err := losingResponses(t, topo, "limit_up", 2).SetLatency(t.Context(), "us", "eu", time.Second, 0)
	if want := "the limit of 100 KB/s may be lifted"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

// losingResponses returns a Network whose first count changes of a toxic of us_eu_http take effect, but return an error.
func losingResponses(t *testing.T, topo *topology.Topology, toxic string, count int64) *links.Network {
	var changes atomic.Int64
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: topo.Links.ToxiproxyAPI})
	forward.ModifyResponse = func(r *http.Response) error {
		if strings.HasSuffix(r.Request.URL.Path, "/us_eu_http/toxics/"+toxic) && changes.Add(1) <= count {
			r.StatusCode = http.StatusServiceUnavailable
		}
		return nil
	}
	api := httptest.NewServer(forward)
	t.Cleanup(api.Close)
	viaProxy := *topo
	viaProxy.Links.ToxiproxyAPI = api.URL
	return links.Open(&viaProxy)
}
