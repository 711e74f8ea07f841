package handles

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"strings"
	"time"
)

// CallRegion sends a JSON POST request to another region, through a third region if the direct link is down. The parameter to
// names the region, in is the request body, and out receives the decoded response. wait is how long the called region
// may wait for its own peers.
func (h *Handles) CallRegion(ctx context.Context, to, path string, wait time.Duration, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	header := http.Header{"Prefer": {fmt.Sprintf("wait=%.0f", math.Ceil(wait.Seconds()))}}
	reply, err := h.Send(ctx, ForwardedRequest{Method: http.MethodPost, URI: path + "?to=" + to, Header: header, Body: body}, to)
	if err != nil {
		return err
	}
	if reply.Status != http.StatusOK {
		return fmt.Errorf("%s responded with %d: %.300s", to, reply.Status, reply.Body)
	}
	return json.Unmarshal(reply.Body, out)
}

// Send sends the request r to the named region. Every error wraps ErrOwnerUnavailable, even if the request may have
// arrived, so the request must be safe to repeat. The exception is POST /claim, whose errors are those of Forward.
func (h *Handles) Send(ctx context.Context, r ForwardedRequest, to string) (OwnerResponse, error) {
	reply, outcome, err := h.sendViaAnyHop(ctx, r, h.nextHops(r, to), to)
	if err != nil && strings.HasPrefix(r.URI, claimPath) {
		return OwnerResponse{}, forwardError(to, outcome, r.Method, err)
	}
	if err != nil {
		return OwnerResponse{}, fmt.Errorf("%w: ask %s: %w", ErrOwnerUnavailable, to, err)
	}
	return reply, nil
}
