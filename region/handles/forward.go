package handles

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trace"
	"github.com/pangea-db/pangea/region/trust"
)

// Headers of a forwarded request and of its answer.
const (
	// ForwardedHeader names the region that forwarded a request.
	ForwardedHeader = "X-Forwarded-Region"
	// OnwardHeader asks a region that does not own the handle to forward the request once more.
	OnwardHeader = "X-Forward-Onward"
	// PositionHeader has the entry that the answer depends on, as a version vector of one
	// origin.
	PositionHeader = "X-Position"
)

// maxReply bounds what an owner may answer, in bytes: a claimant for each line of a batch.
const maxReply = 4 << 20

// ForwardedHeaders are passed on with a request.
func ForwardedHeaders() []string {
	return []string{"Content-Type", "X-Ack", "Prefer", "X-Min-Version-Vector", "Idempotency-Key"}
}

// Forwarded is a client's request to another region.
type Forwarded struct {
	Method string
	URI    string      // as the client wrote it
	Header http.Header // of ForwardedHeaders
	Body   []byte
	Onward bool // another region has forwarded it to this one, which does not own the handle either
}

// Reply is an owner's answer, to be relayed as it is.
type Reply struct {
	Status int
	Header http.Header
	Body   []byte
}

// outcome interprets a 503. If the owner cannot decide now, its answer must not be relayed: the
// client would take this region for unavailable. A condition of the client that the owner does not
// meet is relayed, and so is a reservation. Any other 503 is from a proxy, which may have passed the request on.
func (r Reply) outcome() string {
	if r.Status == http.StatusUnauthorized { // it is about this region, whose client was admitted
		return away
	}
	if r.Status != http.StatusServiceUnavailable {
		return relayed
	}
	var problem struct{ Type string }
	_ = json.Unmarshal(r.Body, &problem)
	switch problem.Type {
	case "/problems/not-caught-up", "/problems/reserved":
		return relayed
	case "/problems/not-ready", "/problems/unavailable", "/problems/busy", "/problems/owner-away":
		return away
	}
	return broken
}

func newClient(cfg Config) *http.Client {
	return &http.Client{
		Transport: &http.Transport{
			DialContext:         cfg.Dial,
			MaxIdleConnsPerHost: 64,
			IdleConnTimeout:     time.Minute, // before the peer's server closes it
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// lateAnswer is how long a former owner may still take to answer: one that hands over finishes what is under way.
const lateAnswer = 500 * time.Millisecond

// Forward sends a client's request to the owner of the handle, by a third region if the link to the owner is down. wait is how
// long the client allows the owner to wait.
func (h *Handles) Forward(ctx context.Context, r Forwarded, name string, wait time.Duration) (Reply, error) {
	rule := h.rule()
	if why := rule.disagreement(); why != "" {
		return Reply{}, &Undecided{why}
	}
	owner := rule.owner(name)
	asking, cancel := h.untilMoved(ctx, name, owner, wait)
	defer cancel()
	reply, outcome, err := h.askBy(asking, r, h.ways(r, owner), owner)
	h.forwards.WithLabelValues(owner, outcome).Inc()
	if err != nil {
		return Reply{}, forwardError(owner, outcome, r.Method, err)
	}
	if v, err := crdt.ParseVector(reply.Header.Get(PositionHeader)); err == nil && !r.Onward {
		h.catchUp(ctx, v)
	}
	return reply, nil
}

// untilMoved returns a context that ends when the owner of a handle will not answer any more: it may be lost.
func (h *Handles) untilMoved(ctx context.Context, name, owner string, wait time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(ctx, wait+h.cfg.Patience)
	if _, moves := h.rule().(led); moves {
		go func() {
			defer cancel()
			h.parts.Election.WaitMoved(ctx, name, owner)
			select {
			case <-time.After(lateAnswer):
			case <-ctx.Done():
			}
		}()
	}
	return ctx, cancel
}

// ways lists the regions that can bring a request to the owner. One that was forwarded goes to nobody else.
func (h *Handles) ways(r Forwarded, owner string) []string {
	ways := h.parts.Positions.RoutesTo(owner)
	if r.Onward {
		ways = slices.DeleteFunc(ways, func(way string) bool { return way != owner })
	}
	return ways
}

// askBy tries one way after the other, until the owner answers or may have got the request. Only reads are sent again then.
func (h *Handles) askBy(ctx context.Context, r Forwarded, ways []string, owner string) (reply Reply, outcome string, err error) {
	outcome, err = away, errors.New("nothing was heard of it lately")
	for _, way := range ways {
		reply, outcome, err = h.ask(ctx, r, way, owner)
		answers := outcome == relayed || way == owner && reply.Status != 0
		if answers || outcome == broken && !reads(r.Method) || ctx.Err() != nil {
			break
		}
	}
	return reply, outcome, err
}

func reads(method string) bool { return method == http.MethodGet || method == http.MethodHead }

// forwardError distinguishes writes that may have happened.
func forwardError(owner, outcome, method string, err error) error {
	if outcome == away || reads(method) {
		return fmt.Errorf("%w: ask %s: %w", ErrOwnerAway, owner, err)
	}
	return fmt.Errorf("%w: ask %s: %w", region.ErrUnknown, owner, err)
}

// ask sends the request to the owner, or to another region that passes it on. The error is nil if there is a reply to relay.
func (h *Handles) ask(ctx context.Context, r Forwarded, way, owner string) (Reply, string, error) {
	out, err := h.outgoing(ctx, r, way)
	if err != nil {
		return Reply{}, away, err
	}
	if way != owner {
		out.Header.Set(OnwardHeader, "1")
	}
	resp, err := h.client.Do(out)
	if err != nil {
		if op := (*net.OpError)(nil); errors.As(err, &op) && op.Op == "dial" || trust.Rejected(err) {
			return Reply{}, away, err
		}
		return Reply{}, broken, err
	}
	defer resp.Body.Close()
	answer, err := io.ReadAll(io.LimitReader(resp.Body, maxReply+1))
	if err == nil && len(answer) > maxReply {
		err = fmt.Errorf("an answer of more than %d bytes", maxReply)
	}
	if err != nil {
		return Reply{}, broken, err
	}
	reply := Reply{Status: resp.StatusCode, Header: resp.Header, Body: answer}
	outcome := reply.outcome()
	if _, moves := h.rule().(led); reply.Status == http.StatusMisdirectedRequest && (moves || way != owner) {
		outcome = away // the handle has another owner by now, or an older build does not pass the request on
	}
	if outcome != relayed {
		err = fmt.Errorf("%s answers %d: %s", way, reply.Status, reply.Body)
	}
	return reply, outcome, err
}

// outgoing repeats the client's request as this region's own.
func (h *Handles) outgoing(ctx context.Context, r Forwarded, to string) (*http.Request, error) {
	address := h.cfg.Topology().Address(h.cfg.Region, to, topology.HTTP)
	if address == "" {
		return nil, errors.New("topology.yaml does not have it")
	}
	out, err := http.NewRequestWithContext(ctx, r.Method, "http://"+address, bytes.NewReader(r.Body))
	if err != nil {
		return nil, err
	}
	out.URL.Opaque = r.URI // net/url would encode some keys differently
	out.Header = r.Header.Clone()
	// net/http repeats requests with an Idempotency-Key by itself, and may then report a refused
	// connection for a request that was sent. It does not do so for the lower-case name, which
	// is the same to the owner.
	if key, ok := r.Header["Idempotency-Key"]; ok {
		delete(out.Header, "Idempotency-Key")
		out.Header["idempotency-key"] = key
	}
	out.Header.Set(ForwardedHeader, h.cfg.Region)
	trace.From(ctx).PassOn(out.Header)
	return out, nil
}

// catchUp waits until this region has applied the entry that the owner's answer depends on, so
// that the client can read it here too. It gives up after Catchup, as the answer is correct
// without it.
func (h *Handles) catchUp(ctx context.Context, v crdt.Vector) {
	if len(v) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, h.cfg.Catchup)
	defer cancel()
	_ = h.parts.Positions.WaitApplied(ctx, v)
}
