package trust

import (
	"net/http"
	"strings"
)

// route says who may use a path and all below it.
type route struct {
	path        string
	read, write Role // for GET and HEAD, and for all other methods
	peers       bool // other regions may use it too
}

// routes are those of regions, routers and the witness. The first that matches counts.
func routes() []route {
	return []route{
		{"profile", Reader, Writer, false},
		{"counter", Reader, Writer, false},
		{"tags", Reader, Writer, false},
		{"prefs", Reader, Writer, false},
		{"text", Reader, Writer, false},
		{"handle", Reader, Writer, true}, // they forward requests of their clients
		{"stock", Reader, Writer, false},
		{"batch", Reader, Writer, false},
		{"read", Reader, Reader, false},
		{"changes", Reader, Reader, false},
		{"ticket", Reader, Reader, false},
		{"conflicts", Reader, Operator, false},
		{"erasures", Operator, Operator, false},

		{"release", Operator, Operator, false},
		{"freeze", Operator, Operator, false},
		{"healthz", Nobody, Reader, true},
		{"readyz", Nobody, Reader, true},
		{"status", Reader, Reader, true},
		{"world", Reader, Operator, false},
		{"digest", Reader, Reader, false},
		{"ledger", Reader, Reader, false},
		{"metrics", Reader, Reader, false},
		{"openapi.json", Reader, Reader, false},

		{"log", Operator, Operator, true},
		{"snapshot", Operator, Operator, true},
		{"reserve", Peers, Peers, true},
		{"settle", Peers, Peers, true},

		{"give", Peers, Peers, true},
		{"console/note", Reader, Writer, false},
		{"console/record", Reader, Writer, false},
		{"console/erasures", Operator, Operator, false},
		{"console", Reader, Operator, false},
		{"router", Reader, Operator, false},
	}
}

// Needs returns the role that a request needs, and whether other regions may send it. known is false for a path that the table
// lacks: there is no such route, and the role is that which may be told so.
func Needs(method, path string) (role Role, peers, known bool) {
	found := route{read: Reader, write: Writer}
	path = strings.TrimPrefix(path, "/")
	for _, r := range routes() {
		if rest, ok := strings.CutPrefix(path, r.path); ok && (rest == "" || rest[0] == '/') {
			found = r
			break
		}
	}
	if method == http.MethodGet || method == http.MethodHead {
		return found.read, found.peers, found.path != ""
	}
	return found.write, found.peers, found.path != ""
}
