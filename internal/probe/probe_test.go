package probe_test

import (
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/internal/probe"
	"github.com/pangea-db/pangea/tests/kit/porttest"
)

func TestReady(t *testing.T) {
	for name, c := range map[string]struct {
		status     int
		body, want string
	}{
		"a part that serves":             {http.StatusOK, "", ""},
		"one that says why it does not":  {http.StatusServiceUnavailable, `{"detail":"catching up with eu"}`, "not ready: catching up with eu"},
		"one that does not say":          {http.StatusBadGateway, "<html>", "not ready: responds with 502 Bad Gateway"},
		"one that sends to another page": {http.StatusNotFound, "{}", "not ready: responds with 404 Not Found"},
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path != "/readyz" {
					t.Errorf("asked for %s", r.URL.Path)
				}
				w.WriteHeader(c.status)
				w.Write([]byte(c.body)) //nolint:errcheck // the client notices
			}))
			defer server.Close()
			err := probe.Ready(t.Context(), server.Listener.Addr().String())
			if c.want == "" && err != nil || c.want != "" && (err == nil || !strings.HasSuffix(err.Error(), c.want)) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}

func TestReady_NobodyThere(t *testing.T) {
	address := porttest.Address(t)
	if err := probe.Ready(t.Context(), address); err == nil || !strings.Contains(err.Error(), "refused") {
		t.Errorf("got %v, want that the connection was refused", err)
	}
}

// TestReady_WithoutTheProxy: a container has the proxy of its host in its environment, and that one does not reach
// other containers. Go takes 0.0.0.0 for another machine, and so the environment of a process that starts with it.
func TestReady_WithoutTheProxy(t *testing.T) {
	if address := os.Getenv("PANGEA_TEST_ASK"); address != "" {
		if err := probe.Ready(t.Context(), address); err != nil {
			t.Fatal(err)
		}
		return
	}
	part := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer part.Close()
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
	defer proxy.Close()
	_, port, _ := net.SplitHostPort(part.Listener.Addr().String())
	again := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	again.Env = append(os.Environ(), "PANGEA_TEST_ASK=0.0.0.0:"+port, "HTTP_PROXY="+proxy.URL, "http_proxy="+proxy.URL, "NO_PROXY=", "no_proxy=")
	if out, err := again.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}
