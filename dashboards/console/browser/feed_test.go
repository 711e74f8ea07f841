//go:build browser

package browser

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
	"github.com/pangea-db/pangea/tests/kit/tier"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

// feedPage opens the feed by the manual's function watch, and by the polyfill with a token. It reports each event.
const feedPage = `<script src="/polyfill.js"></script><script>
const router = %q, token = %q
const report = text => fetch('/report', {method: 'POST', body: text})
const readAll = () => report('native start'), readOne = change => report('native ' + change.key)
const reportHeartbeats = (name, feed) => feed.addEventListener('heartbeat', e => report(name + ' heartbeat ' + e.lastEventId))
window.EventSource = class extends EventSource { constructor(url) { super(url); reportHeartbeats('native', this) } }
%s
watch()
const polyfill = new EventSourcePolyfill(router + '/changes?prefix=cart:', {headers: {Authorization: 'Bearer ' + token}})
polyfill.addEventListener('start', () => report('polyfill start'))
polyfill.onmessage = e => report('polyfill ' + JSON.parse(e.data).key)
reportHeartbeats('polyfill', polyfill)
</script>`

// feedSite is an application's server. It serves feedPage and its tickets, and collects the page's reports.
type feedSite struct {
	t   *testing.T
	top *topology.Topology

	mu      sync.Mutex
	reports []string
}

func TestFeed_ResumesInBrowsersOverTLS(t *testing.T) {
	for _, browser := range []string{"chromium", "firefox-esr"} {
		t.Run(browser, func(t *testing.T) {
			site := &feedSite{t: t}
			server := httptest.NewServer(site)
			t.Cleanup(server.Close)
			root := stacktest.RootDirWithPrograms(t, "us")
			stacktest.EditTopology(t, root, func(top *topology.Topology) { top.Origins = []string{server.URL} })
			if err := stack.EnableTLS(root); err != nil {
				t.Fatal(err)
			}
			s := start(t, root)
			site.top = new(*s.Topology())
			site.top.TrustPath = site.top.TrustDir()
			launch(t, browser, filepath.Join(site.top.TrustPath, "ca.pem"), server.URL)
			site.await("native start", "polyfill start")

			id := site.write("other")
			site.await("native heartbeat "+id, "polyfill heartbeat "+id)

			killed := s.Kill("router-us")
			site.write("cart:1")
			if err := errors.Join(killed, s.Start(t.Context(), "router-us")); err != nil {
				t.Fatal(err)
			}
			site.await("native cart:1", "polyfill cart:1")

			// A new token revokes the ticket, so the page gets another one.
			if err := os.WriteFile(trust.TokenFile(site.top.TrustPath, trust.RoleWriter), []byte("the-next-token-of-the-site"), 0o600); err != nil {
				t.Fatal(err)
			}
			site.await("native start")
		})
	}
}

// launch opens url in a browser that trusts an authority, until the test ends.
func launch(t *testing.T, browser, authority, url string) {
	t.Helper()
	home := t.TempDir()
	profile := filepath.Join(home, ".pki", "nssdb") // Chromium reads certificates here, and Firefox in its profile.
	if err := os.MkdirAll(profile, 0o700); err != nil {
		t.Fatal(err)
	}
	certutil := exec.Command(tier.Program(t, "certutil"), "-A", "-d", "sql:"+profile, "-n", "pangea", "-t", "C,,", "-i", authority)
	if out, err := certutil.CombinedOutput(); err != nil {
		t.Fatalf("certutil: %v: %s", err, out)
	}
	flags := []string{"--no-remote", "--profile", profile}
	if browser == "chromium" {
		flags = []string{"--no-sandbox", "--no-proxy-server", "--disable-background-networking", "--remote-debugging-port=0", "--user-data-dir=" + home}
	}
	cmd := exec.CommandContext(t.Context(), tier.Program(t, browser), append(flags, "--headless", url)...)
	cmd.Env, cmd.SysProcAttr = append(os.Environ(), "HOME="+home), &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() })
}

func (s *feedSite) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/":
		manual, err := os.ReadFile("../../../docs/browsers.md")
		if err != nil {
			s.t.Error(err)
		}
		_, code, _ := strings.Cut(string(manual), "```js")
		code, _, _ = strings.Cut(code, "```")
		fmt.Fprintf(w, feedPage, "https://"+s.top.Regions[0].Router, trusttest.Token(s.t, s.top, trust.RoleReader), code)
	case "/polyfill.js":
		http.ServeFile(w, r, "../node_modules/event-source-polyfill/src/eventsource.js")
	case "/my-ticket":
		s.call(http.MethodGet, "/ticket?prefix=cart:", w)
	case "/report":
		text, _ := io.ReadAll(r.Body)
		s.mu.Lock()
		defer s.mu.Unlock()
		s.reports = append(s.reports, string(text))
	}
}

// call sends a request to the region as a writer, and copies the response's body.
func (s *feedSite) call(method, path string, body io.Writer) http.Header {
	req, _ := http.NewRequest(method, "https://"+s.top.Regions[0].HTTP+path, nil)
	req.Header.Set("Authorization", "Bearer "+trusttest.Token(s.t, s.top, trust.RoleWriter))
	resp, err := (&http.Transport{TLSClientConfig: trusttest.AnonymousClientTLS(s.t, s.top), DisableKeepAlives: true}).RoundTrip(req)
	if err != nil {
		s.t.Error(err)
		return nil
	}
	defer resp.Body.Close()
	_, _ = io.Copy(body, resp.Body)
	return resp.Header
}

// write changes a key, and returns the version vector.
func (s *feedSite) write(key string) string {
	return s.call(http.MethodPost, "/counter/"+key+"/incr", io.Discard).Get("X-Version-Vector")
}

// await waits until the page has reported all of these since the last call.
func (s *feedSite) await(reports ...string) {
	s.t.Helper()
	regiontest.Eventually(s.t, 2*time.Minute, func() string {
		s.mu.Lock()
		defer s.mu.Unlock()
		for _, want := range reports {
			if !slices.Contains(s.reports, want) {
				return fmt.Sprintf("the page has reported %q, want %q", s.reports, want)
			}
		}
		s.reports = nil
		return ""
	})
}
