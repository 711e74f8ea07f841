package api

import (
	"bytes"
	"cmp"
	"io"
	"net/http"
	"slices"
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
	// maxWaitOfBegunBatch bounds the wait between two chunks. New batches give up much earlier, and so make room.
	maxWaitOfBegunBatch = 5 * time.Minute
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
	if b.commitChunk(); b.chunkIsRefused {
		c.responseVector = nil
		return errTooManyBatches()
	}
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
	chunkIsRefused  bool        // whether the writer has refused chunkLines as overload
	refusal         error       // if set, the error of all further lines, which must not overtake those that have failed
	chunkLines      []batchLine // the group of batch lines that is being committed
}

// parseNextChunk parses up to n further non-blank lines of the request body into b.chunkLines, and reports whether there
// were any. In a plain batch three handle lines count as one, because each chunk of them costs a round trip between regions.
func (b *batchRequest) parseNextChunk(n int) bool {
	if b.chunkLines = b.chunkLines[:0]; b.chunkLines == nil {
		b.chunkLines = make([]batchLine, 0, min(n, 1+bytes.Count(b.unparsedBody, []byte{'\n'})))
	}
	pace := pacer{turns: b.api.bulkTurns}
	defer pace.end()
	for handleLines := 0; len(b.unparsedBody) > 0 && len(b.chunkLines)-handleLines*2/3 < n; {
		var text []byte
		text, b.unparsedBody, _ = bytes.Cut(b.unparsedBody, []byte{'\n'})
		if text = bytes.TrimSpace(text); len(text) > 0 {
			pace.step()
			b.chunkLines = append(b.chunkLines, b.parseLine(text))
			b.parsedLineCount++
			if !b.atomic && b.chunkLines[len(b.chunkLines)-1].isHandle() {
				handleLines++
			}
		}
	}
	return len(b.chunkLines) > 0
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
		if b.refusal == nil {
			b.refusal = b.acquireCommitSlot()
		}
		if b.refusal != nil {
			b.failLines(b.refusal, true)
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
	defer b.releaseCommitSlot()
	b.renewDeadline()
	endSets := b.prepareSets()
	defer endSets()
	writes := make([]region.Write, 0, len(b.chunkLines))
	var claims []region.Write
	for _, l := range b.chunkLines {
		if l.err == nil && l.isHandle() {
			claims = append(claims, l.write)
		} else if l.err == nil {
			l.write.AwaitsReplication, l.write.ContinuesBatch = b.options.ack.needsPeers(), b.parsedLineCount > len(b.chunkLines)
			writes = append(writes, l.write)
		}
	}
	if len(writes) > 0 {
		b.commitWrites(writes)
	}
	if b.chunkIsRefused = b.writerRefusedAll(); b.chunkIsRefused {
		b.refusal = region.ErrOverloaded
	}
	if len(claims) > 0 {
		b.commitHandles(claims)
	}
	b.encodeResults()
}

func (b *batchRequest) renewDeadline() {
	b.ctx = b.trace.AddToContext(b.api.deadlines.withTimeout(b.api.cfg.RequestTimeout+b.options.ackTimeout, time.Now()))
}

// commitHandles has the owners decide the valid handle lines of the current chunk, each as a single request.
func (b *batchRequest) commitHandles(claims []region.Write) {
	results, errs := make([]region.Result, len(claims)), slices.Repeat([]error{b.refusal}, len(claims))
	if b.refusal == nil {
		results, errs = b.api.Handles.ClaimOrReleaseEach(b.ctx, claims, b.forwardedHeaders(), b.handleAckOptions())
	}
	i := 0
	for n := range b.chunkLines {
		if l := &b.chunkLines[n]; l.err == nil && l.isHandle() {
			l.write, l.result = claims[i], results[i]
			l.err = cmp.Or(errs[i], b.problemForHandleOutcome(l.write.Key, l.result, claimOrRelease{l.write.Op, l.write.Value}))
			i++
		}
	}
}

// failLines sets err on each line of the current chunk that has no error yet, and on handle lines only if handlesToo.
func (b *batchRequest) failLines(err error, handlesToo bool) {
	for n := range b.chunkLines {
		if l := &b.chunkLines[n]; l.err == nil && (handlesToo || !l.isHandle()) {
			l.err = err
		}
	}
}

func (b *batchRequest) encodeResults() {
	b.responseBody = b.responseBody[:0]
	pace := pacer{turns: b.api.bulkTurns}
	defer pace.end()
	for i := range b.chunkLines {
		pace.step()
		b.responseBody = growForLines(b.responseBody, i, len(b.chunkLines))
		b.appendResult(&b.chunkLines[i])
	}
}

func (b *batchRequest) commitWrites(writes []region.Write) {
	results, errs := b.api.Escrow.SellEach(b.ctx, writes, time.Now().Add(b.options.ackTimeout), b.api.Writer.DoAll)
	b.renewDeadline() // A chunk that makes progress may have outlived the deadline.
	b.refusal = region.RefusalAfter(errs[len(errs)-1])
	entries, i := crdt.Vector{}, 0
	for n := range b.chunkLines {
		if l := &b.chunkLines[n]; l.err == nil && !l.isHandle() {
			if l.result, l.err = results[i], explainMissingRecord(&l.write, errs[i]); l.err == nil {
				b.addEntriesToReplicate(entries, &l.result)
			}
			i++
		}
	}
	if err := b.waitStoredByPeers(entries); err != nil {
		b.failLines(err, false)
	}
}
