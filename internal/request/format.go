package request

import (
	"math"
	"net/http"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/internal/format"
)

// Older builds ignore the headers X-Expires and If-Match, and write anyway. So a request that needs a format is sent
// only to a region or router that advertises the format in the FormatHeader of its response to HealthPath. A router
// serves that path itself; on any other path it may forward the header of a region that is newer than the router.
const (
	FormatHeader = "X-Format"
	HealthPath   = "/healthz"
)

// ParseFormat reads the value of FormatHeader. It returns 0 for a build that sends none.
func ParseFormat(header string) format.Version {
	n, _ := strconv.Atoi(header)
	return format.Version(min(max(n, 0), math.MaxUint8))
}

// DeletesRecord reports whether a request deletes a record. The release of a handle, which every build supports, does
// not count.
func DeletesRecord(method, path string) bool {
	return method == http.MethodDelete && !strings.HasPrefix(path, "/handle/")
}

// RequiredFormat returns the oldest format that supports r, or 0 if every build supports r.
func (r Request) RequiredFormat() format.Version {
	if r.Expires != "" || r.IfMatch || DeletesRecord(r.Method, r.Path) {
		return max(r.LineFormat, format.Deletion)
	}
	return r.LineFormat
}
