package api

import (
	"errors"
	"time"

	"github.com/pangea-db/pangea/region"
)

// acquireCommitSlot acquires the semaphore that limits concurrent batch commits. The semaphore is released after each
// chunk of lines, so that a slow client does not hold it. A small batch does not need it.
func (b *batchRequest) acquireCommitSlot() error {
	if len(b.body) <= maxUnthrottledBatchBytes {
		return nil
	}
	wait := maxWaitOfBegunBatch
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

// writerRefusedAll reports whether the writer has refused the current chunk as overload, and no line has had an effect.
func (b *batchRequest) writerRefusedAll() (refused bool) {
	for i := range b.chunkLines {
		l := &b.chunkLines[i]
		if l.result.Outcome != 0 || errors.Is(l.err, region.ErrUnknownOutcome) {
			return false
		}
		refused = refused || errors.Is(l.err, region.ErrOverloaded)
	}
	return refused
}

func (b *batchRequest) releaseCommitSlot() {
	if len(b.body) > maxUnthrottledBatchBytes {
		<-b.api.batchSlots
	}
}
