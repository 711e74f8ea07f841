package api

import (
	"testing"

	"github.com/pangea-db/pangea/internal/httpserver"
)

// Clients retry a 503, but not the 400 that other errors of reading get.
func TestReadErrorProblem_OverloadIsBusy(t *testing.T) {
	for _, err := range []error{httpserver.ErrTooManyConns, httpserver.ErrBodyQueueTimeout} {
		if got := readErrorProblem(err); got.problemType != problemBusy {
			t.Errorf("%q is refused with %+v, want 503 busy", err, got)
		}
	}
}
