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

// repeatAfter is the pause before a write is repeated.
const repeatAfter = 200 * time.Millisecond

// ask sends the request of an operation. With Config.Repeat, a write of unknown outcome is repeated with its
// Idempotency-Key until a region says what came of it. Those to handles are not: another region may decide by then, which
// does not know the key, and says that the claimant has the handle already, or no more.
func (l *Load) ask(o order, body *bytes.Buffer) (client.Answer, error) {
	if l.cfg.Pages && o.op.Kind == workload.Read && o.op.Lines == nil {
		return l.readByTurns(o, body)
	}
	if l.cfg.Repeat == 0 || o.op.Kind == workload.Read || o.op.Names() {
		return l.do(&o, body)
	}
	o.op.Request.Once = fmt.Sprintf("%d-%d", l.cfg.Workload.Seed, o.op.Index)
	answer, err := l.do(&o, body)
	if measure.OutcomeOf(o.op.Kind, answer.Status, err) != measure.Unanswered {
		return answer, err
	}
	for end := time.Now().Add(l.cfg.Repeat); time.Now().Before(end); {
		time.Sleep(repeatAfter)
		if body != nil {
			body.Reset()
		}
		again, err := l.do(&o, body)
		if again.Status == http.StatusPreconditionFailed { // the first request may arrive when the record is there again
			break
		}
		switch measure.OutcomeOf(o.op.Kind, again.Status, err) {
		case measure.OK, measure.Refused: // a repeat that had no effect says nothing of the first request
			return again, nil
		}
	}
	return answer, err
}
