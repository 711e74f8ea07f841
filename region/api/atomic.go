package api

import (
	"bytes"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/pangea-db/pangea/region"
)

// maxUnthrottledBatchBytes is the body size up to which a batch is exempt from the limit on concurrent batches. Larger
// batches are limited because a parsed batch takes about twenty times as much memory as its body.
const maxUnthrottledBatchBytes = 4 << 10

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
	all, err := b.buildAtomicWrite()
	if err != nil {
		return err
	}
	var result region.Result
	err = b.api.Escrow.Sell(b.ctx, all.BatchWrites, time.Now().Add(b.options.ackTimeout), func() (err error) {
		result, err = b.commitAtomic(all)
		return err
	})
	if err == nil {
		// Wait for peers even if a quorum has accepted the batch's unique names. That quorum may be just this region
		// and the tie-breaking witness, which stores no data.
		err = b.waitForAck(&result)
	}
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
		b.chunkLines[i].result = line
	}
	b.encodeResults()
	b.httpCall.send(http.StatusOK, contentNDJSON)
	return nil
}

// buildAtomicWrite combines the batch's lines into one write. It fails if any line is invalid or cannot be written in this
// region.
func (b *batchRequest) buildAtomicWrite() (region.Write, error) {
	b.setIdempotencyHashFor("POST /batch?atomic=true")
	all := region.Write{Op: region.AtomicBatch, BatchWrites: make([]region.Write, len(b.chunkLines)), Idempotency: b.options.idempotency, AwaitsReplication: b.options.ack.needsPeers()}
	size := 0
	for i := range b.chunkLines {
		if err := b.chunkLines[i].err; err != nil {
			return all, b.lineProblem(i, err)
		}
		w := &all.BatchWrites[i]
		*w = b.chunkLines[i].write
		w.AwaitsReplication, size = all.AwaitsReplication, size+minEncodedSize(w)
	}
	if b.options.condition.isSet() && !slices.ContainsFunc(all.BatchWrites, func(w region.Write) bool { return w.Class().Deletable() }) {
		return all, problemMalformed.withDetail("Leave out If-Match and If-None-Match: they do not apply to handles and stock, and the batch has no other line.")
	}
	if size > region.MaxEntryBytes { // Reject the batch before the writer spends time loading its rows.
		return all, region.ErrBatchTooLarge
	}
	return all, b.checkResidency()
}

// minEncodedSize estimates a lower bound of the bytes that w occupies in a log entry.
func minEncodedSize(w *region.Write) int {
	const perField = 10
	n := len(w.Member) + len(w.Value)
	for _, f := range w.Fields {
		n += perField + len(f.Name) + len(f.Value)
	}
	return n
}

// checkResidency rejects a batch with keys that are pinned to another region, or to two different regions.
func (b *batchRequest) checkResidency() error {
	pins, first, home := b.api.cfg.Topology().Pins, 0, ""
	for i := range b.chunkLines {
		w := &b.chunkLines[i].write
		switch _, at := pins.Find(w.Key); {
		case at == "" || at == home || !w.Class().Pinnable():
		case home == "":
			first, home = i, at
		default:
			return b.lineProblem(i, problemUnprocessable.withDetail("Send two batches: this key is pinned to %s, and the key of line %d to %s.", at, first+1, home))
		}
	}
	if home == "" || home == b.api.cfg.Region {
		return nil
	}
	return b.lineProblem(first, b.api.checkKeyResidency(b.chunkLines[first].write.Key))
}

func (b *batchRequest) commitAtomic(combined region.Write) (region.Result, error) {
	if combined.ChangesHandles() {
		return b.api.Handles.CommitBatch(b.ctx, combined, b.handleAckOptions())
	}
	return b.api.Writer.Do(b.ctx, combined)
}

// lineProblem returns the error response for an atomic batch whose line i (zero-based) failed with err.
func (b *batchRequest) lineProblem(i int, err error) *problem {
	if denied, ok := errors.AsType[*region.HandleDeniedError](err); ok {
		shown := b.api.Positions.Vector().Clone()
		shown.Join(denied.Result.Position.Vector())
		b.setResponseVector(shown)
		err = b.problemForHandleOutcome(denied.Name, denied.Result, claimOrRelease{b.chunkLines[i].write.Op, b.chunkLines[i].write.Value})
	}
	p := b.asProblem(explainMissingRecord(&b.chunkLines[i].write, err))
	p.batchLineNumber, p.batchLineOrErasureID = i+1, b.chunkLines[i].id
	return p
}
