package router

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/internal/httpserver"
)

func TestReadBody_NamesTheLimitOfTheRoute(t *testing.T) {
	s := newStage(t)
	for route, limit := range map[string]int{
		"PUT /profile/a": 64 << 10, "POST /text/a/expire": 64 << 10, "POST /text/a/b/splice?x": 256 << 10, "POST /batch": 8 << 20,
	} {
		_, body := s.raw(route + " HTTP/1.1\r\nHost: h\r\nContent-Length: 9000000\r\n\r\nx")
		if !strings.Contains(body, fmt.Sprintf("at most %d bytes here", limit)) {
			t.Errorf("%s: got %s, want the limit %d", route, body, limit)
		}
	}
}

// Clients retry a 503, but not the 400 that other errors of reading get.
func TestRefusalForReadError_OverloadIsBusy(t *testing.T) {
	for _, err := range []error{httpserver.ErrTooManyConns, httpserver.ErrBodyQueueTimeout, httpserver.ErrNoMemory} {
		if got := refusalForReadError(err); got.status != http.StatusServiceUnavailable || got.problemType != "busy" {
			t.Errorf("%q is refused with %+v, want 503 busy", err, got)
		}
	}
}
