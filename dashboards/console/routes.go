package console

import (
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pangea-db/pangea/internal/problem"
)

// pageAssets holds the files of the web page. The directory page/ is hand-written, and `task console` builds dist/ from
// charts/.
//
//go:embed page dist/charts.js dist/charts.css dist/land.svg
var pageAssets embed.FS

// contentSecurityPolicy lets the page load resources only from this router.
const contentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

func (c *Console) newMux() http.Handler {
	mux := http.NewServeMux()
	for pattern, handler := range c.routeTable() {
		mux.Handle(pattern, handler)
	}
	mux.HandleFunc("GET /{$}", serveIndex) // the router passes "/" to the console only for requests from browsers
	mux.HandleFunc("GET /console/{$}", serveIndex)
	mux.HandleFunc("/console", c.serveUnknownRoute)
	mux.HandleFunc("/console/", c.serveUnknownRoute)
	return mux
}

// routeTable returns the console's handlers by http.ServeMux pattern.
func (c *Console) routeTable() map[string]http.Handler {
	file := http.StripPrefix("/console", http.FileServerFS(noDirectoriesFS{pageAssets}))
	routes := map[string]http.Handler{
		"GET /console":             http.HandlerFunc(serveIndex),
		"GET /console/page/{file}": file,
		"GET /console/dist/{file}": file,
		"GET /console/events":      http.HandlerFunc(c.serveEvents),

		"GET /console/note/{region}":  c.withAccessCheck(c.serveDemoText),
		"POST /console/note/{region}": c.withAccessCheck(c.serveDemoTextEdit),

		"GET /console/records":          c.withAccessCheckAndConcurrencyLimit(c.serveRecordList),
		"GET /console/record":           c.withAccessCheckAndConcurrencyLimit(c.serveRecord),
		"POST /console/record/{region}": c.withAccessCheckAndConcurrencyLimit(c.serveWrite),
		"GET /console/lost":             c.withAccessCheckAndConcurrencyLimit(c.serveConflicts),
		"POST /console/restore/{id}":    c.withAccessCheckAndConcurrencyLimit(c.serveRestoreLostWrite),
		"GET /console/owners":           c.withAccessCheckAndConcurrencyLimit(c.fanOutHandler("/world")),
		"GET /console/erasures":         c.withAccessCheckAndConcurrencyLimit(c.fanOutHandler("/erasures")),
	}
	if c.cfg.GenerateLoad != nil {
		routes["POST /console/load"] = c.withAccessCheck(c.load.handler(c.load.start))
		routes["DELETE /console/load"] = c.withAccessCheck(c.load.handler(c.load.stop))
	}
	if c.cfg.ChaosProgram != "" {
		routes["POST /console/faults"] = c.withAccessCheck(c.serveFault)
	}
	return routes
}

func serveIndex(w http.ResponseWriter, r *http.Request) {
	http.ServeFileFS(w, r, pageAssets, "page/console.html")
}

// serveUnknownRoute responds with 404 or 405 to a request that matches no route.
func (c *Console) serveUnknownRoute(w http.ResponseWriter, r *http.Request) {
	allowed := []string{"GET", "HEAD"}
	switch {
	case r.URL.Path == "/console/faults" && c.cfg.ChaosProgram != "":
		allowed = []string{"POST"}
	case r.URL.Path == "/console/load" && c.cfg.GenerateLoad != nil:
		allowed = []string{"POST", "DELETE"}
	case strings.HasPrefix(r.URL.Path, "/console/record/"), strings.HasPrefix(r.URL.Path, "/console/restore/"):
		allowed = []string{"POST"}
	case r.URL.Path == "/console/faults", r.URL.Path == "/console/load":
		allowed = []string{r.Method} // the route is disabled, so respond with 404 for any method
	case strings.HasPrefix(r.URL.Path, "/console/note/"):
		allowed = append(allowed, "POST")
	}
	if !slices.Contains(allowed, r.Method) {
		w.Header().Set("Allow", strings.Join(allowed, ", "))
		problem.Write(w, http.StatusMethodNotAllowed, "wrong-method", fmt.Sprintf("Use %s here.", strings.Join(allowed, " or ")))
		return
	}
	problem.Write(w, http.StatusNotFound, "no-route", "The console is at /console, and /openapi.json lists its routes. Only a local stack has faults and load.")
}

// noDirectoriesFS is a file system that hides directories, to prevent directory listings.
type noDirectoriesFS struct{ fs.FS }

func (f noDirectoriesFS) Open(name string) (fs.File, error) {
	if info, err := fs.Stat(f.FS, name); err == nil && info.IsDir() {
		return nil, fs.ErrNotExist
	}
	return f.FS.Open(name)
}

// ServeHTTP serves /console and the paths below it.
func (c *Console) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Security-Policy", contentSecurityPolicy)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Cache-Control", "no-cache")
	c.routes.ServeHTTP(w, r)
}

// serveEvents streams the ClusterInfo and then one Snapshot per second as server-sent events. With ?follow=false it
// sends only the buffered snapshots. The page polls that way, because browsers allow only six connections per host.
func (c *Console) serveEvents(w http.ResponseWriter, r *http.Request) {
	last, _ := strconv.ParseInt(r.Header.Get("Last-Event-ID"), 10, 64)
	missed, next, ok := c.hub.subscribe(last)
	if !ok {
		problem.Write(w, http.StatusServiceUnavailable, "too-many-watchers", fmt.Sprintf("The router stops, or %d pages watch already: close one.", maxWatchers))
		return
	}
	defer c.hub.unsubscribe(next)
	world, err := json.Marshal(c.describeCluster(c.cfg.Trust.RoleFromContext(r.Context())))
	if err != nil {
		panic(err) // a struct of strings and numbers always encodes
	}
	w.Header().Set("Content-Type", "text/event-stream")
	out := http.NewResponseController(w)
	emit := func(format string, args ...any) bool {
		_ = out.SetWriteDeadline(time.Now().Add(sendTimeout)) // the error is ignored, because not every ResponseWriter supports deadlines
		_, err := fmt.Fprintf(w, format, args...)
		return err == nil && out.Flush() == nil
	}
	ok = emit("event: world\ndata: %s\n\n", world)
	for _, m := range missed {
		ok = ok && emit("id: %d\nevent: snapshot\ndata: %s\n\n", m.id, m.data)
	}
	if r.URL.Query().Get("follow") == "false" {
		c.hub.recordBrowserPoll()
		return
	}
	for ok {
		select {
		case m, more := <-next:
			ok = more && emit("id: %d\nevent: snapshot\ndata: %s\n\n", m.id, m.data)
		case <-r.Context().Done():
			return
		}
	}
}

// sendTimeout is how long a watcher may take to read one message.
const sendTimeout = 10 * time.Second
