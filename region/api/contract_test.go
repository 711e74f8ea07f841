package api_test

import (
	"bytes"
	"encoding/json"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/fakeregion"
	"github.com/pangea-db/pangea/tests/kit/openapitest"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// The contract is the HTTP interface as a table of requests and what must come of them. The
// region in memory that the other tests here use keeps it as a real one does.
func TestContract(t *testing.T) { keepsContract(t, serve(t, fakeregion.New("us"))) }

// Each bad request to a real region gets its 4xx problem, writes nothing, and harms nobody.
func TestContract_RealRegion(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{})
	keepsContract(t, w.URL("us", ""))
	if d := w.Digest(t, "us"); d.Vector == "" {
		t.Errorf("digest %+v", d)
	}
}

// contractCase is a few requests about one fresh key.
type contractCase struct {
	Name  string
	Steps []step
}

// step is one request and what must come of it. In Do, Body and Response, {key} stands
// for the case's key, {etag} for the latest entity tag of the earlier steps, and {stale} for the one before it.
type step struct {
	Do     string // method and path
	Header map[string]string
	Body   string
	Vain   string // a header that has no meaning here: the description lacks it

	Status   int
	Problem  string            // the name in the problem's type
	Response string            // JSON: members that the response must have, among others
	Raw      string            // text that must be in the response as it is, apart from entity tags if it names none
	Headers  map[string]string // that the response must have
}

// keepsContract runs every case against the region at base, and holds what is sent and
// returned against the interface's description.
func keepsContract(t *testing.T, base string) {
	cases := slices.Concat(valueCases(), handleCases(), keyCases(), bodyCases(), routeCases(), headerCases(), onceCases(), batchCases(), listCases(), readCases(), accountCases(), erasureCases(), stockCases(),
		conditionCases(), lifecycleCases(), setCases())
	for i, c := range cases {
		t.Run(c.Name, func(t *testing.T) {
			var etag, stale string
			for _, s := range c.Steps {
				resp, body := s.run(t, base, strings.NewReplacer("{key}", "contract-"+strconv.Itoa(i), "{etag}", etag, "{stale}", stale))
				if got := etagOf(resp, body); got != "" && got != etag {
					etag, stale = got, etag
				}
				resp.Request.Header.Del(s.Vain)
				openapitest.Read(t).Check(t, resp.Request, resp, body)
			}
		})
	}
}

var etagMember = regexp.MustCompile(`,"etag":"\w+"`)

// etagOf returns the first entity tag in a response, without quotes.
func etagOf(resp *http.Response, body []byte) string {
	_, rest, _ := strings.Cut(string(body), `"etag":`)
	etag, _, _ := strings.Cut(strings.TrimPrefix(resp.Header.Get("ETag")+rest, `"`), `"`)
	return etag
}

func (s step) run(t *testing.T, base string, fill *strings.Replacer) (*http.Response, []byte) {
	t.Helper()
	var headers []string
	for name, value := range s.Header {
		headers = append(headers, name, fill.Replace(value))
	}
	resp, response, err := try(t.Context(), base, fill.Replace(s.Do), fill.Replace(s.Body), headers...)
	if err != nil {
		t.Fatalf("%s: %v", s.Do, err)
	}
	body := []byte(response)
	if resp.StatusCode != s.Status {
		t.Fatalf("%s: got %d, want %d: %.300s", s.Do, resp.StatusCode, s.Status, body)
	}
	s.checkHeaders(t, resp, fill)
	s.checkBody(t, resp, body, fill)
	return resp, body
}

func (s step) checkHeaders(t *testing.T, resp *http.Response, fill *strings.Replacer) {
	t.Helper()
	if resp.Header.Get("X-Served-By") == "" {
		t.Errorf("%s: no X-Served-By", s.Do)
	}
	if resp.StatusCode == http.StatusServiceUnavailable && resp.Header.Get("Retry-After") == "" {
		t.Errorf("%s: 503 without Retry-After", s.Do)
	}
	for name, want := range s.Headers {
		if got, want := resp.Header.Get(name), fill.Replace(want); got != want {
			t.Errorf("%s: got %s %q, want %q", s.Do, name, got, want)
		}
	}
}

func (s step) checkBody(t *testing.T, resp *http.Response, body []byte, fill *strings.Replacer) {
	t.Helper()
	text := body
	if !strings.Contains(s.Raw, `"etag"`) {
		text = etagMember.ReplaceAll(body, nil)
	}
	if s.Raw != "" && !bytes.Contains(text, []byte(fill.Replace(s.Raw))) {
		t.Errorf("%s: got %.300s, want %q in it", s.Do, body, s.Raw)
	}
	if resp.StatusCode >= 400 && resp.Request.Method != http.MethodHead {
		s.checkProblem(t, resp, decode(t, body))
	}
	if s.Response == "" {
		return
	}
	got, want := decode(t, body), decode(t, []byte(fill.Replace(s.Response)))
	for name, value := range want {
		if !reflect.DeepEqual(got[name], value) {
			t.Errorf("%s: got %s %v, want %v", s.Do, name, got[name], value)
		}
	}
	vector := resp.Header.Get("X-Version-Vector")
	if got["version_vector"] != vector || vector == "" && resp.StatusCode < 300 {
		t.Errorf("%s: got version_vector %v in the body, %q in the header", s.Do, got["version_vector"], vector)
	}
}

func (s step) checkProblem(t *testing.T, resp *http.Response, got map[string]any) {
	t.Helper()
	if ct := resp.Header.Get("Content-Type"); ct != "application/problem+json" {
		t.Errorf("%s: got Content-Type %q of a problem", s.Do, ct)
	}
	if got["type"] != "/problems/"+s.Problem {
		t.Errorf("%s: got problem %v, want %q", s.Do, got["type"], s.Problem)
	}
	if got["status"] != json.Number(strconv.Itoa(resp.StatusCode)) || got["title"] == "" {
		t.Errorf("%s: got status %v and title %v", s.Do, got["status"], got["title"])
	}
	detail, _ := got["detail"].(string)
	if !strings.HasSuffix(detail, ".") {
		t.Errorf("%s: got detail %q, want a sentence", s.Do, detail)
	}
}

func decode(t *testing.T, body []byte) map[string]any {
	t.Helper()
	d := json.NewDecoder(bytes.NewReader(body))
	d.UseNumber()
	var object map[string]any
	if err := d.Decode(&object); err != nil {
		t.Fatalf("decode %.300s: %v", body, err)
	}
	return object
}
