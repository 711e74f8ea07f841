package api

import (
	"bytes"
	"net/http"
	"strings"

	"github.com/pangea-db/pangea/region"
)

// routesForDeletion returns a DELETE route for each data class whose records can be deleted.
func routesForDeletion() (routes []route) {
	for _, class := range region.Classes() {
		if class.Deletable() {
			routes = append(routes, route{"DELETE", "/" + class.String() + "/{key}", kindWrite, func(c *httpCall) error { return c.deleteRecord(class) }})
		}
	}
	return routes
}

func (c *httpCall) deleteRecord(class region.Class) error {
	if c.options.expires != "" {
		return problemMalformed.withDetail("Leave out X-Expires: a deletion removes the record at once.")
	}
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

// parseDeleteOp returns the data class named in a batch operation such as "profile.delete", or 0 if op is not a
// deletion.
func parseDeleteOp(op []byte) region.Class {
	name, _ := unquoteName(op)
	if name, deletes := strings.CutSuffix(name, ".delete"); deletes && region.ClassNamed(name).Deletable() {
		return region.ClassNamed(name)
	}
	return 0
}

// parseExpiresAndIfMatch parses X-Expires and If-Match. It rejects other conditional headers, which are not supported.
func (c *httpCall) parseExpiresAndIfMatch() (err error) {
	head := &c.req.Request.Header
	for name, value := range head.All() {
		switch {
		case string(name) == "X-Expires":
			c.options.expires, err = parseExpiry("X-Expires", joinWithCommas(head.PeekAll("X-Expires")))
		case string(name) == "If-Match":
			c.options.mustExist, err = true, checkIfMatch("If-Match", string(value))
		case isConditionalHeader(name, value):
			err = problemMalformed.withDetail("Leave out %.32s: the only condition of a write is If-Match: *. To create something only once, claim a handle in an atomic batch.", name)
		}
		if err != nil {
			return err
		}
	}
	if c.op.runsInOwnerRegion && (c.options.expires != "" || c.options.mustExist) {
		return problemMalformed.withDetail("Leave out X-Expires and If-Match: a handle is held until its claimant releases it.")
	}
	return nil
}

// parseLineExpiresAndIfMatch sets the expiry and the If-Match condition of the write w from the JSON members of a batch line.
// The request's headers supply the defaults.
func (c *httpCall) parseLineExpiresAndIfMatch(w *region.Write, expires, ifMatch []byte) (err error) {
	if !w.Class().Deletable() {
		if isPresentAndNotNull(expires) || isPresentAndNotNull(ifMatch) {
			return problemMalformed.withDetail(`Leave out "expires" and "if_match": a handle is held until its claimant releases it, and a stock does not expire.`)
		}
		return nil
	}
	if w.MustExist = c.options.mustExist; w.Op != region.DeleteRecord {
		w.Expires = c.options.expires
	}
	if isPresentAndNotNull(ifMatch) {
		text, _ := unquoteName(ifMatch)
		if w.MustExist, err = true, checkIfMatch(`"if_match"`, text); err != nil {
			return err
		}
	}
	switch text, _ := unquoteName(expires); {
	case !isPresentAndNotNull(expires):
	case w.Op == region.DeleteRecord:
		err = problemMalformed.withDetail(`Leave out "expires": a deletion removes the record at once.`)
	default:
		w.Expires, err = parseExpiry(`"expires"`, text)
	}
	return err
}

// isPresentAndNotNull reports whether an optional JSON member is present and not null.
func isPresentAndNotNull(raw []byte) bool { return raw != nil && string(raw) != "null" }

func checkIfMatch(name, value string) error {
	if value != "*" {
		return problemMalformed.withDetail("Send %s as *, which means that the record exists, not %.32q: records have no entity tags.", name, value)
	}
	return nil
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
