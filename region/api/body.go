package api

import (
	"bytes"
	"errors"
	"strings"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
)

// readBody reads the whole body into c.body and decompresses it. limit applies both before and after decompression.
func (c *httpCall) readBody(limit int) error {
	packed, err := c.isGzipped()
	if err != nil {
		return err
	}
	read := httpserver.ReadBody
	if c.route.Kind == contract.PeerRequest || c.route.Kind == contract.PeerBatch {
		read = httpserver.ReadBodyNow // The peer's timeout leaves no time for waiting behind clients.
	}
	c.body, err = read(c.req, c.body, limit)
	switch {
	case errors.Is(err, httpserver.ErrTooLarge):
		return problemTooLarge.withDetail("Send at most %d bytes.", limit)
	case errors.Is(err, httpserver.ErrNoMemory):
		return requestOverMemoryBudgetProblem()
	case err != nil:
		return readErrorProblem(err)
	}
	if packed && len(c.body) > 0 {
		if err := c.decompressBody(limit); err != nil {
			return err
		}
	}
	c.body = bytes.TrimPrefix(c.body, []byte(contract.ByteOrderMark))
	return nil
}

// isGzipped reports whether the body is compressed with gzip. It returns an error for any other encoding.
func (c *httpCall) isGzipped() (bool, error) {
	encoding := joinWithCommas(c.req.Request.Header.PeekAll("Content-Encoding"))
	switch strings.ToLower(encoding) {
	case "", "identity":
		return false, nil
	case "gzip", "x-gzip":
		return true, nil
	}
	c.req.Response.Header.Set("Accept-Encoding", "gzip")
	return false, problemBadEncoding.withDetail("Send the body with Content-Encoding: gzip or without one, not with %.32q.", encoding)
}

// decompressBody replaces the gzipped body by its decompressed content.
func (c *httpCall) decompressBody(limit int) error {
	body, err := httpserver.Gunzip(c.req, c.compactBody, c.body, limit)
	c.body, c.compactBody = body, c.body[:0]
	switch {
	case errors.Is(err, httpserver.ErrTooLarge):
		return problemTooLarge.withDetail("Send at most %d bytes, counted before they are compressed.", limit)
	case errors.Is(err, httpserver.ErrNoMemory):
		return requestOverMemoryBudgetProblem()
	case err != nil:
		return problemMalformed.withDetail("Send a whole gzip file, or no Content-Encoding: %.200v.", err)
	}
	return nil
}

func requestOverMemoryBudgetProblem() error {
	return problemBusy.withDetail("Nothing was written: other requests fill the memory, try again in a second.")
}

// responseOverMemoryBudgetProblem returns the error for a request that was executed, but whose response exceeds the server's
// memory budget.
func (c *httpCall) responseOverMemoryBudgetProblem() error {
	if c.route.Kind < contract.Batch {
		return requestOverMemoryBudgetProblem()
	}
	return problemUnknownOutcome.withDetail("Other responses fill the memory, and the write may have taken effect: read the key, or repeat the request if it is safe to repeat.")
}

// setIdempotencyHash fingerprints a request that has an idempotency key, so that reuse of the key for another request is
// detected.
func (c *httpCall) setIdempotencyHash() {
	if c.options.idempotency.Key != "" {
		c.setIdempotencyHashFor(c.method() + " " + c.uri)
	}
}

// setIdempotencyHashFor hashes requestLine, the body, the expiry and the condition, to detect reuse of an idempotency key.
func (c *httpCall) setIdempotencyHashFor(requestLine string) {
	if c.options.idempotency.Key != "" {
		c.options.idempotency.Hash = region.Checksum{}.Next([]byte(requestLine)).Next(c.body)
		var w region.Write
		c.options.CopyTo(&w)
		c.options.idempotency.Flags = w.RequestFlags()
	}
}
