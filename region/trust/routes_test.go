package trust_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/openapitest"
)

func TestNeeds_KnowsEveryRoute(t *testing.T) {
	for _, route := range openapitest.Read(t).Routes("data", "accounts", "peers", "router") {
		method, path, _ := strings.Cut(route, " ")
		if _, _, known := trust.RequiredRole(method, path); !known {
			t.Errorf("routes.go gives %s no role", route)
		}
	}
}

// Servers find routes under several spellings. None needs less than the usual one.
func TestNeeds_OfOtherSpellings(t *testing.T) {
	for request, want := range map[string]trust.Role{
		"GET log/us": trust.RoleOperator, "HEAD /snapshot": trust.RoleOperator, "POST /console/%66aults": trust.RoleOperator, "POST /console//faults": trust.RoleOperator,
		"POST /console/notes": trust.RoleOperator, "get /profile/a": trust.RoleWriter, "GET /healthzz": trust.RoleReader, "GET //healthz": trust.RoleReader, "POST /reader": trust.RoleWriter,
	} {
		method, path, _ := strings.Cut(request, " ")
		if got, _, _ := trust.RequiredRole(method, path); got != want {
			t.Errorf("%s needs the role %s, want %s", request, got, want)
		}
	}
}

// The table as docs/security.md has it: who may read, who may write, and whether other regions may.
func TestNeeds_IsWhatTheManualSays(t *testing.T) {
	for want, paths := range map[string]string{
		"reader writer false":     "profile/a counter/a/incr tags/a prefs/a text/a batch console/note console/record/us",
		"reader writer true":      "handle/a",
		"reader reader false":     "read digest ledger metrics openapi.json",
		"reader reader true":      "status",
		"reader operator false":   "conflicts/us-1/restore world console console/faults console/load console/restore/us-1 router/drain/us",
		"nobody reader true":      "healthz readyz",
		"operator operator true":  "log/us snapshot",
		"operator operator false": "freeze drain",
		"region region true":      "claim reserve settle",
		"eraser eraser false":     "erasures erasures/preview erasures/1 console/erasures",
	} {
		for path := range strings.FieldsSeq(paths) {
			read, peers, _ := trust.RequiredRole("GET", "/"+path)
			write, _, _ := trust.RequiredRole("POST", "/"+path)
			if got := fmt.Sprint(read, write, peers); got != want {
				t.Errorf("/%s: got %s, want %s", path, got, want)
			}
		}
	}
}
