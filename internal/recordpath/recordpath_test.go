package recordpath_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/internal/recordpath"
)

func TestParse_FindsKeyAndVerb(t *testing.T) {
	for request, want := range map[string]string{
		"GET /prefs":                   "prefs 1 [] ",
		"GET /prefs/":                  "prefs 2 [] ",
		"GET /prefs/u/1/account":       "prefs 2 [u/1/account] ",
		"GET /prefs/u%2F1/a+b":         "prefs 2 [u/1/a+b] ",
		"GET /prefs/u%2F%2F..%2F":      "prefs 2 [u//../] ",
		"PUT /profile/a/expire":        "profile 2 [a/expire] ",
		"PUT /profile/a/incr":          "profile 2 [a/incr] ",
		"PUT /handle/a/b":              "handle 2 [a/b] ",
		"POST /profile/a/b/expire":     "profile 3 [a/b] expire",
		"POST /counter/incr":           "counter 2 [incr] ",
		"POST /counter/a/incr/incr":    "counter 3 [a/incr] incr",
		"GET /counter/a/incr":          "counter 3 [a] incr",
		"DELETE /tags/a/remove":        "tags 3 [a] remove",
		"GET /counter/a/b/incr":        "counter 2 [a/b/incr] ",
		"POST /release/a/b":            "release 2 [a/b] ",
		"GET /conflicts/us-1/restore":  "conflicts 3 [us-1] restore",
		"POST /conflicts/us/1/restore": "conflicts 3 [us] 1/restore",
		"POST /erasures/preview":       "erasures/preview 1 [] ",
	} {
		method, path, _ := strings.Cut(request, " ")
		p := recordpath.Parse(method, path)
		key, err := p.Key()
		if got := fmt.Sprintf("%s %d [%s] %s", p.Root, p.Parts, key, p.Verb); got != want || err != nil {
			t.Errorf("%s: got %q, %v, want %q", request, got, err, want)
		}
	}
}

func TestKey_RefusesWhatProxiesRewrite(t *testing.T) {
	for want, keys := range map[error]string{recordpath.ErrSegment: "a/ /a a//b a/./b a/.. a/%2e%2E/b", recordpath.ErrEncoding: "100% a/%zz"} {
		for key := range strings.FieldsSeq(keys) {
			for method, path := range map[string]string{"GET": "/text/" + key, "POST": "/text/" + key + "/splice"} {
				if _, err := recordpath.Parse(method, path).Key(); !errors.Is(err, want) {
					t.Errorf("%s %s: got %v, want %v", method, path, err, want)
				}
			}
		}
	}
}
