package console_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/dashboards/console"
	"github.com/pangea-db/pangea/tests/kit/porttest"
)

// noted is a console on an address, and a region us that says what it was asked. Nobody serves eu.
func noted(t *testing.T, address string) (c *console.Console, asked *[]string) {
	t.Helper()
	asked = new([]string)
	us := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		*asked = append(*asked, fmt.Sprint(r.Method, " ", r.URL.Path, " ", r.Header.Get("Idempotency-Key"), string(body)))
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{"key":"console:note","text":"hello","version_vector":"us=1"}`)
	}))
	t.Cleanup(us.Close)
	top := aWorld()
	top.Regions[0].HTTP = us.Listener.Addr().String()
	top.Regions[1].HTTP = porttest.Address(t)
	c, err := console.New(console.Config{ListenAddr: &net.TCPAddr{IP: net.ParseIP(address)}}, top)
	if err != nil {
		t.Fatal(err)
	}
	return c, asked
}

func ask(t *testing.T, c http.Handler, method, url, body string, header ...string) *httptest.ResponseRecorder {
	t.Helper()
	r := httptest.NewRequest(method, url, strings.NewReader(body))
	r.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(body)), nil }
	r.Header.Set("Content-Type", "application/json")
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	return respond(t, c, r)
}

const edit = `{"at":5,"insert":"!","seen":"us=1"}`

// TestNote_IsOfTheRegionThatThePathNames: also where a console has no faults.
func TestNote_IsOfTheRegionThatThePathNames(t *testing.T) {
	c, asked := noted(t, "192.0.2.7")
	for _, w := range []*httptest.ResponseRecorder{
		ask(t, c, "GET", "http://console.example/console/note/us", ""),
		ask(t, c, "POST", "http://console.example/console/note/us", edit, "Idempotency-Key", "once"),
	} {
		if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), `"text":"hello"`) {
			t.Errorf("got %d %s, want the region's response", w.Code, w.Body)
		}
	}
	if got, want := strings.Join(*asked, "\n"), "GET /text/console:note \nPOST /text/console:note/splice once"+edit; got != want {
		t.Errorf("the region was asked\n%s, want\n%s", got, want)
	}
}

func TestNote_IsRefused(t *testing.T) {
	c, asked := noted(t, "127.0.0.1")
	foreign := []string{"Origin", "https://evil.example", "Sec-Fetch-Site", "cross-site"}
	for _, tc := range []struct {
		name, method, url, body string
		header                  []string
		status                  int
		problem                 string
	}{
		{"another site's page", "POST", "http://localhost/console/note/us", edit, foreign, 403, "cross-origin"},
		{"a name made to resolve here", "POST", "http://evil.example/console/note/us", edit, nil, 403, "foreign-host"},
		{"a read by such a name", "GET", "http://evil.example/console/note/us", "", nil, 403, "foreign-host"},
		{"no such region", "GET", "http://localhost/console/note/mars", "", nil, 404, "no-region"},
		{"too much", "POST", "http://localhost/console/note/us", `{"insert":"` + strings.Repeat("x", 256<<10) + `"}`, nil, 413, "too-large"},
		{"a region that is away", "POST", "http://localhost/console/note/eu", edit, nil, 504, "unknown-outcome"},
		{"another method", "DELETE", "http://localhost/console/note/us", "", nil, 405, "wrong-method"},
	} {
		w := ask(t, c, tc.method, tc.url, tc.body, tc.header...)
		if w.Code != tc.status || !strings.Contains(w.Body.String(), "/problems/"+tc.problem) {
			t.Errorf("%s: got %d %s, want %d %s", tc.name, w.Code, w.Body, tc.status, tc.problem)
		}
	}
	if len(*asked) > 0 {
		t.Errorf("the region was asked %q, want nothing", *asked)
	}
}
