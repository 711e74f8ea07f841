package api

import (
	"testing"

	"github.com/pangea-db/pangea/region/contract"
)

func TestHandlers_AreThoseOfTheTable(t *testing.T) {
	a := New(Config{}, Backends{})
	unused := a.handlers()
	for r := range contract.Routes() {
		if served := a.endpoints[r] != nil; served == (r.Routing == contract.RouterOnly) {
			t.Errorf("%s %s has a handler: %t", r.Method, r.Pattern, served)
		}
		delete(unused, r.Method+" "+r.Pattern)
	}
	for route := range unused {
		t.Errorf("the table lacks %s", route)
	}
}
