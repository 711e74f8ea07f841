package api

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/service"
)

func (c *httpCall) getRecord() error { return c.respondRecord(c.route.Class) }

// respondRecord responds with a record, or with the part of a set that the query selects.
func (c *httpCall) respondRecord(class region.Class) error {
	part, err := c.parsePartOfSet()
	if err != nil {
		return err
	}
	rec, err := c.request.Get(c.ctx, region.Ref{Class: class, Key: c.key}, part)
	if err == nil && !rec.Exists {
		err = c.notFoundProblem(rec.Ref)
	}
	if err != nil {
		return err
	}
	c.encodeRecord(&rec)
	if (rec.Class == region.Profile || rec.Class == region.Prefs) && c.respondIfNotModified(rec.ETag) {
		return nil
	}
	if part != nil {
		c.responseBody = appendSizeAndNext(c.responseBody, &rec.Item)
	}
	return c.finishJSONResponse(http.StatusOK, rec.Class)
}

// parsePartOfSet returns nil unless the query selects a part of a set. Other parameters are ignored, even if they are malformed.
func (c *httpCall) parsePartOfSet() (*region.TagQuery, error) {
	if c.route.Class != region.Tags || !slices.ContainsFunc(c.route.Parameters, c.req.QueryArgs().Has) {
		return nil, nil
	}
	query, err := contract.ParseQuery(c.rawQuery())
	if err != nil {
		return nil, err
	}
	return contract.ParseTagQuery(query.Get("limit"), query.Get("after"), query.Get("order"), query["has"])
}

// encodeRecord sets the headers for a record that was just read, and starts the response body with its key and content.
func (c *httpCall) encodeRecord(rec *service.Record) {
	if c.responseVector == nil || rec.Class == region.Text {
		c.setResponseVector(c.request.Vector)
	}
	c.setExpiryHeader(rec.Expires)
	c.setETagHeader(rec.ETag)
	c.responseBody = c.appendContent(c.beginJSONResponse(), rec)
}

// appendContent appends the JSON members that are specific to the class of rec.
func (c *httpCall) appendContent(b []byte, rec *service.Record) []byte {
	switch rec.Class {
	case region.Profile:
		return append(append(b, `,"value":`...), rec.Content...)
	case region.Counter:
		return appendCounterValue(append(b, `,"value":`...), cmp.Or(rec.Content, "0"))
	case region.Tags:
		return appendTags(append(b, `,"tags":`...), rec.Tags)
	case region.Prefs:
		return appendFields(append(b, `,"value":`...), rec.Members)
	case region.Text:
		return appendJSONString(append(b, `,"text":`...), rec.Content)
	case region.Stock:
		return c.appendStock(b, rec.Stock)
	case region.Handle:
		return c.appendHandle(append(b, ','), rec.Key, rec.Content)
	}
	panic("appendContent lacks the class " + rec.Class.String())
}

// appendRecordJSON appends the expiry, the content and the entity tag of one of several records in a response.
func (c *httpCall) appendRecordJSON(b []byte, item *region.Item) []byte {
	rec := service.Record{Item: *item, Content: item.Value()}
	switch item.Class {
	case region.Tags:
		rec.Tags = item.MemberNames()
	case region.Stock:
		rec.Stock, _ = crdt.ParseStock(rec.Content) // A stock that does not exist reads as empty.
	}
	return appendETag(c.appendContent(appendExpiry(b, item.Expires), &rec), item.ETag)
}

// appendSizeAndNext appends the JSON members that accompany a part of a set.
func appendSizeAndNext(b []byte, set *region.Item) []byte {
	if b = strconv.AppendInt(append(b, `,"size":`...), int64(set.Size), 10); set.Next == "" {
		return b
	}
	return appendJSONString(append(b, `,"next":`...), set.Next)
}

// notFoundProblem returns the 404 error for a record that does not exist. It returns nil for data classes, such as
// counters, in which a missing record reads as empty.
func (c *httpCall) notFoundProblem(ref region.Ref) error {
	switch ref.Class {
	case region.Profile:
		return problemRecordNotFound.withDetail("PUT a value first, or wait for the region that did with X-Min-Version-Vector.")
	case region.Prefs:
		return problemRecordNotFound.withDetail("PATCH a field first, or wait for the region that did with X-Min-Version-Vector.")
	case region.Handle:
		p := problemRecordNotFound.withDetail("PUT a claimant to claim the handle.")
		p.ownerRegion = c.api.Handles.Owner(ref.Key)
		return p
	}
	return nil
}

// appendExpiry appends the JSON member "expires", unless the expiry e is empty.
func appendExpiry(b []byte, e region.Expiry) []byte {
	if e == "" {
		return b
	}
	return appendJSONString(append(b, `,"expires":`...), formatExpiry(e))
}

// formatExpiry formats an expiry time for a response, omitting a zero fraction of a second.
func formatExpiry(e region.Expiry) string { return strings.Replace(string(e), ".000Z", "Z", 1) }

// setExpiryHeader sets the response header X-Expires, unless the expiry e is empty.
func (c *httpCall) setExpiryHeader(e region.Expiry) {
	if e != "" {
		c.req.Response.Header.Set("X-Expires", formatExpiry(e))
	}
}

// respondIfNotModified responds to a read with 304 if If-None-Match names etag, and reports whether it did.
func (c *httpCall) respondIfNotModified(etag region.ETag) bool {
	known, wildcard := contract.ParseETags(joinWithCommas(c.req.Request.Header.PeekAll("If-None-Match")))
	if !wildcard && !slices.Contains(known, etag) {
		return false
	}
	c.setHeaders(http.StatusNotModified, "")
	return true
}

// setETagHeader sets the response header ETag, or removes it if etag is zero.
func (c *httpCall) setETagHeader(etag region.ETag) {
	if etag == 0 {
		c.req.Response.Header.Del("ETag")
		return
	}
	c.req.Response.Header.SetBytesV("ETag", append(etag.Append(append(c.etagBuffer[:0], '"')), '"'))
}

// appendETag appends the JSON member "etag", unless etag is zero.
func appendETag(b []byte, etag region.ETag) []byte {
	if etag == 0 {
		return b
	}
	return append(etag.Append(append(b, `,"etag":"`...)), '"')
}
