//go:build browser

package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

// openRecord opens a record by its key.
func (p *page) openRecord(class, key string) {
	p.t.Helper()
	p.click(`[data-class="` + class + `"]`)
	p.fill("#records .search input", key)
	p.click("#records .search button")
	p.says("#record h3", key)
}

func (p *page) fill(selector, value string) {
	p.t.Helper()
	evaluate[bool](p, fmt.Sprintf(`(e => { e.value = %q; return e.dispatchEvent(new Event('input')) })(document.querySelector(%q))`, value, selector))
}

// edit writes the open record in a region.
func (p *page) edit(in, op, input string) {
	p.t.Helper()
	p.fill("#record select", in)
	p.fill("#record textarea", input)
	evaluate[bool](p, `document.querySelector('#record .said').textContent = ''; true`)
	p.click(`#record [data-op="` + op + `"]`)
	p.says("#record .said", in+" has committed it")
}

func (p *page) allHave(text string) {
	p.t.Helper()
	p.until("all regions have "+text, fmt.Sprintf(`[...document.querySelectorAll('.copy pre')].every(e => e.innerText.includes(%q))`, text), stepTimeout)
}

func (p *page) scrollTo(selector string) {
	p.t.Helper()
	evaluate[bool](p, fmt.Sprintf(`scrollTo(0, document.querySelector(%q).offsetTop - 16); true`, selector))
}

func TestRecords_AreEditedAndRestored(t *testing.T) {
	root := apart(t)
	stacktest.EditTopology(t, root, func(top *topology.Topology) { top.Pins = region.Pins{"gdpr/": "eu"} })
	s := start(t, root)
	router := "http://" + s.Topology().Regions[0].Router
	p := open(t, router+"/console")
	p.look(1440, 900, "light")
	p.click("#load")
	for _, e := range []struct{ class, op, input, want string }{
		{"counter", "incr", "7", "7"},
		{"tags", "add", "<b>tea</b>", "<b>tea</b>"},
		{"prefs", "patch", `{"n":9007199254740993}`, "9007199254740993"},
		{"text", "splice", "hello", "hello"},
		{"handle", "put", "user:1", "held by user:1"},
		{"stock", "add", "90", "90 left"},
	} {
		p.openRecord(e.class, "lamp")
		p.edit("eu", e.op, e.input)
		p.allHave(e.want)
		p.says("#records .keys", "lamp")
	}
	p.openRecord("text", "lamp")
	p.click(`[data-op="delete"]`)
	p.edit("us", "delete", "")
	p.allHave("no text")
	p.openRecord("profile", "gdpr/1")
	p.allHave("is pinned to eu")
	p.restores()

	if _, err := request.Do(t.Context(), request.NewClientWithoutProxy(), router, request.Erase([]string{"person/4/"}, nil)); err != nil {
		t.Fatal(err)
	}
	p.scrollTo("#members")
	p.says("#erasures", "aging")
	p.says("#stock", "eu 30")
	p.says("#members", "itself")
	p.says("#pins", "gdpr/")
	p.accessible()
	p.picture(t.ArtifactDir() + "/all.png")
	p.quiet()
}

// restores loses a write in a cut, and gets it back.
func (p *page) restores() {
	p.click(`[data-fault="partition us eu"]`)
	p.click(`[data-fault="partition eu ap"]`)
	p.until("eu is cut off", `document.querySelectorAll('.way[data-state=cut]').length === 4`, stepTimeout)
	p.openRecord("profile", "ada")
	p.edit("us", "put", `{"name":"Ada","city":"Boston","plan":"team"}`)
	p.edit("eu", "put", `{"name":"Ada","city":"Berlin","plan":"free"}`)
	p.says("#record .state", "differ")
	p.fill("#records .search input", "")
	p.click(`[data-verb="heal"]`)
	p.scrollTo("#records")
	p.allHave("Berlin")
	p.says("#record .losses", `"Boston" → "Berlin"`)
	if fields := evaluate[string](p, `document.querySelector('#record .fields').innerText`); strings.Contains(fields, "Ada") {
		p.t.Errorf("a field that does not differ is shown: %s", fields)
	}
	p.says("#agreement", "= Yes.")
	p.view(images + "console-records.png")
	p.click("#record [data-restore]")
	p.allHave("Boston")
}

// TestRoles_SeeAndDoWhatTheyMay in a world with TLS. A proxy of the test adds the token, as a browser does after a log-in.
func TestRoles_SeeAndDoWhatTheyMay(t *testing.T) {
	root := apart(t)
	if err := stack.EnableTLS(root); err != nil {
		t.Fatal(err)
	}
	top := new(*start(t, root).Topology())
	top.TrustPath = top.TrustDir() // not relative to the root
	for _, role := range []trust.Role{trust.RoleOperator, trust.RoleWriter, trust.RoleReader} {
		t.Run(role.String(), func(t *testing.T) {
			p := open(t, loggedIn(t, top, role)+"/")
			p.look(1440, 900, "light")
			p.says("#verdict", "all regions hold the same data")
			p.openRecord("counter", "a")
			if role >= trust.RoleWriter {
				p.edit("ap", "incr", "1")
			}
			for selector, need := range map[string]trust.Role{
				"#record .copies": trust.RoleReader, "#record .edits button": trust.RoleWriter, "#load": trust.RoleOperator, "#tour": trust.RoleOperator, "[data-fault]": trust.RoleOperator,
			} {
				if shown := evaluate[bool](p, fmt.Sprintf(`document.querySelector(%q).checkVisibility()`, selector)); shown != (role >= need) {
					t.Errorf("%s is shown: %t", selector, shown)
				}
			}
			if role == trust.RoleOperator {
				p.click("#load")
				p.until("the load arrives", `[...document.querySelectorAll('.card tbody td:nth-child(2)')].every(e => parseFloat(e.innerText) > 5)`, time.Minute)
			}
			p.accessible()
			p.quiet()
			p.isRefusedBeyond(role)
		})
	}
}

func (p *page) isRefusedBeyond(role trust.Role) {
	for asked, need := range map[string]trust.Role{
		"POST record/us": trust.RoleWriter, "POST restore/us-1": trust.RoleOperator, "DELETE load": trust.RoleOperator, "GET erasures": trust.RoleEraser, "GET %65rasures": trust.RoleEraser,
	} {
		method, path, _ := strings.Cut(asked, " ")
		if status := evaluate[int](p, fmt.Sprintf(`fetch('/console/%s', {method: '%s'}).then(r => r.status)`, path, method)); (status == 403) != (role < need) {
			p.t.Errorf("%s gets %d, and needs the role %s", asked, status, need)
		}
	}
}

// loggedIn returns the address of a proxy that sends the token of a role to the first router.
func loggedIn(t *testing.T, top *topology.Topology, role trust.Role) string {
	t.Helper()
	token := trusttest.Token(t, top, role)
	proxy := httptest.NewServer(&httputil.ReverseProxy{
		Transport: &http.Transport{TLSClientConfig: trusttest.AnonymousClientTLS(t, top), DisableKeepAlives: true},
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(&url.URL{Scheme: "https", Host: top.Regions[0].Router})
			r.Out.SetBasicAuth("somebody", token)
		},
	})
	t.Cleanup(proxy.Close)
	return proxy.URL
}
