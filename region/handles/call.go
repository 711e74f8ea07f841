package handles

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"time"
)

// Call sends a request of this region to another one, by a third if the link is down, and decodes the answer. The other
// region may wait for its peers for about wait.
func (h *Handles) Call(ctx context.Context, to, path string, wait time.Duration, in, out any) error {
	body, err := json.Marshal(in)
	if err != nil {
		return err
	}
	header := http.Header{"Prefer": {fmt.Sprintf("wait=%.0f", math.Ceil(wait.Seconds()))}}
	reply, err := h.Send(ctx, Forwarded{Method: http.MethodPost, URI: path + "?to=" + to, Header: header, Body: body}, to)
	if err != nil {
		return err
	}
	if reply.Status != http.StatusOK {
		return fmt.Errorf("%s answers %d: %.300s", to, reply.Status, reply.Body)
	}
	return json.Unmarshal(reply.Body, out)
}

// Send sends a request to a region. Any error is ErrOwnerAway: it is for requests that can be repeated.
func (h *Handles) Send(ctx context.Context, r Forwarded, to string) (Reply, error) {
	reply, _, err := h.askBy(ctx, r, h.ways(r, to), to)
	if err != nil {
		return Reply{}, fmt.Errorf("%w: ask %s: %w", ErrOwnerAway, to, err)
	}
	return reply, nil
}
