package router

import (
	"net/http"

	"github.com/pangea-db/pangea/internal/request"
)

const readyPath = "/readyz"

// readiness is a region's answer to a good check.
type readiness struct {
	header http.Header
	body   []byte
}

// tellReady answers /readyz with the last good check of the current region, and reports whether it did. Passed on, the request would
// wait behind those of clients, and a load balancer would take a busy router for a dead one.
func (f *flight) tellReady() bool {
	if f.path != readyPath || !f.req.IsGet() && !f.req.IsHead() {
		return false
	}
	t, ok := f.world.pick("", nil)
	if !ok {
		return false
	}
	last := t.readiness.Load()
	if last == nil {
		return false
	}
	for _, name := range []string{"Content-Type", "Cache-Control", "X-Served-By", request.FormatHeader} {
		if value := last.header.Get(name); value != "" {
			f.req.Response.Header.Set(name, value)
		}
	}
	f.req.SetBody(last.body)
	return true
}
