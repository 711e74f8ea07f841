package router

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/valyala/fasthttp"
)

const drainPath = "/router/drain/"

// serveDrain handles POST and DELETE of /router/drain/{region}, and responds with the router's status.
func (r *Router) serveDrain(req *fasthttp.RequestCtx, name string) {
	if !req.IsPost() && !req.IsDelete() {
		req.Response.Header.Set("Allow", "POST, DELETE")
		refuse(req, refusal{405, "wrong-method", "POST drains a region, DELETE ends that. GET /router/status shows which are drained."})
		return
	}
	if err := r.allowedOrigins.Check(req); err != nil {
		refuse(req, refusal{403, "cross-origin", fmt.Sprintf("Send the request from a page of this host or from a program, or add the page's origin to origins in topology.yaml: %v.", err)})
		return
	}
	if refusal := r.table.setDrained(name, req.IsPost()); refusal != nil {
		refuse(req, *refusal)
		return
	}
	writeJSON(req, r.table.status())
}

// setDrained starts or ends the drain of the named region. If it returns a refusal, nothing has changed.
func (w *regionTable) setDrained(name string, on bool) *refusal {
	w.mu.Lock()
	defer w.mu.Unlock()
	i := w.indexOf(name)
	if i < 0 {
		return &refusal{404, "no-region", fmt.Sprintf("There is no region %.20q: the regions are %s.", name, strings.Join(w.names(), ", "))}
	}
	others := slices.Concat(w.regions[:i], w.regions[i+1:])
	takesClients := func(r *region) bool {
		return r.ready && !w.drainedRegions[r.name] && (!r.isStale() || w.regions[i].isStale())
	}
	if on && !slices.ContainsFunc(others, takesClients) {
		return &refusal{409, "last-region", "No other region can take the clients of " + name + ": each is drained, stale or not ready. Let one of them serve first."}
	}
	if w.drainedRegions[name] != on {
		w.drainedRegions[name] = on
		w.cfg.Log.Info("drain changed", "peer", name, "drained", on)
		w.updateCurrentRegion(time.Now())
	}
	return nil
}

// followRegionDrain starts or ends the drain of region i if the region reports a new order. The first report ends no
// drain, because it may be older than one that was sent to this router.
func (w *regionTable) followRegionDrain(i int, mark string, stopping bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	r, on := w.regions[i], strings.HasPrefix(mark, "true")
	isNew := on
	if r.drainMark != nil {
		isNew = mark != "" && mark != *r.drainMark
	}
	if isNew && w.drainedRegions[r.name] != on {
		w.drainedRegions[r.name] = on
		w.cfg.Log.Info("drain changed", "peer", r.name, "drained", on)
	}
	r.drainMark, r.stopping = &mark, stopping
}

// markStopping begins a planned move away from region i, which has refused a write because it is shutting down.
func (w *regionTable) markStopping(i int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.regions[i].stopping = true
	w.updateCurrentRegion(time.Now())
}
