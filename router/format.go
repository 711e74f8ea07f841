package router

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/request"
)

// errRegionBuildTooOld means that a request was not sent, because the region's build would misinterpret it.
var errRegionBuildTooOld = errors.New("runs an older build")

func (f *proxyRequest) olderBuildRefusal(region string) refusal {
	unknown := map[format.Version]string{
		format.Deletion: "deletions, X-Expires or If-Match", format.Atomic: "atomic batches", format.Erasure: "erasures", format.Stock: "stock",
		format.Conditional: "conditional writes, durations, /expire, counter.set, stock.set, pages of sets, filters of conflicts, unescaped slashes in keys or handles in plain batches",
	}[f.missingFormat]
	if f.isChangeFeed {
		unknown = "feed of changes"
	} else if f.isIndexQuery() {
		unknown = "indexes"
	}
	return refusal{503, "unavailable", "Nothing was done: region " + region + " runs an older build, which knows no " + unknown +
		", and no other region can take the request. Repeat it when that region is upgraded."}
}

// checkFormatSupported returns errRegionBuildTooOld if the region is too old for the request. It asks the region once per
// connection, because a downgrade restarts the region and closes its connections. Behind a proxy that keeps connections
// open, the health checks detect the downgrade instead.
func (f *proxyRequest) checkFormatSupported(u *upstream, c *conn) error {
	known := min(c.formatVersion, format.Version(u.formatVersion.Load()))
	if known >= format.Newest {
		return nil
	}
	needs, checksLines := max(f.formatOfURL(), f.formatOfHeaders()), f.mayHaveNewerLines()
	if needs <= known && !checksLines {
		return nil
	}
	if err := u.queryFormatVersion(c, f.deadline); err != nil {
		return err
	}
	lineIsTooNew := func(text []byte) bool {
		needs = f.formatOfLine(parseLineOptions(text))
		return needs > c.formatVersion
	}
	if needs > c.formatVersion || checksLines && c.formatVersion < format.Newest && f.anyBodyLineMatches(lineIsTooNew) {
		f.missingFormat = cmp.Or(needs, format.Newest) // a body that cannot be decompressed may need any format
		return errRegionBuildTooOld
	}
	return nil
}

// formatOfURL returns the format that a region needs for the method, path and query, or 0 if any will do.
func (f *proxyRequest) formatOfURL() format.Version {
	switch path := f.parsedPath(); {
	case path.HasSlash(), path.Verb == "expire",
		f.path == "/tags" && f.hasParameter("tags"),
		f.path == "/conflicts" && f.hasParameter("class", "key", "prefix"),
		path.Root == "tags" && path.Parts == 2 && f.hasParameter("limit", "after", "order", "has"):
		return format.Conditional
	case path.Root == "stock", path.Root == "release":
		return format.Stock
	case request.IsErasurePath(f.path):
		return format.Erasure
	case f.atomic != nonAtomicBatch:
		return format.Atomic
	case f.req.IsDelete() && request.DeletesRecord(http.MethodDelete, f.path):
		return format.Deletion
	}
	return 0
}

func (f *proxyRequest) hasParameter(names ...string) bool {
	query, err := url.ParseQuery(f.rawQuery())
	return err != nil || slices.ContainsFunc(names, query.Has)
}

// formatOfHeaders returns the format that a region needs for the headers. A read needs none: an older build ignores its
// If-None-Match, and the whole response is correct too.
func (f *proxyRequest) formatOfHeaders() format.Version {
	if f.readOnly {
		return 0
	}
	if len(f.req.Request.Header.Peek("If-Unmodified-Since")) > 0 { // an older build would write, instead of refusing
		return format.Conditional
	}
	return f.headerOptions().format()
}

func (f *proxyRequest) formatOfLine(l lineOptions) format.Version {
	switch {
	case l.Limit != nil, l.After != nil, l.Order != nil, l.Has != nil, strings.HasSuffix(l.Op, ".expire"), strings.HasSuffix(l.Op, ".set"),
		strings.HasPrefix(l.Op, "handle.") && f.atomic == nonAtomicBatch:
		return format.Conditional
	case strings.HasSuffix(l.Op, ".delete"):
		return max(format.Deletion, l.format())
	}
	return l.format()
}

// mayHaveNewerLines reports whether formatOfLine might require a format for a line of the body. It is a cheap substring
// search with false positives, which avoids parsing most bodies.
func (f *proxyRequest) mayHaveNewerLines() bool {
	signs := []string{`\u`, `.delete"`, `xpire`, `.set"`, `_match"`, `handle.`}
	if f.path == "/read" {
		signs = []string{`\u`, `limit"`, `after"`, `order"`, `has"`}
	} else if f.path != "/batch" {
		return false
	}
	return len(f.req.Request.Header.ContentEncoding()) > 0 ||
		slices.ContainsFunc(signs, func(sign string) bool { return bytes.Contains(f.body, []byte(sign)) })
}

// writeOptions holds the conditions and the expiry of a write, from its headers or its line. Absent ones are nil.
type writeOptions struct {
	IfMatch     *string `json:"if_match"`
	IfNoneMatch *string `json:"if_none_match"`
	Expires     *string
}

// lineOptions holds the members of a line of /batch or /read that not every build understands.
type lineOptions struct {
	writeOptions
	Op                       string
	Limit, After, Order, Has json.RawMessage
}

func parseLineOptions(text []byte) (l lineOptions) {
	_ = json.Unmarshal(text, &l) // every build refuses a malformed line
	return l
}

func (f *proxyRequest) headerOptions() writeOptions {
	header := func(name string) *string {
		if values := f.req.Request.Header.PeekAll(name); len(values) > 0 {
			return new(string(bytes.Join(values, []byte(","))))
		}
		return nil
	}
	return writeOptions{header("If-Match"), header("If-None-Match"), header("X-Expires")}
}

// isConditional reports whether the write requires that its record is absent or unchanged.
func (o writeOptions) isConditional() bool {
	return o.IfNoneMatch != nil || o.IfMatch != nil && *o.IfMatch != "*"
}

func (o writeOptions) format() format.Version {
	switch {
	case o.isConditional(), o.Expires != nil && !isExpiryOfOlderBuilds(*o.Expires):
		return format.Conditional
	case o.IfMatch != nil, o.Expires != nil:
		return format.Deletion
	}
	return 0
}

// isExpiryOfOlderBuilds reports whether every build that has expiry accepts this form of it.
func isExpiryOfOlderBuilds(value string) bool {
	_, err := time.Parse(time.RFC3339, strings.Replace(strings.ToUpper(value), " ", "T", 1))
	if err != nil {
		_, err = time.Parse(http.TimeFormat, value)
	}
	return err == nil || strings.EqualFold(value, "never")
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
