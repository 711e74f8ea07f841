package api

import (
	"bytes"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/service"
	"github.com/pangea-db/pangea/region/state"
)

// writeRecord serves the route of an operation.
func (c *httpCall) writeRecord() error {
	if err := c.prepareOperation(c.route.Operation.Op); err != nil {
		return err
	}
	w, err := c.route.Operation.ParseBody(&c.compactBody, c.body)
	if err == nil && w.Op == region.PatchPrefs && isMergePatch(c.req.Request.Header.ContentType()) {
		err = checkShallowPatch(w.Fields)
	}
	if err != nil {
		return err
	}
	return c.commitAndRespond(w)
}

// prepareOperation refuses the parts of a request that op would silently ignore, and reads an expiry from the body.
func (c *httpCall) prepareOperation(op region.Op) error {
	switch {
	case op == region.SetExpiry && c.hasBody():
		return c.options.ParseExpiryBody(&c.compactBody, c.body)
	case op == region.DeleteRecord && c.hasBody():
		return problemMalformed.withDetail("Send no body: DELETE deletes the whole record.")
	case op == region.DeleteRecord:
		if query, err := contract.ParseQuery(c.rawQuery()); err != nil || len(query) > 0 {
			return problemMalformed.withDetail("Send no query: DELETE deletes the whole record. Write a ? within a key as %%3F.")
		}
	}
	return nil
}

// hasBody reports whether the body is more than an empty object.
func (c *httpCall) hasBody() bool {
	doc := bytes.TrimSpace(c.body)
	return len(doc) > 0 && string(doc) != "{}"
}

// isMergePatch reports whether contentType denotes an RFC 7396 merge patch.
func isMergePatch(contentType []byte) bool {
	media, _, _ := bytes.Cut(contentType, []byte{';'})
	return bytes.EqualFold(bytes.TrimSpace(media), []byte("application/merge-patch+json"))
}

// checkShallowPatch rejects a merge patch that would have to be merged more than one level deep.
func checkShallowPatch(fields []region.Field) error {
	for _, f := range fields {
		if strings.HasPrefix(f.Value, "{") {
			return problemUnprocessable.withDetail("Fields merge one level deep: send the whole field %.64q as application/json.", f.Name)
		}
	}
	return nil
}

// commit writes w with the key and the options of the request, and sets the response headers for the result.
func (c *httpCall) commit(w *region.Write) (region.Result, error) {
	w.Key, w.Idempotency = c.key, c.options.idempotency
	if err := c.options.ApplyTo(w); err != nil {
		return region.Result{}, err
	}
	result, err := c.request.Write(c.ctx, *w)
	committed := err == nil || errors.Is(err, service.ErrNotAcknowledged)
	if committed || result.Vector != nil {
		c.setCommitHeaders(result.Vector, result.Replayed)
	}
	if committed {
		c.setExpiryHeader(result.Expires)
	}
	return result, explainMissingRecord(w, err)
}

func (c *httpCall) setCommitHeaders(v crdt.Vector, replayed bool) {
	c.setResponseVector(v)
	if replayed {
		c.req.Response.Header.Set("Idempotency-Replayed", "true")
	}
}

// explainMissingRecord returns the error of the write w. It turns region.ErrNotFound, which otherwise means that
// If-Match has failed, into a 404 if w has no such condition.
func explainMissingRecord(w *region.Write, err error) error {
	if w.Op == region.SetExpiry && !w.MustExist && errors.Is(err, region.ErrNotFound) {
		return problemRecordNotFound.withDetail("Write the record with its expiry: it was deleted, has expired, or has not reached this region.")
	}
	return err
}

// commitAndRespond commits w and responds with the result, or with 204 if the client sent "Prefer: return=minimal".
func (c *httpCall) commitAndRespond(w region.Write) error {
	result, err := c.commit(&w)
	switch {
	case errors.Is(err, text.ErrSeen):
		return c.request.View(c.ctx, c.outdatedEditProblem)
	case err != nil:
		return err
	case result.ETag != 0:
		c.setETagHeader(result.ETag)
	case w.Op.Class() == region.Tags:
		c.req.Response.Header.Set("X-Changed", strconv.FormatBool(result.Changed))
	}
	if c.options.preferMinimalResponse {
		c.setHeaders(http.StatusNoContent, "")
		c.req.Response.Header.Set("Preference-Applied", "return=minimal")
		return nil
	}
	return c.respondWritten(&w, &result)
}

// respondWritten responds with the record after w. A set, prefs or a text is read back, and may include later writes.
func (c *httpCall) respondWritten(w *region.Write, result *region.Result) error {
	class := w.Op.Class()
	if w.Op == region.AtomicBatch {
		class = region.Tags // See service.Service.RestoringWrite.
	}
	switch c.responseBody = c.beginJSONResponse(); {
	case w.Op == region.SetExpiry:
		c.responseBody = appendExpiry(c.responseBody, result.Expires)
	case class == region.Profile:
		c.responseBody = append(append(c.responseBody, `,"value":`...), w.Value...)
	case class == region.Tags, class == region.Prefs, class == region.Text:
		rec, err := c.request.ReadBack(c.ctx, region.Ref{Class: class, Key: c.key})
		if err != nil { // Any status but 504 would wrongly promise that nothing was written.
			return problemUnknownOutcome.withDetail("The write took effect but could not be read back (%v): read the key.", err)
		}
		c.encodeRecord(&rec)
	}
	c.responseBody = appendWriteResult(c.responseBody, w.Op, result)
	return c.finishJSONResponse(http.StatusOK, class)
}

// appendWriteResult appends the JSON members that a successful op has both in its own response and in that of a batch.
func appendWriteResult(b []byte, op region.Op, result *region.Result) []byte {
	if op.Class() == region.Tags || op.SetsValue() {
		b = strconv.AppendBool(append(b, `,"changed":`...), result.Changed)
	}
	switch op.Class() {
	case region.Counter:
		return appendCounterValue(append(b, `,"value":`...), result.Value)
	case region.Stock:
		return appendStockLevel(b, region.ParseStockLevel(result.Value))
	}
	return b
}

// outdatedEditProblem returns the error response for an edit whose base version was garbage-collected. The response
// includes the current text, so that the client can redo the edit.
func (c *httpCall) outdatedEditProblem() error {
	rec, err := c.request.Get(c.ctx, region.Ref{Class: region.Text, Key: c.key}, nil)
	c.setResponseVector(c.request.Vector)
	c.setExpiryHeader(rec.Expires)
	if err != nil {
		return err
	}
	p := problemOutdatedEdit.withDetail("Nothing was written: redo the edit on this text, and send its version_vector as seen.")
	p.currentText = &rec.Content
	return p
}

// problemForEditError returns the error response for a failed text edit, or nil if it does not recognize err.
func problemForEditError(err error) *problem {
	later := (*region.RetryLaterError)(nil)
	switch {
	case errors.As(err, &later):
		return problemNotYetWritable.withDetail("Nothing was written: %s. Try again later, or another region.", later.Reason)
	case errors.Is(err, text.ErrPlace):
		return problemUnprocessable.withDetail("The text has no such position in that version: count its characters (code points), and send as seen the version_vector that came with it.")
	case errors.Is(err, text.ErrSeen):
		return problemOutdatedEdit.withDetail("Nothing was written: read the text again, and redo the edit on that version.")
	case errors.Is(err, region.ErrEditTooLarge):
		return problemTooLarge.withDetail("A text has at most %d characters, and an edit removes at most %d separate ranges.", state.MaxTextChars, state.MaxRemovedRanges)
	}
	return nil
}

// maxCurrentValueBytes limits the values that the failed conditions of one request report. Without it, the short lines of a
// batch could add up to a huge response.
const maxCurrentValueBytes = 1 << 20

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
