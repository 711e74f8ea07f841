package httpserver

import "strings"

// ParseRequestTarget returns the request target uri in the form /path?query, and the path alone. It also accepts the absolute
// form http://host/path?query (RFC 9112, 3.2.2). It does not decode escapes.
func ParseRequestTarget(uri string) (target, path string) {
	if _, rest, absolute := strings.Cut(uri, "://"); absolute && !strings.HasPrefix(uri, "/") {
		host := strings.IndexAny(rest+"/", "/?")
		if uri = rest[host:]; !strings.HasPrefix(uri, "/") {
			uri = "/" + uri
		}
	}
	path, _, _ = strings.Cut(uri, "?")
	return uri, path
}
