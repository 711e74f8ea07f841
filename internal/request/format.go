package request

import (
	"math"
	"net/http"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/internal/format"
)

// Older builds ignore the headers X-Expires and If-Match, and write all the same. So a request that needs a format is sent only
// to a region or router that has told it, in the header FormatHeader of the answer to HealthPath. A router answers that path
// itself: on any other, it may pass on the header of a region that is newer than itself.
const (
	FormatHeader = "X-Format"
	HealthPath   = "/healthz"
)

// ParseFormat reads the value of FormatHeader. It returns 0 for a build that sends none.
func ParseFormat(header string) format.Version {
	n, _ := strconv.Atoi(header)
	return format.Version(min(max(n, 0), math.MaxUint8))
}

// Deletes reports whether a request deletes a record. Every build releases handles.
func Deletes(method, path string) bool {
	return method == http.MethodDelete && !strings.HasPrefix(path, "/handle/")
}

// Needs returns the oldest format whose regions and routers understand r, or 0 if all do.
func (r Request) Needs() format.Version {
	if r.Expires != "" || r.IfMatch || Deletes(r.Method, r.Path) {
		return max(r.LineFormat, format.Deletion)
	}
	return r.LineFormat
}
