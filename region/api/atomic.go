package api

import (
	"bytes"
	"errors"
	"net/http"
	"slices"
	"strconv"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/service"
)

// isAtomicBatch reports whether the batch request has ?atomic=true.
func (c *httpCall) isAtomicBatch() (bool, error) {
	if !bytes.Contains(bytes.ToLower(c.req.URI().QueryString()), []byte("atomic")) && !c.req.QueryArgs().Has("atomic") {
		return false, nil
	}
	values := c.req.QueryArgs().PeekMulti("atomic")
	atomic, err := strconv.ParseBool(joinWithCommas(values))
	if err != nil { // Ignoring a misspelled parameter would silently lose atomicity.
		return false, problemMalformed.withDetail("Send ?atomic=true for all lines or none, or ?atomic=false, once and in lower case.")
	}
	return atomic, nil
}

// serveAtomic commits all writes of the batch in one log entry, or rejects them all (I15).
func (b *batchRequest) serveAtomic() error {
	if err := b.acquireCommitSlot(); err != nil {
		return err
	}
	defer b.releaseCommitSlot()
	if b.parseNextChunk(region.MaxBatchWrites); len(b.unparsedBody) > 0 {
		return problemTooLarge.withDetail("Send at most %d lines in an atomic batch.", region.MaxBatchWrites)
	}
	ignoresCondition := !slices.ContainsFunc(b.chunkLines, func(l service.Line) bool {
		return l.Err != nil || l.Write.Op.SetsValue() || l.Write.Class().Deletable()
	})
	if ignoresCondition && b.options.Condition.IsSet() {
		return problemMalformed.withDetail("Leave out If-Match and If-None-Match: they do not apply to handles and stock, and the batch has no other line.")
	}
	b.setIdempotencyHashFor("POST /batch?atomic=true")
	result, err := b.request.Atomic(b.ctx, b.chunkLines, b.options.idempotency)
	if result.Vector != nil {
		b.setCommitHeaders(result.Vector, result.Replayed)
	}
	if refusal, ok := errors.AsType[*region.BatchLineError](err); ok {
		return b.lineProblem(refusal.Line, refusal.Err)
	}
	if err != nil {
		return err
	}
	for i, line := range result.BatchResults() {
		b.chunkLines[i].Result = line
	}
	b.encodeResults()
	b.httpCall.send(http.StatusOK, contentNDJSON)
	return nil
}

// lineProblem returns the error response for an atomic batch whose line i (zero-based) failed with err.
func (b *batchRequest) lineProblem(i int, err error) *problem {
	if denied, ok := errors.AsType[*region.HandleDeniedError](err); ok {
		shown := b.api.Positions.Vector().Clone()
		shown.Join(denied.Result.Position.Vector())
		b.setResponseVector(shown)
		err = b.problemForHandleOutcome(denied.Name, denied.Result, &b.chunkLines[i].Write)
	}
	p := b.asProblem(explainMissingRecord(&b.chunkLines[i].Write, err))
	p.batchLineNumber, p.batchLineOrErasureID = i+1, b.chunkLines[i].ID
	return p
}
