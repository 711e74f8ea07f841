package api

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/region"
)

// maxETags limits the number of entity tags in one condition.
const maxETags = 100

// maxCurrentValueBytes limits the values that the failed conditions of one request report. Without it, the short lines of a
// batch could add up to a huge response.
const maxCurrentValueBytes = 1 << 20

// condition is what If-Match or If-None-Match requires of a record. At most one field is set.
type condition struct {
	mustExist, mustNotExist bool
	etags                   []region.ETag
}

func (c condition) isSet() bool { return c.mustExist || c.mustNotExist || c.etags != nil }

// parse sets the condition of a write from the value of If-Match or, if negated, of If-None-Match.
func (c *condition) parse(value string, negated bool) error {
	etags, wildcard := parseETags(value)
	switch {
	case negated && !wildcard:
		return problemMalformed.withDetail(`Send If-None-Match, or "if_none_match", as * to write only a record that is absent, not %.40q.`, value)
	case negated:
		c.mustNotExist = true
	case !wildcard && etags == nil:
		return problemMalformed.withDetail(`Send If-Match, or "if_match", as * or as 1 to %d entity tags from earlier responses, not %.40q.`, maxETags, value)
	default:
		c.mustExist, c.etags = wildcard, etags
	}
	if c.mustNotExist && (c.mustExist || c.etags != nil) {
		return problemMalformed.withDetail("Send either If-Match or If-None-Match: no record satisfies both.")
	}
	return nil
}

// parseETags parses "*" or a list of entity tags, and returns neither if the list is invalid. Quotes are optional, because
// shells remove them. It ignores what proxies add to the tag of a response that they compress: nginx prepends W/, and
// Apache appends the encoding, as in "1f-gzip".
func parseETags(list string) (etags []region.ETag, wildcard bool) {
	for text := range strings.SplitSeq(list, ",") {
		if text = strings.TrimSpace(text); text == "*" {
			wildcard = true
		} else if text != "" {
			tag, _, _ := strings.Cut(strings.Trim(strings.TrimPrefix(text, "W/"), `"`), "-")
			etags = append(etags, region.ParseETag(tag))
		}
		if len(etags) > maxETags || wildcard && etags != nil {
			return nil, false
		}
	}
	return etags, wildcard
}

// problemForConditionError returns the error response for a condition that has failed, and nil for other errors.
func problemForConditionError(err error) *problem {
	failed, ok := errors.AsType[*region.ConditionError](err)
	switch {
	case errors.Is(err, region.ErrTooManyFields):
		return problemUnprocessable.withDetail("Leave out If-Match, or split the record: %v.", region.ErrTooManyFields)
	case errors.Is(err, region.ErrNotFound), ok && failed.Reason == region.ConditionGone:
		return problemRecordGone.withDetail("Nothing was written: the record was deleted, has expired, or has not reached this region. Leave out If-Match to write a new one.")
	case !ok:
		return nil
	case failed.Reason == region.ConditionExists:
		return problemRecordExists.withDetail("Nothing was written: use another key, or leave out If-None-Match to change the record.")
	}
	p := problemRecordChanged.withDetail("Nothing was written: redo the change on the current value, and send its etag as If-Match.")
	p.currentValue, p.currentETag = failed.Value, failed.ETag
	return p
}

// respondIfNotModified responds to a read with 304 if If-None-Match names etag, and reports whether it did.
func (c *httpCall) respondIfNotModified(etag region.ETag) bool {
	known, wildcard := parseETags(joinWithCommas(c.req.Request.Header.PeekAll("If-None-Match")))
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
