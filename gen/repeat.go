package gen

import (
	"bytes"
	"fmt"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// retryDelay is the pause before a write is retried.
const retryDelay = 200 * time.Millisecond

// sendWithRetries sends an operation's request. If the outcome of a write is unknown, it retries with the same
// Idempotency-Key for up to Config.RetryWindow.
//
// Writes to handles (unique names) are not retried. After a failover, the new leader would not know the
// Idempotency-Key, and would report the handle as already claimed or released.
func (l *Load) sendWithRetries(o scheduledOp, body *bytes.Buffer) (client.Response, error) {
	if l.cfg.VaryReadRoutes && o.op.Kind == workload.Read && o.op.BatchLines == nil {
		return l.readViaRotatingRoute(o, body)
	}
	if l.cfg.RetryWindow == 0 || o.op.Kind == workload.Read || o.op.UsesHandles() {
		return l.sendOnce(&o, body)
	}
	o.op.Request.IdempotencyKey = fmt.Sprintf("%d-%d", l.cfg.Workload.Seed, o.op.Index)
	response, err := l.sendOnce(&o, body)
	if measure.OutcomeOf(o.op.Kind, response.Status, err) != measure.Unknown {
		return response, err
	}
	for end := time.Now().Add(l.cfg.RetryWindow); time.Now().Before(end); {
		time.Sleep(retryDelay)
		if body != nil {
			body.Reset()
		}
		again, err := l.sendOnce(&o, body)
		// A failed If-Match on the retry leaves the outcome unknown. The first request may still be in transit, and
		// succeed after the record has been recreated.
		if again.Status == http.StatusPreconditionFailed {
			break
		}
		switch measure.OutcomeOf(o.op.Kind, again.Status, err) {
		case measure.OK, measure.Refused: // only success and refusal are final; after a 503 the first attempt's outcome is still unknown
			return again, nil
		}
	}
	return response, err
}
