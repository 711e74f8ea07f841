package trust

import (
	"net/http"
	"strings"
)

// accessRule gives the roles required for a path and all paths below it.
type accessRule struct {
	path                string
	readRole, writeRole Role // role required for GET and HEAD requests, and role required for all other methods
	allowPeers          bool // whether other regions may use the path too
}

// accessRules returns the rules for regions, routers and the witness. The first matching rule applies.
func accessRules() []accessRule {
	return []accessRule{
		{"profile", RoleReader, RoleWriter, false},
		{"counter", RoleReader, RoleWriter, false},
		{"tags", RoleReader, RoleWriter, false},
		{"prefs", RoleReader, RoleWriter, false},
		{"text", RoleReader, RoleWriter, false},
		{"handle", RoleReader, RoleWriter, true}, // Peers need access to forward requests to the region that owns a handle (unique name).
		{"stock", RoleReader, RoleWriter, false},
		{"batch", RoleReader, RoleWriter, false},
		{"read", RoleReader, RoleReader, false},
		{"index", RoleReader, RoleReader, false},
		{"changes", RoleReader, RoleReader, false},
		{"ticket", RoleReader, RoleReader, false},
		{"conflicts", RoleReader, RoleOperator, false},
		{"erasures", RoleEraser, RoleEraser, false},

		{"release", RoleOperator, RoleOperator, false},
		{"freeze", RoleOperator, RoleOperator, false},
		{"drain", RoleOperator, RoleOperator, false},
		{"healthz", RoleNone, RoleReader, true},
		{"readyz", RoleNone, RoleReader, true},
		{"status", RoleReader, RoleReader, true},
		{"world", RoleReader, RoleOperator, false},
		{"digest", RoleReader, RoleReader, false},
		{"ledger", RoleReader, RoleReader, false},
		{"metrics", RoleReader, RoleReader, false},
		{"openapi.json", RoleReader, RoleReader, false},

		{"log", RoleOperator, RoleOperator, true},
		{"snapshot", RoleOperator, RoleOperator, true},
		{"claim", RolePeer, RolePeer, true},
		{"reserve", RolePeer, RolePeer, true},
		{"settle", RolePeer, RolePeer, true},

		{"give", RolePeer, RolePeer, true},
		{"console/note", RoleReader, RoleWriter, false},
		{"console/record", RoleReader, RoleWriter, false},
		{"console/erasures", RoleEraser, RoleEraser, false},
		{"console", RoleReader, RoleOperator, false},
		{"router", RoleReader, RoleOperator, false},
	}
}

// RequiredRole returns the role that a request needs, and whether other regions may send it. For a path without a rule,
// knownPath is false and a default role is returned, so that only authorized callers see the 404.
func RequiredRole(method, path string) (role Role, peersAllowed, knownPath bool) {
	found := accessRule{readRole: RoleReader, writeRole: RoleWriter}
	path = strings.TrimPrefix(path, "/")
	for _, r := range accessRules() {
		if rest, ok := strings.CutPrefix(path, r.path); ok && (rest == "" || rest[0] == '/') {
			found = r
			break
		}
	}
	if method == http.MethodGet || method == http.MethodHead {
		return found.readRole, found.allowPeers, found.path != ""
	}
	return found.writeRole, found.allowPeers, found.path != ""
}
