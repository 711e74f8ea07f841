package router

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/request"
)

// errRegionBuildTooOld means that a request was not sent, because the region's build would misinterpret it.
var errRegionBuildTooOld = errors.New("runs an older build")

func (f *proxyRequest) olderBuildRefusal(region string) refusal {
	_, unknown := f.requiredFormat()
	if f.isChangeFeed {
		unknown = "feed of changes"
	}
	return refusal{503, "unavailable", "Nothing was done: region " + region + " runs an older build, which knows no " + unknown +
		", and no other region can take the request. Repeat it when that region is upgraded."}
}

// requiredFormat returns the data format version that a region must support to serve this request. It also describes
// that version's features, for error messages.
func (f *proxyRequest) requiredFormat() (version format.Version, features string) {
	switch {
	case request.IsErasurePath(f.path):
		return format.Erasure, "erasures"
	case f.path == "/stock", strings.HasPrefix(f.path, "/stock/"), strings.HasPrefix(f.path, "/release/"):
		return format.Stock, "stock"
	case f.atomic != nonAtomicBatch:
		return format.Atomic, "atomic batches"
	}
	return format.Deletion, "deletions, X-Expires or If-Match"
}

// checkFormatSupported returns errRegionBuildTooOld if the region is too old for the request. It asks the region once per
// connection, because a downgrade restarts the region and closes its connections. Behind a proxy that keeps connections
// open, the health checks detect the downgrade instead.
func (f *proxyRequest) checkFormatSupported(u *upstream, c *conn) error {
	needs, _ := f.requiredFormat()
	if f.readOnly && needs < format.Erasure || min(c.formatVersion, format.Version(u.formatVersion.Load())) >= needs {
		return nil
	}
	byHead := needs > format.Deletion || f.needsDeleteOrExpirySupport()
	if !byHead && !f.batchMayNeedDeleteOrExpirySupport() {
		return nil
	}
	if err := u.queryFormatVersion(c, f.deadline); err != nil {
		return err
	}
	if c.formatVersion < needs && (byHead || f.anyBodyLineMatches(lineNeedsDeleteOrExpirySupport)) {
		return errRegionBuildTooOld
	}
	return nil
}

// needsDeleteOrExpirySupport reports whether the request deletes a record or has X-Expires or If-Match. Regions older
// than format.Deletion do not support these.
func (f *proxyRequest) needsDeleteOrExpirySupport() bool {
	head := &f.req.Request.Header
	return head.IsDelete() && request.DeletesRecord(http.MethodDelete, f.path) ||
		len(head.PeekAll("X-Expires")) > 0 || len(head.PeekAll("If-Match")) > 0
}

// batchMayNeedDeleteOrExpirySupport reports whether a batch might contain a deletion, an expiry or an if_match condition. It
// is a cheap substring search with false positives, which avoids parsing most batches.
func (f *proxyRequest) batchMayNeedDeleteOrExpirySupport() bool {
	if f.path != "/batch" {
		return false
	}
	has := func(text string) bool { return bytes.Contains(f.body, []byte(text)) }
	return len(f.req.Request.Header.ContentEncoding()) > 0 || has(`.delete"`) || has(`xpires"`) || has(`_match"`) || has(`\u`)
}

// lineNeedsDeleteOrExpirySupport reports whether one write of a batch is a deletion, or has an expiry or an if_match
// condition. It returns false for invalid JSON, which every build refuses.
func lineNeedsDeleteOrExpirySupport(text []byte) bool {
	var members map[string]json.RawMessage
	var op string
	_ = json.Unmarshal(text, &members)
	_ = json.Unmarshal(members["op"], &op)
	return strings.HasSuffix(op, ".delete") || members["expires"] != nil || members["if_match"] != nil
}

// queryFormatVersion asks the region for its data format version with GET /healthz, and stores the version in the connection.
func (u *upstream) queryFormatVersion(c *conn, deadline time.Time) error {
	safeToRetry := c.requestRetryable
	if _, err := u.beginRoundTrip(c, deadline, true); err != nil {
		return err
	}
	if !c.sendIfUsable([]byte("GET " + request.HealthPath + " HTTP/1.1\r\nHost: " + u.addr + "\r\n\r\n")) {
		return errConnClosed
	}
	var resp fasthttp.Response
	switch err := c.receive(&resp); {
	case err != nil:
		return err
	case resp.StatusCode() != http.StatusOK:
		return fmt.Errorf("responds with %d to %s", resp.StatusCode(), request.HealthPath)
	case resp.ConnectionClose() || c.reader.Buffered() > 0:
		return errConnClosed
	}
	c.formatVersion = request.ParseFormat(string(resp.Header.Peek(request.FormatHeader)))
	_, err := u.beginRoundTrip(c, deadline, safeToRetry)
	return err
}
