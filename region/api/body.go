package api

import (
	"bytes"
	"errors"
	"strings"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region"
)

// byteOrderMark begins files that editors on Windows have saved.
var byteOrderMark = []byte("\ufeff")

// limit is how many bytes a body, or a line of a batch, may have.
func limit(edit bool) int {
	if edit {
		return region.MaxEdit
	}
	return maxBody
}

// readBody reads the whole body, and unpacks it. It refuses one that has more than limit bytes,
// packed or unpacked.
func (c *call) readBody(limit int) error {
	packed, err := c.packed()
	if err != nil {
		return err
	}
	c.raw, err = httpserver.ReadBody(c.req, c.raw, limit)
	switch {
	case errors.Is(err, httpserver.ErrTooLarge):
		return tooLarge.because("Send at most %d bytes.", limit)
	case errors.Is(err, httpserver.ErrNoRoom):
		return noRoom()
	case err != nil:
		return unreadable(err)
	}
	if packed && len(c.raw) > 0 {
		if err := c.unpack(limit); err != nil {
			return err
		}
	}
	c.raw = bytes.TrimPrefix(c.raw, byteOrderMark)
	return nil
}

// packed reports whether the body is compressed. Only gzip is understood.
func (c *call) packed() (bool, error) {
	encoding := joined(c.req.Request.Header.PeekAll("Content-Encoding"))
	switch strings.ToLower(encoding) {
	case "", "identity":
		return false, nil
	case "gzip", "x-gzip":
		return true, nil
	}
	c.req.Response.Header.Set("Accept-Encoding", "gzip")
	return false, badEncoding.because("Send the body with Content-Encoding: gzip or without one, not with %.32q.", encoding)
}

// unpack replaces the compressed body by what it stands for.
func (c *call) unpack(limit int) error {
	body, err := httpserver.Gunzip(c.req, c.doc, c.raw, limit)
	c.raw, c.doc = body, c.raw[:0]
	switch {
	case errors.Is(err, httpserver.ErrTooLarge):
		return tooLarge.because("Send at most %d bytes, counted before they are compressed.", limit)
	case errors.Is(err, httpserver.ErrNoRoom):
		return noRoom()
	case err != nil:
		return malformed.because("Send a whole gzip file, or no Content-Encoding: %.200v.", err)
	}
	return nil
}

func noRoom() error {
	return busy.because("Nothing was written: the requests of others fill the memory, try again in a second.")
}

// noRoomToAnswer is noRoom for a request that was done.
func (c *call) noRoomToAnswer() error {
	if c.op.touch < writeBatch {
		return noRoom()
	}
	return unknown.because("The answers to others fill the memory, and the write may stand: read the key, or repeat the request if it is safe to repeat.")
}

// identify binds the idempotency key to this very request.
func (c *call) identify() {
	if c.cond.once.Key != "" {
		c.identifyAs(c.method() + " " + c.uri)
	}
}

// identifyAs binds the idempotency key to the body, a request line, X-Expires and If-Match.
func (c *call) identifyAs(request string) {
	if c.cond.once.Key != "" {
		c.cond.once.Hash = region.Checksum{}.Next([]byte(request)).Next(c.raw)
		c.cond.once.Terms = region.TermsOf(c.cond.expires, c.cond.mustExist)
	}
}
