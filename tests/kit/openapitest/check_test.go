package openapitest

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region/openapi"
)

// TestCheckNotices: what is taken out of the file, or has another name there, is missed when
// it is sent.
func TestCheckNotices(t *testing.T) {
	for name, c := range map[string]struct {
		from []string // the object that something is taken out of
		what string
		to   string // what it is replaced by, if anything
	}{
		"nothing":             {nil, "nothing", ""},
		"a route":             {[]string{"paths"}, "/counter/{key}/incr", ""},
		"a method":            {[]string{"paths", "/counter/{key}/incr"}, "post", ""},
		"a status":            {[]string{"paths", "/counter/{key}/incr", "post", "responses"}, "200", ""},
		"a member":            {[]string{"components", "schemas", "Counter", "properties"}, "value", ""},
		"a header":            {[]string{"components", "responses", "Counter", "headers"}, "X-Version-Vector", ""},
		"a header of clients": {[]string{"components", "parameters", "Ack"}, "name", "X-Else"},
		"a body":              {[]string{"paths", "/counter/{key}/incr", "post"}, "requestBody", ""},
		"a member of a body":  {[]string{"components", "requestBodies", "Amount", "content", "application/json", "schema", "properties"}, "by", ""},
	} {
		t.Run(name, func(t *testing.T) {
			file := map[string]any{}
			if err := json.Unmarshal([]byte(openapi.JSON()), &file); err != nil {
				t.Fatal(err)
			}
			from := file
			for _, name := range c.from {
				from = from[name].(map[string]any)
			}
			if delete(from, c.what); c.to != "" {
				from[c.what] = c.to
			}
			if err := without(t, file); (err != nil) != (name != "nothing") {
				t.Errorf("got %v", err)
			}
		})
	}
}

// without is what a description like that says of a good request and its response.
func without(t *testing.T, file map[string]any) error {
	t.Helper()
	text, err := json.Marshal(file)
	if err != nil {
		t.Fatal(err)
	}
	d, err := parse(string(text))
	if err != nil {
		t.Fatal(err)
	}
	req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://localhost/counter/a%2Fb/incr", strings.NewReader(`{"by":2}`))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("X-Ack", "peer")
	resp := &http.Response{StatusCode: 200, Header: http.Header{"Content-Type": {"application/json"}, "X-Served-By": {"us"}, "X-Version-Vector": {"us=1"}}}
	return d.validateExchange(req, resp, []byte(`{"key":"a/b","value":2,"version_vector":"us=1"}`))
}
