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

// RequiredFormat returns the oldest data format version that supports the request, or 0 if every build supports it.
func (r Request) RequiredFormat() format.Version {
	isDuration := strings.TrimRight(r.Expires, "smhd") != r.Expires
	if isDuration || r.IfMatchETag != "" || r.IfNoneMatch != "" {
		return max(r.MinFormat, format.Conditional)
	}
	deletesRecord := r.Method == http.MethodDelete && !strings.HasPrefix(r.Path, "/handle/") // Every build can release a handle.
	if r.Expires != "" || r.IfMatch || deletesRecord {
		return max(r.MinFormat, format.Deletion)
	}
	return r.MinFormat
}
