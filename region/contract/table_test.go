package contract

import (
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
)

func TestOperations_AreServedAsDeclared(t *testing.T) {
	for _, o := range operations {
		if CheckRole(o.Role, o.Op) != nil || CheckRole(o.Role-1, o.Op) == nil {
			t.Errorf("%s shares its Op with an operation of another role, but regions check roles by Op", o.Name)
		}
		if o.route != "" && o.Op.SetsValue() {
			t.Errorf("%s has a route, but the service sets values only in batches", o.Name)
		}
		if o.body == inQuery && o.Op != region.ReleaseHandle {
			t.Errorf("%s takes a query, which ParseBody does not read", o.Name)
		}
	}
}

func TestMatch_FindsKeysWithSlashes(t *testing.T) {
	for want := range Routes() {
		if want.Class == 0 || !strings.Contains(want.Pattern, "{key}") {
			continue
		}
		if got, path := Match(want.Method, strings.Replace(want.Pattern, "{key}", "a/b", 1)); got != want || path.EscapedKey != "a/b" {
			t.Errorf("%s %s has the key %q: add its class to internal/recordpath", want.Method, want.Pattern, path.EscapedKey)
		}
	}
}

func TestMatch_AssumesAKeyInMostUnknownPaths(t *testing.T) {
	for path, want := range map[string]KeyPlace{"/profiles/a": InPath, "/counter/a/add": InPath, "/conflicts/a": 0, "/index/a/b": 0} {
		if got, _ := Match("POST", path); got.Keys != want {
			t.Errorf("%s: got %d, want %d", path, got.Keys, want)
		}
	}
}
