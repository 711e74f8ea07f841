package router

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region/contract"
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

// maxScannedBodyBytes is the size above which asking a region for its format is cheaper than finding that of all lines.
const maxScannedBodyBytes = 4 << 10

// checkFormatSupported returns errRegionBuildTooOld if the region is too old for the request. It asks the region once per
// connection, because a downgrade restarts the region and closes its connections. Behind a proxy that keeps connections
// open, the health checks detect the downgrade instead.
func (f *proxyRequest) checkFormatSupported(u *upstream, c *conn) error {
	known := min(c.formatVersion, format.Version(u.formatVersion.Load()))
	if known >= format.Newest {
		return nil
	}
	needs := max(f.formatOfURL(), f.formatOfHeaders())
	isTooNewFor := func(v format.Version) bool {
		return needs > v || f.route.HasLines() && f.anyBodyLineMatches(func(text []byte) bool {
			needs = max(needs, f.formatOfLine(text))
			return needs > v
		})
	}
	askFirst := f.route.HasLines() && (len(f.body) > maxScannedBodyBytes || len(f.req.Request.Header.ContentEncoding()) > 0)
	if !askFirst && !isTooNewFor(known) {
		return nil
	}
	if err := u.queryFormatVersion(c, f.attemptDeadline()); err != nil {
		return err
	}
	if c.formatVersion < format.Newest && isTooNewFor(c.formatVersion) {
		f.missingFormat = cmp.Or(needs, format.Newest) // a body that cannot be decompressed may need any format
		return errRegionBuildTooOld
	}
	return nil
}

// formatOfURL returns the format that a region needs for the method, path and query, or 0 if any will do.
func (f *proxyRequest) formatOfURL() format.Version {
	needs := f.route.Format
	switch {
	case f.route.Operation != nil:
		needs = max(needs, f.route.Operation.Format)
	case f.atomic != nonAtomicBatch:
		needs = format.Atomic
	case f.route.ParameterFormats != nil:
		query, err := url.ParseQuery(f.rawQuery())
		for name, since := range f.route.ParameterFormats {
			if err != nil || query.Has(name) {
				needs = max(needs, since)
			}
		}
	}
	if f.parsedPath().HasSlash() {
		return max(needs, format.Conditional)
	}
	return needs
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

func (f *proxyRequest) formatOfLine(text []byte) format.Version {
	if f.route.Keys == contract.InReadLines {
		return contract.ReadLineFormat(text)
	}
	line, _ := contract.PeekLine(text)
	if line.Operation == nil { // every build refuses the line
		return 0
	}
	needs := max(line.Operation.Format, lineOptions(line).format())
	if line.Operation.WritesHandle() && f.atomic == nonAtomicBatch {
		return max(needs, format.Conditional)
	}
	return needs
}

// writeOptions holds the conditions and the expiry of a write, from its headers or its line. Absent ones are nil.
type writeOptions struct{ IfMatch, IfNoneMatch, Expires *string }

func lineOptions(line contract.Line) writeOptions {
	return writeOptions{line.Option("if_match"), line.Option("if_none_match"), line.Option("expires")}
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
	if _, err := u.beginRoundTrip(c, roundTrip{deadline: deadline, safeToRetry: true}); err != nil {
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
	_, err := u.beginRoundTrip(c, roundTrip{deadline: deadline, safeToRetry: safeToRetry})
	return err
}
