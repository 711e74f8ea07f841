package request

import (
	"math"
	"net/http"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/internal/format"
)

// A server advertises its data format version in the FormatHeader of its response to HealthPath. Clients check it
// before using a newer feature, because older builds ignore headers such as X-Expires and write anyway.
//
// Other paths do not reveal a router's own version, because the router forwards the region's header.
const (
	FormatHeader = "X-Format"
	HealthPath   = "/healthz"
)

// ParseFormat reads the value of FormatHeader. It returns 0 for a build that sends none.
func ParseFormat(header string) format.Version {
	n, _ := strconv.Atoi(header)
	return format.Version(min(max(n, 0), math.MaxUint8))
}

// DeletesRecord reports whether a request deletes a record, which older builds do not support. DELETE /handle/… does
// not count: it releases a unique name, and every build supports it.
func DeletesRecord(method, path string) bool {
	return method == http.MethodDelete && !strings.HasPrefix(path, "/handle/")
}

// RequiredFormat returns the oldest data format version that supports the request, or 0 if every build supports it.
func (r Request) RequiredFormat() format.Version {
	isDuration := strings.TrimRight(r.Expires, "smhd") != r.Expires
	if isDuration || r.IfMatchETag != "" || r.IfNoneMatch != "" {
		return max(r.MinFormat, format.Conditional)
	}
	if r.Expires != "" || r.IfMatch || DeletesRecord(r.Method, r.Path) {
		return max(r.MinFormat, format.Deletion)
	}
	return r.MinFormat
}
