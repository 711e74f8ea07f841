package nemesis

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
)

// stockRequest is one write to a stock, or an atomic batch of such writes.
type stockRequest struct {
	region, ackMode string
	operations      []stockOperation
}

type stockOperation struct {
	*shopStock
	verb  string // "add" to restock, or "take" to buy
	units int64
}

func (e *stockRequest) httpRequest() request.Request {
	var lines []byte
	for _, l := range e.operations {
		lines = fmt.Appendf(lines, "{\"op\":\"stock.%s\",\"key\":%q,\"by\":%d}\n", l.verb, l.Key, l.units)
	}
	r := request.AtomicBatch(lines)
	if l := e.operations[0]; len(e.operations) == 1 {
		if r = request.TakeStock(l.Key, l.units); l.verb == "add" {
			r = request.AddStock(l.Key, l.units)
		}
	}
	r.Ack = e.ackMode
	return r
}

// stockResponse is the result of a stock request.
type stockResponse struct {
	region.StockLevel
	outcome     audit.WriteOutcome
	tooFewUnits bool // whether the request was refused because too few units were available
	soldOut     bool // whether all regions together have too few units
}

// send sends the request e and records its outcome. It does nothing while buyers are paused. If the region will retain
// idempotency keys, a request of unknown outcome is retried with the same key.
func (s *stockWorkload) send(ctx context.Context, e *stockRequest) (result stockResponse) {
	if !s.beginRequest(e) {
		return result
	}
	defer s.endRequest(e)
	for _, l := range e.operations {
		end := l.BeginWrite(l.verb == "add", l.units)
		defer func() { end(result.outcome) }()
	}
	r, loses := e.httpRequest(), s.plan.regionsLosingDisks()[e.region]
	if !loses && s.plan.load.erasures.personCount == 0 {
		r.IdempotencyKey = request.NewIdempotencyKey()
	}
	result = s.sendOnce(e.region, r)
	for until := time.Now().Add(retryPeriod); result.outcome == audit.Unknown && r.IdempotencyKey != "" && time.Now().Before(until); {
		if chaos.Sleep(ctx, 300*time.Millisecond) != nil || s.activeBuyerPauses.Load() > 0 {
			break
		}
		if again := s.sendOnce(e.region, r); again.outcome == audit.Durable {
			result.outcome = audit.Durable
		} else if again.tooFewUnits { // the outcome stays unknown: although the retry was refused, the first attempt may still take effect
			break
		}
	}
	if result.outcome == audit.Durable && loses && e.ackMode == "local" {
		result.outcome = audit.AckedButLosable
	}
	return result
}

// sendOnce sends the request r to the named region without retrying, and classifies the response.
func (s *stockWorkload) sendOnce(at string, r request.Request) (result stockResponse) {
	var body bytes.Buffer
	begun := time.Now()
	response, err := s.regions[at].Do(r, &body)
	if err == nil {
		_, err = r.ParseBody(response.Status, body.Bytes())
		_ = json.Unmarshal(body.Bytes(), &result.StockLevel) // ignore failure: batch responses and most error responses contain no stock level
	}
	result.soldOut = errors.Is(err, request.SoldOut)
	result.tooFewUnits = result.soldOut || errors.Is(err, request.EscrowUnavailable)
	text := fmt.Sprintf("%s: %s %q, X-Ack: %s %s: after %d ms %d %q: %v", at, r.Path, r.Body, r.Ack, r.IdempotencyKey, time.Since(begun).Milliseconds(), response.Status, body.Bytes(), err)
	switch {
	case err == nil:
		result.outcome = audit.Durable
	case result.tooFewUnits, errors.Is(err, client.ErrNotSent), response.Status == http.StatusServiceUnavailable:
	case slices.Contains([]int{0, http.StatusRequestTimeout, http.StatusGatewayTimeout}, response.Status):
		result.outcome = audit.Unknown
	default:
		s.firstUnexpectedResponse.CompareAndSwap(nil, &text)
	}
	s.log.Print(text)
	return result
}
