package api

import (
	"bytes"
	"cmp"
	"io"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

const (
	maxBatchBytes = 8 << 20 // size limit of a batch's body
	maxBatchLines = 100_000
	// batchLinesPerCommit is the number of batch lines that are committed together as one chunk. A chunk's results are sent
	// before the next chunk is committed.
	batchLinesPerCommit = 1000
)

// postBatch serves POST /batch, with one NDJSON result line per request line. The whole body has already been read:
// many clients send everything before they read, and would deadlock with a server that responded earlier.
func (c *httpCall) postBatch() error {
	atomic, err := c.isAtomicBatch()
	if err := cmp.Or(err, c.checkBatchLineCount()); err != nil {
		return err
	}
	b := batchRequest{httpCall: c, atomic: atomic, unparsedBody: bytes.TrimSpace(c.body)}
	if atomic {
		return b.serveAtomic()
	}
	if err := b.acquireCommitSlot(); err != nil {
		return err
	}
	c.responseVector = &encodedVector{}
	b.parseNextChunk(batchLinesPerCommit)
	b.commitChunk()
	c.setHeaders(http.StatusOK, contentNDJSON)
	if len(b.unparsedBody) > 0 {
		c.req.Response.Header.Del("X-Version-Vector") // The batch's final version vector is not known yet.
	}
	return c.streamOrBuffer(b.streamResults)
}

func (c *httpCall) checkBatchLineCount() error {
	if bytes.Count(bytes.TrimSuffix(c.body, []byte{'\n'}), []byte{'\n'}) >= maxBatchLines {
		return problemTooLarge.withDetail("Send at most %d lines in a batch.", maxBatchLines)
	}
	if len(bytes.TrimSpace(c.body)) == 0 {
		return problemMalformed.withDetail("Send one JSON object a line.")
	}
	return nil
}

// batchRequest is the state of a POST /batch request in progress.
type batchRequest struct {
	*httpCall
	atomic          bool        // whether the lines are written all or nothing
	unparsedBody    []byte      // part of the request body that is not parsed yet
	parsedLineCount int         // number of lines parsed so far
	chunkLines      []batchLine // the group of batch lines that is being committed
}

// parseNextChunk parses up to n further non-blank lines of the request body into b.chunkLines, and reports whether there
// were any.
func (b *batchRequest) parseNextChunk(n int) bool {
	if b.chunkLines = b.chunkLines[:0]; b.chunkLines == nil {
		b.chunkLines = make([]batchLine, 0, min(n, 1+bytes.Count(b.unparsedBody, []byte{'\n'})))
	}
	for len(b.unparsedBody) > 0 && len(b.chunkLines) < n {
		var text []byte
		text, b.unparsedBody, _ = bytes.Cut(b.unparsedBody, []byte{'\n'})
		if text = bytes.TrimSpace(text); len(text) > 0 {
			b.chunkLines = append(b.chunkLines, b.parseLine(text))
			b.parsedLineCount++
		}
	}
	return len(b.chunkLines) > 0
}

// acquireCommitSlot acquires the semaphore that limits concurrent batch commits. The semaphore is released after each
// chunk of lines, so that a slow client does not hold it.
func (b *batchRequest) acquireCommitSlot() error {
	wait := b.api.cfg.RequestTimeout
	if !b.streaming { // The response has not begun, so wait less: a router in front would time out.
		wait /= 5
	}
	ctx := b.api.deadlines.withTimeout(wait, time.Now())
	select {
	case b.api.batchSlots <- struct{}{}:
		return nil
	case <-ctx.Done():
		return problemBusy.withDetail("Nothing was written: too many batches at once, try again in a second.")
	}
}

// streamResults commits the rest of the batch chunk by chunk, and sends each chunk's results. The first chunk must
// already be committed. The final version vector is sent in the last result line and as an HTTP trailer.
func (b *batchRequest) streamResults(w io.Writer) error {
	for {
		if _, err := w.Write(b.responseBody); err != nil {
			return err
		}
		if !b.parseNextChunk(batchLinesPerCommit) {
			return b.setVersionTrailer()
		}
		if err := b.acquireCommitSlot(); err != nil {
			b.failLines(err)
			b.encodeResults()
			continue
		}
		b.commitChunk()
	}
}

func (b *batchRequest) setVersionTrailer() error {
	header := &b.req.Response.Header
	if b.streaming { // Without streaming, the headers are still unsent and no trailer is needed.
		if err := header.AddTrailer("X-Version-Vector"); err != nil {
			return err
		}
	}
	header.Set("X-Version-Vector", b.responseVector.headerValue)
	return nil
}

// commitChunk commits the parsed lines, encodes their results, and releases the semaphore that limits concurrent batch
// commits.
func (b *batchRequest) commitChunk() {
	defer func() { <-b.api.batchSlots }()
	writes := make([]region.Write, 0, len(b.chunkLines))
	for _, l := range b.chunkLines {
		if l.err == nil {
			l.write.AwaitsReplication = b.options.ack.needsPeers()
			writes = append(writes, l.write)
		}
	}
	if len(writes) > 0 {
		b.commitWrites(writes)
	}
	b.encodeResults()
}

// failLines sets err on each line of the current chunk that has no error yet.
func (b *batchRequest) failLines(err error) {
	for n := range b.chunkLines {
		if l := &b.chunkLines[n]; l.err == nil {
			l.err = err
		}
	}
}

func (b *batchRequest) encodeResults() {
	b.responseBody = b.responseBody[:0]
	for i := range b.chunkLines {
		b.appendResult(&b.chunkLines[i])
	}
}

func (b *batchRequest) commitWrites(writes []region.Write) {
	ctx := b.trace.AddToContext(b.api.deadlines.withTimeout(b.api.cfg.RequestTimeout+b.options.ackTimeout, time.Now()))
	results, errs := b.api.Escrow.SellEach(ctx, writes, time.Now().Add(b.options.ackTimeout), b.api.Writer.DoAll)
	entries, i := crdt.Vector{}, 0
	for n := range b.chunkLines {
		if l := &b.chunkLines[n]; l.err == nil {
			if l.result, l.err = results[i], errs[i]; l.err == nil {
				b.addEntriesToReplicate(entries, &l.result)
			}
			i++
		}
	}
	b.ctx = ctx
	if err := b.waitStoredByPeers(entries); err != nil {
		b.failLines(err)
	}
}

// appendResult appends the result of the batch line l to the response. The version vector in that result includes the
// writes of all earlier lines too.
func (b *batchRequest) appendResult(l *batchLine) {
	out := append(b.responseBody, '{')
	if l.err != nil {
		out = b.appendProblem(out, b.asProblem(l.err))
	} else {
		out = append(out, `"status":200`...)
	}
	if l.id != "" {
		out = appendJSONString(append(out, `,"id":`...), l.id)
	}
	if l.err == nil {
		if l.write.Op == region.IncrCounter {
			out = appendCounterValue(append(out, `,"value":`...), l.result.Value)
		}
		if l.write.Class() == region.Stock {
			out = appendStockLevel(out, region.ParseStockLevel(l.result.Value))
		}
		if l.result.Replayed {
			out = append(out, `,"replayed":true`...)
		}
	}
	if shown := b.responseVector.vector; !shown.Covers(l.result.Vector) {
		shown = shown.Clone()
		shown.Join(l.result.Vector)
		b.setResponseVector(shown)
	}
	if l.err == nil || b.responseVector.headerValue != "" {
		out = b.appendVersionVector(out)
	}
	b.responseBody = append(out, '}', '\n')
}
