package links_test

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	toxiproxy "github.com/Shopify/toxiproxy/v2/client"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/region/topology"
)

// TestMaintainLinks_RecreatesLostLinks: with its latency, and without ending a cut.
func TestMaintainLinks_RecreatesLostLinks(t *testing.T) {
	n, topo := serve(t)
	ctx, stop := context.WithCancel(t.Context())
	kept := make(chan error, 1)
	var said strings.Builder
	go func() { kept <- n.MaintainLinks(ctx, &said) }()
	if err := n.Partition(t.Context(), "us", "eu", links.BothWays, links.Refuse); err != nil {
		t.Fatal(err)
	}
	cut := inHealth(t, n, links.Refused)
	deleteLink(t, topo, "us_ap_http")
	deleteLink(t, topo, "ap_us_nats")
	deleteLink(t, topo, "eu_ap_http")
	if _, err := toxiproxy.NewClient(topo.Links.ToxiproxyAPI).Populate([]toxiproxy.Proxy{{Name: "eu_ap_http", Listen: "127.0.0.1:0", Upstream: "127.0.0.1:1"}}); err != nil {
		t.Fatal(err) // as one that ended while it was laying leaves it
	}
	for deadline := time.Now().Add(20 * time.Second); len(inHealth(t, n, links.Healthy)) < len(topo.AllLinks())-len(cut); {
		if time.Now().After(deadline) {
			t.Fatalf("healthy are only %v", inHealth(t, n, links.Healthy))
		}
	}
	if got := inHealth(t, n, links.Refused); len(got) != 4 || !slices.Equal(got, cut) {
		t.Errorf("refused are %v, want those that were cut: %v", got, cut)
	}
	if got, want := find(t, n, "us_ap_http").RTT.Round(2*time.Millisecond), topo.RoundTripTime("us", "ap").Round(2*time.Millisecond); got != want {
		t.Errorf("the link laid again has a round trip of %v, want %v", got, want)
	}
	stop()
	if err := <-kept; err != nil {
		t.Errorf("it ends with %v, want nil when it is canceled", err)
	}
	if got := said.String(); !strings.Contains(got, "every link is laid") {
		t.Errorf("it says %q", got)
	}
}

// deleteLink deletes a link as a toxiproxy that restarts does.
func deleteLink(t *testing.T, topo *topology.Topology, link string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodDelete, "http://"+topo.Links.ToxiproxyAPI+"/proxies/"+link, nil)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	if resp.StatusCode != http.StatusNoContent {
		t.Fatalf("toxiproxy responds %s", resp.Status)
	}
	http.DefaultClient.CloseIdleConnections()
}

func TestMaintainLinks_KeepsALinkThatIsIncompleteOnce(t *testing.T) {
	n, topo := serve(t)
	if err := n.Partition(t.Context(), "us", "eu", links.BothWays, links.Refuse); err != nil {
		t.Fatal(err)
	}
	p, err := toxiproxy.NewClient(topo.Links.ToxiproxyAPI).Proxy("eu_us_nats")
	if err != nil {
		t.Fatal(err)
	}
	if err := p.RemoveToxic("latency_up"); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	if err := n.MaintainLinks(ctx, cancelOnWrite(stop)); err != nil {
		t.Fatal(err)
	}
	if got := inHealth(t, n, links.Refused); len(got) != 4 {
		t.Errorf("after one check the refused links are %v, want all four between us and eu", got)
	}
}

// cancelOnWrite ends MaintainLinks when it prints the result of its first check.
type cancelOnWrite context.CancelFunc

func (cancel cancelOnWrite) Write(p []byte) (int, error) {
	cancel()
	return len(p), nil
}
