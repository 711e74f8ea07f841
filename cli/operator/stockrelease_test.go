package operator

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestReleaseAll_IsRefusedAfterLostWrites(t *testing.T) {
	for kind, refused := range map[string]bool{"frozen-stock": false, "lost-writes": true} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"problems":[{"kind":%q}]}`, kind)
		}))
		t.Cleanup(server.Close)
		if err := checkNoLostWrites(t.Context(), server.Client(), server.URL); (err != nil) != refused {
			t.Errorf("with the problem %s, the error is %v", kind, err)
		}
	}
}
