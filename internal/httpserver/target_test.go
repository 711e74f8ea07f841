package httpserver_test

import (
	"testing"

	"github.com/pangea-db/pangea/internal/httpserver"
)

func TestTarget(t *testing.T) {
	for uri, want := range map[string][2]string{
		"/counter/a%2Fb?c=d?e":        {"/counter/a%2Fb?c=d?e", "/counter/a%2Fb"},
		"/profile/http://a/b":         {"/profile/http://a/b", "/profile/http://a/b"},
		"http://host:81/counter/a?b":  {"/counter/a?b", "/counter/a"},
		"HTTPS://host//a":             {"//a", "//a"},
		"http://host/a?next=http://b": {"/a?next=http://b", "/a"},
		"http://host?a/b":             {"/?a/b", "/"},
		"http://host":                 {"/", "/"},
		"*":                           {"*", "*"},
		"?a":                          {"?a", ""},
		"":                            {"", ""},
	} {
		if target, path := httpserver.ParseRequestTarget(uri); target != want[0] || path != want[1] {
			t.Errorf("%s: got %q, %q, want %q", uri, target, path, want)
		}
	}
}
