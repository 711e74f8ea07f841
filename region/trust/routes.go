package trust

import (
	"net/http"
	"strings"
)

// accessRule gives the roles required for a path and all paths below it.
type route struct {
	path        string
	read, write Role // roles required for GET and HEAD, and for all other methods
	peers       bool // whether other regions may use the path too
}

// accessRules returns the rules for regions, routers and the witness. The first matching rule applies.
func routes() []route {
	return []route{
		{"profile", Reader, Writer, false},
		{"counter", Reader, Writer, false},
		{"tags", Reader, Writer, false},
		{"prefs", Reader, Writer, false},
		{"text", Reader, Writer, false},
		{"handle", Reader, Writer, true}, // Peers forward their clients' requests to a handle's owner.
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

// RequiredRole returns the role that a request needs, and whether other regions may send it. If no rule matches, known
// is false and role is the role needed to receive the 404.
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
