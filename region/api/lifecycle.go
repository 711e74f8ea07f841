package api

import (
	"bytes"
	"errors"
	"net/http"
	"strings"

	"github.com/pangea-db/pangea/region"
)

// routesForDeletion returns the routes that delete a record and set its expiry, for each data class whose records can be deleted.
func routesForDeletion() (routes []route) {
	for _, class := range region.Classes() {
		if class.Deletable() {
			routes = append(routes, route{"DELETE", "/" + class.String() + "/{key}", kindWrite, func(c *httpCall) error { return c.deleteRecord(class) }})
			routes = append(routes, route{"POST", "/" + class.String() + "/{key}/expire", kindWrite, func(c *httpCall) error { return c.expireRecord(class) }})
		}
	}
	return routes
}

func (c *httpCall) deleteRecord(class region.Class) error {
	if c.hasBody() {
		return problemMalformed.withDetail("Send no body: DELETE deletes the whole record.")
	}
	if query, err := c.query(); err != nil || len(query) > 0 {
		return problemMalformed.withDetail("Send no query: DELETE deletes the whole record. Write a ? within a key as %%3F.")
	}
	return c.commitAndRespond(region.Write{Op: region.DeleteRecord, RecordClass: class}, func(region.Result) error {
		c.responseBody = appendJSONString(append(c.responseBody[:0], `{"key":`...), c.key)
		return c.finishJSONResponse(http.StatusOK)
	})
}

// hasBody reports whether the body is more than an empty object.
func (c *httpCall) hasBody() bool {
	doc := bytes.TrimSpace(c.body)
	return len(doc) > 0 && string(doc) != "{}"
}

// expireRecord sets only the expiry of a record, from X-Expires or from the body.
func (c *httpCall) expireRecord(class region.Class) error {
	if c.hasBody() {
		in, err := c.parseBodyObject("expires")
		if err == nil && isPresentAndNotNull(in[0]) {
			c.options.expiry, err = parseExpiryMember(in[0])
		}
		if err != nil {
			return err
		}
	}
	return c.commitAndRespond(region.Write{Op: region.SetExpiry, RecordClass: class}, func(result region.Result) error {
		c.responseBody = appendExpiry(appendJSONString(append(c.responseBody[:0], `{"key":`...), c.key), result.Expires)
		return c.finishJSONResponse(http.StatusOK)
	})
}

// explainMissingRecord returns the error of the write w. It turns region.ErrNotFound, which otherwise means that
// If-Match has failed, into a 404 if w has no such condition.
func explainMissingRecord(w *region.Write, err error) error {
	if w.Op == region.SetExpiry && !w.MustExist && errors.Is(err, region.ErrNotFound) {
		return problemRecordNotFound.withDetail("Write the record with its expiry: it was deleted, has expired, or has not reached this region.")
	}
	return err
}

// parseLifecycleOp parses a batch operation such as "profile.delete" or "prefs.expire". It returns zeros for any other.
func parseLifecycleOp(op []byte) (region.Op, region.Class) {
	text, _ := unquoteName(op)
	name, verb, _ := strings.Cut(text, ".")
	switch class := region.ClassNamed(name); {
	case class.Deletable() && verb == "delete":
		return region.DeleteRecord, class
	case class.Deletable() && verb == "expire":
		return region.SetExpiry, class
	}
	return 0, 0
}

// isPresentAndNotNull reports whether an optional JSON member is present and not null.
func isPresentAndNotNull(raw []byte) bool { return raw != nil && string(raw) != "null" }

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

// hasExpired reports whether the expiry time e is set and has passed.
func (c *httpCall) hasExpired(e region.Expiry) bool {
	return e != "" && e.Passed(c.api.Positions.WorldClock())
}

// readUnlessExpired returns the result of read, or the zero value if the record has expired. It checks the expiry
// before and after the read, because a concurrent write may set an expiry or replace an expired record. It sets
// X-Expires only if the record exists.
func readUnlessExpired[T any](c *httpCall, class region.Class, read func() (found T, exists bool, err error)) (none T, err error) {
	ref := region.Ref{Class: class, Key: c.key}
	if before, err := c.api.Reader.Expires(c.ctx, ref); err != nil || c.hasExpired(before) {
		return none, err
	}
	found, exists, err := read()
	if err != nil {
		return none, err
	}
	after, err := c.api.Reader.Expires(c.ctx, ref)
	if err != nil || c.hasExpired(after) {
		return none, err
	}
	if exists {
		c.setExpiryHeader(after)
	}
	return found, nil
}
