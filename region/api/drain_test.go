package api_test

import (
	"testing"

	"github.com/pangea-db/pangea/tests/kit/fakeregion"
)

func TestDrain_KeepsTheRegionReadyAndRefusesOtherSites(t *testing.T) {
	takeSteps(t, serve(t, fakeregion.New("us")),
		step{Do: "POST /drain", Header: with("Sec-Fetch-Site", "cross-site"), Status: 403, Problem: "cross-origin"},
		step{Do: "POST /drain?undo=true", Status: 400, Problem: "malformed"},
		step{Do: "POST /drain", Status: 200, Raw: `"drained":true`},
		step{Do: "GET /readyz", Status: 200},
		step{Do: "DELETE /drain", Status: 200, Raw: `"drained":false`},
	)
}
