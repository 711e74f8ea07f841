//go:build browser

package browser

import (
	_ "embed"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

//go:embed testdata/use.js
var script string

// served is a region whose API the pages of some sites may use.
func served(t *testing.T, origins ...string) topology.Region {
	t.Helper()
	root := stacktest.RootDirWithPrograms(t, "us")
	file, err := os.OpenFile(filepath.Join(root, "topology.yaml"), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	fmt.Fprintf(file, "\norigins: [%s]\n", strings.Join(origins, ", "))
	return start(t, root).Topology().Regions[0]
}

// used fails the test unless the responses to a client of testdata are right. The last one says what to do.
func used(t *testing.T, responses string) {
	t.Helper()
	want := regexp.MustCompile(`^us 200 {"key":"\w+","value":2,.*
us 200 {"key":"\w+","value":{"a":1},.*
us 200 {"key":"\w+","value":2,.*
us 200 {"status":200,.*"value":3.*
{"status":200,.*
us 200 {"key":"\w+/b","value":1,.*
us 404 {.*see the routes in the manual.*
$`)
	if !want.MatchString(responses) {
		t.Errorf("got\n%s, want\n%s", responses, want)
	}
}

// TestPrograms: what other languages have for HTTP works with what it sends by itself.
func TestPrograms(t *testing.T) {
	us := served(t)
	for _, c := range []struct{ program, file string }{
		{"node", "node.js"}, {"python3", "use.py"}, {"java", "Use.java"},
	} {
		for part, address := range map[string]string{"router": us.Router, "region": us.HTTP} {
			t.Run(c.program+" at the "+part, func(t *testing.T) {
				out, err := exec.CommandContext(t.Context(), tier.Program(t, c.program), filepath.Join("testdata", c.file), "http://"+address, c.program+part).CombinedOutput()
				if err != nil {
					t.Fatalf("%v: %s", err, out)
				}
				used(t, string(out))
			})
		}
	}
}

// site is a web server with an empty page. Below /api it passes requests on to the address behind, as a reverse
// proxy does that rewrites Host. Chromium finds it by the name, and takes that for another machine's.
func site(t *testing.T, name string, behind *string) string {
	t.Helper()
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, "<!doctype html><link rel=icon href=data:,>")
	})
	mux.Handle("/api/", http.StripPrefix("/api", &httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(&url.URL{Scheme: "http", Host: *behind})
	}}))
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	_, port, _ := net.SplitHostPort(server.Listener.Addr().String())
	return "http://" + name + ":" + port
}

// TestPages: a page uses the API of another host, or of its own behind a proxy, if topology.yaml has its site.
func TestPages(t *testing.T) {
	var router string
	listed, proxied, other := site(t, "app.test", &router), site(t, "shop.test", &router), site(t, "other.test", &router)
	us := served(t, listed, proxied)
	router = us.Router
	use := func(t *testing.T, page, base, key string) string {
		return evaluate[string](open(t, page), fmt.Sprintf(`(() => { %s; return use(%q, %q).then(a => a.join(""), String) })()`, script, base, key))
	}
	t.Run("of a site that is listed", func(t *testing.T) {
		used(t, use(t, listed, "http://"+us.Router, "listed"))
		used(t, use(t, listed, "http://"+us.HTTP, "region"))
	})
	t.Run("behind a proxy", func(t *testing.T) { used(t, use(t, proxied, proxied+"/api", "proxied")) })
	t.Run("of another site", func(t *testing.T) {
		if got := use(t, other, "http://"+us.Router, "other"); got != "TypeError: Failed to fetch" {
			t.Errorf("got %s", got)
		}
		if got := use(t, other, other+"/api", "other"); !strings.HasPrefix(got, "us 403 ") || !strings.Contains(got, "add the page's origin to origins in topology.yaml") {
			t.Errorf("behind a proxy: got %s", got)
		}
	})
}
