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
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trace"
	"github.com/pangea-db/pangea/region/trust"
)

// Headers of a forwarded request and of its response.
const (
	// ForwardedHeader names the region that forwarded a request.
	ForwardedHeader = "X-Forwarded-Region"
	// ForwardOnwardHeader asks a region that does not own the handle to forward the request once more.
	ForwardOnwardHeader = "X-Forward-Onward"
	// PositionHeader identifies the log entry that the response depends on, as a version vector with one origin.
	PositionHeader = "X-Position"
)

// maxReplyBytes limits the size of a response from a handle's owner. It is large enough to name a holder for every
// handle in a batch of the maximum size.
const maxReplyBytes = 4 << 20

// ForwardedHeaders returns the names of the client's headers that are passed on to the owner.
func ForwardedHeaders() []string {
	return []string{"Content-Type", "X-Ack", "Prefer", "X-Min-Version-Vector", "Idempotency-Key"}
}

// ForwardedRequest is a request that this region sends to another region, usually on behalf of a client.
type ForwardedRequest struct {
	Method           string
	URI              string      // path and query, exactly as the client sent them
	Header           http.Header // the headers named by ForwardedHeaders
	Body             []byte
	AlreadyForwarded bool // the request was already forwarded once, and this region is only the intermediate hop
}

// OwnerResponse is an owner's response, which is relayed to the client unchanged.
type OwnerResponse struct {
	Status int
	Header http.Header
	Body   []byte
}

// forwardOutcome classifies the response to a forwarded request. A 503 depends on its cause:
//
//   - A lagging replica or a reserved handle: the response is relayed to the client.
//   - An unavailable owner: it is not relayed, because the client would think that this region is down.
//   - A proxy's error: the outcome is unknown, because the request may have arrived.
func (r OwnerResponse) forwardOutcome() string {
	if r.Status == http.StatusUnauthorized { // the owner has rejected this region's credentials, not the client's
		return forwardOutcomeUnavailable
	}
	if r.Status != http.StatusServiceUnavailable {
		return forwardOutcomeRelayed
	}
	var problem struct{ Type string }
	_ = json.Unmarshal(r.Body, &problem)
	switch problem.Type {
	case "/problems/not-caught-up", "/problems/reserved":
		return forwardOutcomeRelayed
	case "/problems/not-ready", "/problems/unavailable", "/problems/busy", "/problems/owner-away":
		return forwardOutcomeUnavailable
	}
	return forwardOutcomeUnknown
}

func newClient(cfg Config) *http.Client {
	return &http.Client{
		Transport: &http.Transport{
			DialContext:         cfg.Dial,
			MaxIdleConnsPerHost: 64,
			IdleConnTimeout:     time.Minute, // close idle connections before the peer's server does
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// handoverGrace is how long to keep waiting for a response after the owner has changed. A resigning owner finishes its
// requests in progress.
const handoverGrace = 500 * time.Millisecond

// Forward sends a client's request to the owner of the named handle, through a third region if the direct link is down.
// wait is how long the client allows the owner to wait for its peers.
func (h *Handles) Forward(ctx context.Context, r ForwardedRequest, name string, wait time.Duration) (OwnerResponse, error) {
	policy := h.policy()
	if why := policy.whyOwnerUnknown(); why != "" {
		return OwnerResponse{}, &UnavailableError{why}
	}
	owner := policy.owner(name)
	asking, cancel := h.ownerRequestContext(ctx, name, owner, wait)
	defer cancel()
	reply, outcome, err := h.sendViaAnyHop(asking, r, h.nextHops(r, owner), owner)
	h.forwardedRequests.WithLabelValues(owner, outcome).Inc()
	if err != nil {
		return OwnerResponse{}, forwardError(owner, outcome, r.Method, err)
	}
	if v, err := crdt.ParseVector(reply.Header.Get(PositionHeader)); err == nil && !r.AlreadyForwarded {
		h.waitAppliedBriefly(ctx, v)
	}
	return reply, nil
}

// ownerRequestContext returns a context for a request to owner. It ends after wait plus Config.OwnerTimeout, or shortly after
// another region takes over the handle, because the old owner may never respond.
func (h *Handles) ownerRequestContext(ctx context.Context, name, owner string, wait time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(ctx, wait+h.cfg.OwnerTimeout)
	if _, elected := h.policy().(electedOwnerPolicy); elected {
		go func() {
			defer cancel()
			h.deps.Election.WaitLeaderChange(ctx, name, owner)
			poll.Sleep(ctx, handoverGrace)
		}()
	}
	return ctx, cancel
}

// nextHops returns the regions through which the request r can reach the region owner. A request that was already
// forwarded may only go directly to the owner, which prevents loops.
func (h *Handles) nextHops(r ForwardedRequest, owner string) []string {
	hops := h.deps.Positions.RoutesTo(owner)
	if r.AlreadyForwarded {
		hops = slices.DeleteFunc(hops, func(hop string) bool { return hop != owner })
	}
	return hops
}

// sendViaAnyHop tries each of hops in order until the owner responds. It does not resend a write that may have reached the
// owner, because the write could then take effect twice.
func (h *Handles) sendViaAnyHop(ctx context.Context, r ForwardedRequest, hops []string, owner string) (reply OwnerResponse, outcome string, err error) {
	outcome, err = forwardOutcomeUnavailable, errors.New("it has not reported recently")
	for _, hop := range hops {
		reply, outcome, err = h.sendVia(ctx, r, hop, owner)
		responded := outcome == forwardOutcomeRelayed || hop == owner && reply.Status != 0
		if responded || outcome == forwardOutcomeUnknown && !isReadMethod(r.Method) || ctx.Err() != nil {
			break
		}
	}
	return reply, outcome, err
}

func isReadMethod(method string) bool { return method == http.MethodGet || method == http.MethodHead }

// forwardError wraps err in region.ErrUnknownOutcome for a write that may have taken effect, and otherwise in
// ErrOwnerUnavailable.
func forwardError(owner, outcome, method string, err error) error {
	if outcome == forwardOutcomeUnavailable || isReadMethod(method) {
		return fmt.Errorf("%w: ask %s: %w", ErrOwnerUnavailable, owner, err)
	}
	return fmt.Errorf("%w: ask %s: %w", region.ErrUnknownOutcome, owner, err)
}

// sendVia sends r to hop, which is the owner or a region that forwards to the owner. It returns the reply, its outcome,
// and an error unless the reply can be relayed.
func (h *Handles) sendVia(ctx context.Context, r ForwardedRequest, hop, owner string) (OwnerResponse, string, error) {
	out, err := h.newRequest(ctx, r, hop)
	if err != nil {
		return OwnerResponse{}, forwardOutcomeUnavailable, err
	}
	if hop != owner {
		out.Header.Set(ForwardOnwardHeader, "1")
	}
	resp, err := h.client.Do(out)
	if err != nil {
		if op := (*net.OpError)(nil); errors.As(err, &op) && op.Op == "dial" || trust.IsCertRejected(err) {
			return OwnerResponse{}, forwardOutcomeUnavailable, err
		}
		return OwnerResponse{}, forwardOutcomeUnknown, err
	}
	defer resp.Body.Close()
	respBody, err := io.ReadAll(io.LimitReader(resp.Body, maxReplyBytes+1))
	if err == nil && len(respBody) > maxReplyBytes {
		err = fmt.Errorf("a response of more than %d bytes", maxReplyBytes)
	}
	if err != nil {
		return OwnerResponse{}, forwardOutcomeUnknown, err
	}
	reply := OwnerResponse{Status: resp.StatusCode, Header: resp.Header, Body: respBody}
	outcome := reply.forwardOutcome()
	if _, elected := h.policy().(electedOwnerPolicy); reply.Status == http.StatusMisdirectedRequest && (elected || hop != owner) {
		outcome = forwardOutcomeUnavailable // the request did not reach the handle's current owner
	}
	if outcome != forwardOutcomeRelayed {
		err = fmt.Errorf("%s responded with %d: %s", hop, reply.Status, reply.Body)
	}
	return reply, outcome, err
}

// newRequest builds the HTTP request that forwards the request r to the named region.
func (h *Handles) newRequest(ctx context.Context, r ForwardedRequest, to string) (*http.Request, error) {
	address := h.cfg.Topology().Address(h.cfg.Region, to, topology.HTTP)
	if address == "" {
		return nil, errors.New("topology.yaml does not have it")
	}
	out, err := http.NewRequestWithContext(ctx, r.Method, "http://"+address, bytes.NewReader(r.Body))
	if err != nil {
		return nil, err
	}
	out.URL.Opaque = r.URI // keep the client's exact escaping, because net/url would encode some keys differently
	out.Header = r.Header.Clone()
	// Send the header name in lower case to disable net/http's automatic retry of requests with an Idempotency-Key.
	// After such a retry, net/http may report a refused connection although the first attempt arrived. The receiver
	// ignores the case of the name.
	if key, ok := r.Header["Idempotency-Key"]; ok {
		delete(out.Header, "Idempotency-Key")
		out.Header["idempotency-key"] = key
	}
	out.Header.Set(ForwardedHeader, h.cfg.Region)
	trace.FromContext(ctx).Propagate(out.Header)
	return out, nil
}

// waitAppliedBriefly waits until this region has applied the version vector v, so that a client can read locally what the handle's
// owner has returned. It gives up after Config.CatchUpTimeout, because the response is correct either way.
func (h *Handles) waitAppliedBriefly(ctx context.Context, v crdt.Vector) {
	if len(v) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, h.cfg.CatchUpTimeout)
	defer cancel()
	_ = h.deps.Positions.WaitApplied(ctx, v)
}
