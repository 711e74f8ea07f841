package router

import (
	"net/http"

	"github.com/pangea-db/pangea/internal/request"
)

const readyPath = "/readyz"

// readyResponse is a region's response to a passed health check.
type readyResponse struct {
	header http.Header
	body   []byte
}

// serveCachedReadiness responds to /readyz with the cached response of the current region's last successful health
// check, and reports whether it did. A forwarded request would queue behind client requests, and a load balancer would
// mistake a busy router for a dead one.
func (f *proxyRequest) serveCachedReadiness() bool {
	if f.path != readyPath || !f.req.IsGet() && !f.req.IsHead() {
		return false
	}
	t, ok := f.table.pickRegion("", nil)
	if !ok {
		return false
	}
	last := t.lastReadyResponse.Load()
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
