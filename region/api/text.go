package api

import (
	"errors"
	"math"
	"net/http"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/crdt/text"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

func (c *httpCall) getText() error {
	value, err := c.readText()
	if err != nil {
		return err
	}
	c.beginJSONResponse("text")
	c.responseBody = appendJSONString(c.responseBody, value)
	c.responseBody = append(c.appendUnshortenedVector(c.responseBody), '}')
	c.send(http.StatusOK, contentJSON)
	return nil
}

// appendUnshortenedVector is like appendVersionVector, but never shortens the vector. A text edit must name the exact version that
// the client saw.
func (c *httpCall) appendUnshortenedVector(b []byte) []byte {
	return append(append(append(b, `,"version_vector":"`...), c.responseVector.vector.String()...), '"')
}

// appendVersionVectorForClass appends the member "version_vector": exact for texts, and possibly shortened for other classes.
func (c *httpCall) appendVersionVectorForClass(b []byte, class region.Class) []byte {
	if class == region.Text {
		return c.appendUnshortenedVector(b)
	}
	return c.appendVersionVector(b)
}

// readText returns the text under c.key, and reports its exact version vector in the response.
func (c *httpCall) readText() (string, error) {
	return readUnlessExpired(c, region.Text, func() (string, bool, error) {
		value, at, err := c.api.Reader.Text(c.ctx, c.key)
		// The text may include edits that are newer than the response's version vector. If so, report the text's
		// vector.
		if err == nil && !c.responseVector.vector.Covers(at) {
			c.setResponseVector(at)
		}
		return value, value != "", err
	})
}

func (c *httpCall) spliceText() (err error) {
	in, err := c.parseBodyObject("at", "delete", "insert", "seen")
	if err != nil {
		return err
	}
	return c.editText(in[0], in[1], in[2], in[3])
}

// commitTextAppend commits an edit that appends chars, a JSON string, to the text.
func (c *httpCall) commitTextAppend(chars []byte) error {
	if len(chars) > region.MaxTextEditBytes {
		return problemTooLarge.withDetail("The text is too long for one edit: read it from GET /conflicts, and insert it in parts.")
	}
	return c.editText(nil, nil, chars, nil)
}

// editText commits an edit and sends the response. The arguments are JSON values, or nil if absent; see parseSplice.
func (c *httpCall) editText(at, deleteCount, insert, baseVersion []byte) error {
	w, err := parseSplice(at, deleteCount, insert, baseVersion)
	if err != nil {
		return err
	}
	c.options.minVector = w.BaseVersion
	if err := c.waitForMinVector(); err != nil {
		return err
	}
	switch _, err := c.commit(w); {
	case errors.Is(err, text.ErrSeen):
		return c.outdatedEditProblem()
	case err != nil:
		return err
	case c.options.preferMinimalResponse:
		return c.respondNoContent()
	}
	return c.wrapReadAfterWriteError(c.getText())
}

// outdatedEditProblem returns the error response for an edit whose base version was garbage-collected. The response
// includes the current text, so that the client can redo the edit.
func (c *httpCall) outdatedEditProblem() error {
	c.setResponseVector(c.api.Positions.Vector())
	value, err := c.readText()
	if err != nil {
		return err
	}
	p := problemOutdatedEdit.withDetail("Nothing was written: redo the edit on this text, and send its version_vector as seen.")
	p.currentText = &value
	return p
}

// parseSplice builds a text edit from the raw JSON members of a request.
func parseSplice(at, deleteCount, insert, baseVersion []byte) (w region.Write, err error) {
	w.Op = region.SpliceText
	if w.Text.Offset, err = parseCharCount("at", at, region.EndOfText); err != nil {
		return w, err
	}
	if w.Text.RemoveCount, err = parseCharCount("delete", deleteCount, 0); err != nil {
		return w, err
	}
	if insert != nil {
		chars, err := jsontext.AppendUnquote(nil, insert)
		if w.Value = string(chars); err != nil || strings.ContainsRune(w.Value, 0) {
			return w, problemUnprocessable.withDetail(`Send "insert" as a string without the character U+0000.`)
		}
	}
	if baseVersion != nil {
		if w.BaseVersion, err = crdt.ParseVector(unquote(baseVersion)); err != nil {
			return w, problemUnprocessable.withDetail(`Send "seen" as the version_vector of the response that the edit is based on: %v.`, err)
		}
	}
	return w, nil
}

// parseCharCount parses a position or length in characters. It returns fallback if the member is absent.
func parseCharCount(name string, raw []byte, fallback int) (int, error) {
	if raw == nil {
		return fallback, nil
	}
	n, ok := parseInteger(raw)
	if !ok || n < 0 || n > math.MaxInt32 {
		return 0, problemUnprocessable.withDetail(`Send %q as a number of characters (code points), 0 or more.`, name)
	}
	return int(n), nil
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
