package contract

import (
	"iter"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/recordpath"
	"github.com/pangea-db/pangea/region"
)

// Role is a caller's level of privilege. Each role includes the privileges of the roles before it.
type Role uint8

const (
	RoleNone Role = iota
	RoleReader
	RoleWriter
	RoleEraser
	RoleOperator
	RolePeer // pseudo-role for routes that only other regions may use
)

// String returns the role's name as used in file names and responses.
func (r Role) String() string {
	return [...]string{"nobody", "reader", "writer", "eraser", "operator", "region"}[r]
}

// Kind determines the checks that precede a route's handler. Each kind includes the checks of the kinds before it.
type Kind uint8

const (
	Unchecked    Kind = iota // served in any state of the region
	AuditRead                // an operator's read, such as /digest; served even if the region is not ready
	Read                     // reads one record; refused unless the region is ready
	List                     // reads a page of records
	Feed                     // streams changes indefinitely
	ReadWithBody             // a read that is sent as POST
	PeerRequest              // a request from another region
	Batch                    // a batch of writes; this and the later kinds may change data
	PeerBatch                // a batch of writes from another region
	Write                    // a single write; the request is hashed to detect reuse of its idempotency key
)

// KeyPlace says where a request has keys that may be pinned to a region (I11). It is zero if there are none.
type KeyPlace uint8

const (
	InPath       KeyPlace = iota + 1
	InBatchLines          // see ParseLine
	InReadLines           // see ParseReadLine
	InSubject             // see ParseErasureSubject
	InListQuery           // see ParseListQuery
	InIndexQuery          // see ParseIndexRequest
	InFeedQuery           // see ParseChangesQuery
	InFilter              // the parameters key and prefix
)

// Routing says what a router does with a request.
type Routing uint8

const (
	AnyRegion  Routing = iota // it chooses a region, and fails over
	OwnRegion                 // it uses only its own region
	NotRouted                 // it refuses the request, which is for one specific region or could harm other clients
	RouterOnly                // it serves the request itself, and regions have no such route
)

// Group holds what applies to a path and to all paths below it, even to those that are no route.
type Group struct {
	Root                string
	ReadRole, WriteRole Role // required for GET and HEAD, and for all other methods
	AllowsPeers         bool // whether other regions may use the paths too
	Routing             Routing
	Format              format.Version // a router skips regions with an older format
	NoQuery             string         // if set, any query is refused with this advice
	hasNamesInPath      bool           // whether even an unknown path has a name or an ID, and so no key
	routes              []Route
}

// Route is one method on one path pattern. Routes are shared, and must not be modified.
type Route struct {
	*Group
	Method, Pattern  string
	Kind             Kind
	Keys             KeyPlace
	Class            region.Class              // 0 unless the route is that of a data class
	Operation        *Operation                // nil unless the route does the same as a line of a batch
	Parameters       []string                  // of the query
	ParameterFormats map[string]format.Version // of the parameters that are newer than the route
	StrictQuery      bool                      // whether the query has its own parser, which refuses all other parameters
}

// Allows reports whether the route serves method.
func (r *Route) Allows(method string) bool {
	return r.Method == method || r.Method == "GET" && method == "HEAD"
}

// Role returns the role that a request with the given method needs.
func (r *Route) Role(method string) Role {
	switch {
	case method == "GET" || method == "HEAD":
		return r.ReadRole
	case r.Operation != nil:
		return max(r.WriteRole, r.Operation.Role)
	}
	return r.WriteRole
}

// HasLines reports whether the body has one JSON object a line.
func (r *Route) HasLines() bool { return r.Keys == InBatchLines || r.Keys == InReadLines }

// RunsInOwnerRegion reports whether the request is served by the region that owns its handle (unique name).
func (r *Route) RunsInOwnerRegion() bool { return r.Class == region.Handle && r.Kind != List }

// Routes yields all routes of the table.
func Routes() iter.Seq[*Route] { return slices.Values(allRoutes) }

var allRoutes, regionRoutesByPath = indexRoutes()

func indexRoutes() (all []*Route, byPath map[recordpath.Route][]*Route) {
	byPath = map[recordpath.Route][]*Route{}
	for _, g := range groups {
		for _, r := range slices.Concat(g.routes, operationRoutes(g.Root)) {
			r.Group, r.Class, all = g, region.ClassNamed(g.Root), append(all, &r)
			if path := recordpath.Parse(r.Method, r.Pattern).Route; g.Routing != RouterOnly {
				byPath[path] = append(byPath[path], &r)
			}
		}
	}
	return all, byPath
}

// Match returns the route of a request, and the parts of its path. If only the method is wrong, it returns another route
// of that path. An unknown path gets a route without a Pattern, and is assumed to contain a key.
func Match(method, path string) (*Route, recordpath.Path) {
	parts := recordpath.Parse(method, path)
	if routes := regionRoutesByPath[parts.Route]; routes != nil {
		return routes[max(0, slices.IndexFunc(routes, func(r *Route) bool { return r.Allows(method) }))], parts
	}
	if at := slices.IndexFunc(allRoutes, func(r *Route) bool { return r.Routing == RouterOnly && r.Pattern == path }); at >= 0 {
		return allRoutes[at], parts
	}
	at := slices.IndexFunc(groups, func(g *Group) bool {
		rest, ok := strings.CutPrefix(strings.TrimPrefix(path, "/"), g.Root)
		return g.Root == "" || ok && (rest == "" || rest[0] == '/')
	})
	if groups[at].hasNamesInPath {
		return &Route{Group: groups[at]}, parts
	}
	return &Route{Group: groups[at], Keys: InPath}, parts
}
