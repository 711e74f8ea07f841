package api

import (
	"errors"
	"net/http"
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/service"
)

// serveAtomic commits all writes of the batch in one log entry, or rejects them all (I15).
func (b *batchRequest) serveAtomic() error {
	if err := b.acquireCommitSlot(); err != nil {
		return err
	}
	defer b.releaseCommitSlot()
	if b.parseNextChunk(region.MaxBatchWrites); len(b.unparsedBody) > 0 {
		return problemTooLarge.withDetail("Send at most %d lines in an atomic batch.", region.MaxBatchWrites)
	}
	if !slices.ContainsFunc(b.chunkLines, func(l service.Line) bool {
		return l.Err != nil || l.Write.Op.SetsValue() || b.checkHeaderCondition(&l) == nil
	}) {
		return b.checkHeaderCondition(&b.chunkLines[0]) // No line would use the condition.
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
