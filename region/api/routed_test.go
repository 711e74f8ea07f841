package api_test

import (
	"context"
	"log/slog"
	"net"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/router"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
)

// route runs a router before the region at base, and returns its URL.
func route(t *testing.T, base string) string {
	t.Helper()
	top := &topology.Topology{Regions: []topology.Region{{Name: "us", HTTP: strings.TrimPrefix(base, "http://")}}}
	r, err := router.New(router.Config{Region: "us", Log: slog.New(slog.DiscardHandler)}, top, prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- r.Run(ctx, l) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return "http://" + l.Addr().String()
}

// A router passes on what is compressed, and responses without a body, as they are.
func TestAPI_ByARouter(t *testing.T) {
	base := route(t, serve(t, fakeregion.New("us")))
	for _, c := range []struct {
		body, encoding, prefer, response string
		status                           int
	}{
		{pack(t, `{"tag":"packed"}`), "gzip", "return=minimal", "", 204},
		{`{"tag":"plain"}`, "identity", "", `"tags":["packed","plain"]`, 200},
		{`{"tag":"brotli"}`, "br", "", "/problems/wrong-encoding", 415},
	} {
		resp, body, err := try(t.Context(), base, "POST /tags/a/add", c.body, "Content-Encoding", c.encoding, "Prefer", c.prefer)
		if err != nil || resp.StatusCode != c.status || !strings.Contains(body, c.response) || resp.Header.Get("X-Routed-By") != "us" {
			t.Errorf("%s: got %v, %s, %v, want %d %s", c.encoding, resp, body, err, c.status, c.response)
		}
		if c.status == 204 && (body != "" || resp.Header.Get("X-Version-Vector") != "us=1") {
			t.Errorf("got %q, %v, want a vector only", body, resp.Header)
		}
	}
	resp, body, err := try(t.Context(), base, "POST /tags/a/add", `{"tag":"eu"}`, "X-Only-Region", "eu")
	if err != nil || resp.StatusCode != 412 || resp.Header.Get("X-Served-By") != "us" || !strings.Contains(body, "/problems/other-region") {
		t.Errorf("a write for eu: got %v, %s, %v", resp, body, err)
	}
}
