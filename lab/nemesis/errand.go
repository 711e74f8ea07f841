package nemesis

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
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
type errand struct {
	at, ack string
	lines   []line
}

type line struct {
	*account
	verb string // add or take
	by   int64
}

func (e *errand) request() request.Request {
	var lines []byte
	for _, l := range e.lines {
		lines = fmt.Appendf(lines, "{\"op\":\"stock.%s\",\"key\":%q,\"by\":%d}\n", l.verb, l.Key, l.by)
	}
	r := request.Atomic(lines)
	if l := e.lines[0]; len(e.lines) == 1 {
		if r = request.TakeStock(l.Key, l.by); l.verb == "add" {
			r = request.AddStock(l.Key, l.by)
		}
	}
	r.Ack = e.ack
	return r
}

// reply is the result of a stock request.
type reply struct {
	region.Level
	fate    audit.WriteOutcome
	short   bool // whether the request was refused because too few units were available
	soldOut bool // whether all regions together have too few units
}

// send sends e and records its outcome, unless the shop is closed. Like the other loads, it retries a request of
// unknown outcome with the same idempotency key.
func (s *shop) send(ctx context.Context, e *errand) (told reply) {
	if !s.enter(e) {
		return told
	}
	defer s.leave(e)
	for _, l := range e.lines {
		end := l.Begin(l.verb == "add", l.by)
		defer func() { end(told.fate) }()
	}
	r, loses := e.request(), s.plan.lost()[e.at]
	if !loses && s.plan.load.erasing.people == 0 {
		r.Once = fmt.Sprintf("stock-%x", rand.Uint64())
	}
	told = s.ask(e.at, r)
	for until := time.Now().Add(repeatFor); told.fate == audit.Unknown && r.Once != "" && time.Now().Before(until); {
		if chaos.Wait(ctx, 300*time.Millisecond) != nil || s.closed.Load() > 0 {
			break
		}
		if again := s.ask(e.at, r); again.fate == audit.Durable {
			told.fate = audit.Durable
		} else if again.short { // the first attempt may still take effect
			break
		}
	}
	if told.fate == audit.Durable && loses && e.ack == "local" {
		told.fate = audit.Losable
	}
	return told
}

// sendOnce sends r to region at without retrying, and classifies the response.
func (s *shop) ask(at string, r request.Request) (told reply) {
	var body bytes.Buffer
	begun := time.Now()
	answer, err := s.regions[at].Do(r, &body)
	if err == nil {
		_, err = r.Parse(answer.Status, body.Bytes())
		_ = json.Unmarshal(body.Bytes(), &told.Level) // responses to batches and most errors have no top-level stock level
	}
	told.soldOut = errors.Is(err, request.SoldOut)
	told.short = told.soldOut || errors.Is(err, request.RightsAway)
	text := fmt.Sprintf("%s: %s %q, X-Ack: %s %s: after %d ms %d %q: %v", at, r.Path, r.Body, r.Ack, r.Once, time.Since(begun).Milliseconds(), answer.Status, body.Bytes(), err)
	switch {
	case err == nil:
		told.fate = audit.Durable
	case told.short, errors.Is(err, client.ErrNotSent), answer.Status == http.StatusServiceUnavailable:
	case slices.Contains([]int{0, http.StatusRequestTimeout, http.StatusGatewayTimeout}, answer.Status):
		told.fate = audit.Unknown
	default:
		s.odd.CompareAndSwap(nil, &text)
	}
	s.log.Print(text)
	return told
}
