package api

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/service"
)

const (
	maxBatchLines = 100_000
	// batchLinesPerCommit is the number of batch lines that are committed together as one chunk. A chunk's results are sent
	// before the next chunk is committed.
	batchLinesPerCommit = 1000
)

// postBatch serves POST /batch, with one NDJSON result line per request line. The whole body has already been read:
// many clients send everything before they read, and would deadlock with a server that responded earlier.
func (c *httpCall) postBatch() error {
	atomic, err := contract.ParseAtomic(c.rawQuery())
	if err := cmp.Or(err, c.checkBatchLineCount()); err != nil {
		return err
	}
	b := batchRequest{httpCall: c, atomic: atomic, unparsedBody: bytes.TrimSpace(c.body)}
	if atomic {
		return b.serveAtomic()
	}
	if err := b.commitFirstChunk(); err != nil {
		return err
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
	atomic          bool   // whether the lines are written all or nothing
	unparsedBody    []byte // part of the request body that is not parsed yet
	parsedLineCount int    // number of lines parsed so far
	batch           service.Batch
	chunkLines      []service.Line // the group of batch lines that is being committed
}

// parseNextChunk parses up to n further non-blank lines of the request body into b.chunkLines, and reports whether there
// were any. In a plain batch three handle lines count as one, because each chunk of them costs a round trip between regions.
func (b *batchRequest) parseNextChunk(n int) bool {
	if b.chunkLines = b.chunkLines[:0]; b.chunkLines == nil {
		b.chunkLines = make([]service.Line, 0, min(n, 1+bytes.Count(b.unparsedBody, []byte{'\n'})))
	}
	pace := pacer{turns: b.api.bulkTurns}
	defer pace.end()
	for handleLines := 0; len(b.unparsedBody) > 0 && len(b.chunkLines)-handleLines*2/3 < n; {
		var text []byte
		text, b.unparsedBody = contract.CutLine(b.unparsedBody) // The body is trimmed, so there is a line.
		pace.stepToParse(text)
		b.chunkLines = append(b.chunkLines, b.parseLine(text))
		b.parsedLineCount++
		if !b.atomic && b.chunkLines[len(b.chunkLines)-1].IsHandle() {
			handleLines++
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

// commitFirstChunk parses and commits the first lines, and encodes their results. After an error nothing was written.
func (b *batchRequest) commitFirstChunk() error {
	if err := b.acquireCommitSlot(); err != nil {
		return err
	}
	defer b.releaseCommitSlot()
	b.parseNextChunk(batchLinesPerCommit)
	b.batch = service.Batch{Request: &b.request, Front: b}
	if overloaded := b.batch.WriteEach(b.chunkLines); overloaded {
		return errTooManyBatches()
	}
	b.responseVector = &encodedVector{}
	b.encodeResults()
	return nil
}

// commitChunk commits the parsed lines of a batch that has begun, and encodes their results.
func (b *batchRequest) commitChunk() {
	if b.batch.Refusal == nil && !b.api.writes.batchesEnded.Load() {
		if b.batch.Refusal = b.acquireCommitSlot(); b.batch.Refusal == nil {
			defer b.releaseCommitSlot()
		}
	}
	if b.api.writes.batchesEnded.Load() {
		b.batch.Refusal = errShuttingDown()
	}
	b.batch.WriteEach(b.chunkLines)
	b.encodeResults()
}

// StepContext implements service.Front.
func (b *batchRequest) StepContext() context.Context {
	return b.trace.AddToContext(b.api.deadlines.withTimeout(b.api.cfg.RequestTimeout+b.request.AckTimeout, time.Now()))
}

// Metadata implements service.Front.
func (b *batchRequest) Metadata() map[string][]string { return b.forwardedHeaders() }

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

// maxUnthrottledBatchBytes is the body size up to which a batch is exempt from the limit on concurrent batches. Larger
// batches are limited because a parsed batch takes about twenty times as much memory as its body.
const maxUnthrottledBatchBytes = 4 << 10

// acquireCommitSlot acquires the semaphore that limits concurrent batch commits. The semaphore is released after each
// chunk of lines, so that a slow client does not hold it. A small batch does not need it.
func (b *batchRequest) acquireCommitSlot() error {
	if len(b.body) <= maxUnthrottledBatchBytes {
		return nil
	}
	wait := contract.MaxWaitOfBegunBatch
	if b.parsedLineCount == 0 {
		wait = b.api.cfg.RequestTimeout / 5 // A router in front must not time out.
	}
	ctx := b.api.deadlines.withTimeout(wait, time.Now())
	select {
	case b.api.batchSlots <- struct{}{}:
		return nil
	case <-ctx.Done():
		return errTooManyBatches()
	}
}

func errTooManyBatches() error {
	return problemBusy.withDetail("Nothing was written: too many batches at once, try again in a second.")
}

func (b *batchRequest) releaseCommitSlot() {
	if len(b.body) > maxUnthrottledBatchBytes {
		<-b.api.batchSlots
	}
}

// parseLine parses and validates one line of the batch.
func (b *batchRequest) parseLine(raw []byte) (l service.Line) {
	if l.ID, l.Write, l.Err = contract.ParseWrite(&b.compactBody, raw, &b.options.RecordOptions); l.Err == nil && !b.atomic {
		l.Err, l.Write.Idempotency = b.checkHeaderCondition(&l), b.lineIdempotency(l.ID, raw, &l.Write) // An atomic batch has both as a whole.
	}
	return l
}

func (b *batchRequest) checkHeaderCondition(l *service.Line) error {
	return (&contract.RecordOptions{Condition: b.options.Condition}).CheckClass(l.Write.Class())
}

// lineIdempotency derives the idempotency key of one batch line from the batch's key and the line's ID. The ID defaults
// to the line's index. The result is zero if the batch has no key.
func (b *batchRequest) lineIdempotency(id string, raw []byte, w *region.Write) region.Idempotency {
	if b.options.idempotency.Key == "" {
		return region.Idempotency{}
	}
	if id == "" {
		id = strconv.Itoa(b.parsedLineCount)
	}
	return region.Idempotency{Key: b.options.idempotency.Key + "/" + id, Hash: region.Checksum{}.Next(raw), Flags: w.RequestFlags()}
}

// appendResult appends the result of the batch line l to the response. The version vector in that result includes the
// writes of all earlier lines too.
func (b *batchRequest) appendResult(l *service.Line) {
	l.Err = cmp.Or(explainMissingRecord(&l.Write, l.Err), b.problemForHandleOutcome(l.Write.Key, l.Result, &l.Write))
	out := append(b.responseBody, '{')
	if l.Err != nil {
		out = b.appendProblem(out, b.asProblem(l.Err))
	} else {
		out = strconv.AppendInt(append(out, `"status":`...), int64(successStatus(l.Result.Outcome)), 10)
	}
	if l.ID != "" {
		out = appendJSONString(append(out, `,"id":`...), l.ID)
	}
	if l.Err == nil {
		out = appendETag(appendWriteResult(out, l.Write.Op, &l.Result), l.Result.ETag)
		if l.IsHandle() && !b.atomic {
			out = b.appendHandle(append(out, ','), l.Write.Key, l.Result.Value)
		}
		if l.Result.Replayed {
			out = append(out, `,"replayed":true`...)
		}
	}
	if shown := b.responseVector.vector; !shown.Covers(l.Result.Vector) {
		shown = shown.Clone()
		shown.Join(l.Result.Vector)
		b.setResponseVector(shown)
	}
	if l.Err == nil || b.responseVector.headerValue != "" {
		out = b.appendVersionVector(out, 0)
	}
	b.responseBody = append(out, '}', '\n')
}
