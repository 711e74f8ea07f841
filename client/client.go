package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
)

// Client sends requests to the regions. It is safe for concurrent use.
type Client struct {
	cfg              Config
	unpooled         *http.Client // for probes and feeds, which neither wait for the connections of calls nor occupy them
	endpoints        []*endpoint
	idempotentWrites idempotentWriteCache
	pinnedPrefixes   pinnedPrefixCache
}

// New returns a client. It connects when it is first used.
func New(cfg Config) (*Client, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	token, err := newTokenSource(cfg)
	if err != nil {
		return nil, err
	}
	c := &Client{cfg: cfg, unpooled: withoutKeepAlives(*cfg.HTTP)}
	if cfg.CAFile != "" {
		if err := cmp.Or(enableCAFileReload(c.cfg.HTTP, cfg.CAFile), enableCAFileReload(c.unpooled, cfg.CAFile)); err != nil {
			return nil, err
		}
	}
	if token != nil {
		c.cfg.HTTP, c.unpooled = token.wrapClient(*cfg.HTTP), token.wrapClient(*c.unpooled)
	}
	for _, address := range cfg.Addresses {
		c.endpoints = append(c.endpoints, newEndpoint(address))
	}
	return c, nil
}

// Close closes the connections that are not in use.
func (c *Client) Close() { c.cfg.HTTP.CloseIdleConnections() }

// Bounds of the backoff after all endpoints have failed. An error response such as 503 causes the maximum.
const minBackoff, maxBackoff = 50 * time.Millisecond, time.Second

// readTimeout is how long a read waits for one endpoint before it tries the next. It must exceed the time that a
// lagging region may spend catching up with the session.
const readTimeout = 2 * time.Second

// withDefaultTimeout limits ctx to Config.Timeout, unless it has a deadline.
func (c *Client) withDefaultTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, bounded := ctx.Deadline(); bounded {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, c.cfg.Timeout)
}

// do retries the call's request until it has a final result or ctx ends.
func (c *Client) do(ctx context.Context, t *call) (request.Response, error) {
	ctx, cancel := c.withDefaultTimeout(ctx)
	defer cancel()
	r := t.request
	t.client, t.requiredRegion = c, r.Region
	t.endpoints = endpointsInRegionOrAll(cmp.Or(r.Region, c.pinnedPrefixes.homeRegionOf(t.keys...)), c.orderedEndpoints())
	switch {
	case r.IsRead(), t.isErasure(): // no idempotency key: a stored key would delay the erasure until the key expires
	case r.IdempotencyKey == "" && t.repeatable:
	case r.IdempotencyKey == "":
		t.request.IdempotencyKey = request.NewIdempotencyKey()
	default:
		name := r.IdempotencyKey + "\n" + r.Region // a batch that is split across regions has one cache entry per region
		t.idempotentWrite = c.idempotentWrites.acquire(name)
		defer c.idempotentWrites.release(name)
		select {
		case t.idempotentWrite.lock <- struct{}{}:
			defer func() { <-t.idempotentWrite.lock }()
		case <-ctx.Done():
			return request.Response{}, &unknownOutcomeError{fmt.Errorf("another call with this name is under way: %w", ctx.Err())}
		}
		if at := t.idempotentWrite.sentTo; at.endpoint != nil {
			t.attemptMayStillArrive = t.idempotentWrite.attemptMayStillArrive
			t.restrictRetriesTo(at, fmt.Errorf("an earlier call with this name went to %s", at.endpoint.address))
		}
	}
	for pause := minBackoff; ; pause = min(2*pause, maxBackoff) {
		if response, final, err := t.tryEndpoints(ctx); final {
			return response, err
		}
		if hasPassed(t.reconnectDeadline) {
			return request.Response{}, &unknownOutcomeError{t.unknownOutcomeErr}
		}
		if p := (*Problem)(nil); errors.As(t.lastErr, &p) {
			pause = maxBackoff
		}
		wait := pause/2 + rand.N(pause/2)
		if t.retryAfter > maxBackoff {
			wait += t.retryAfter
		}
		for _, deadline := range []time.Time{t.reconnectDeadline, t.catchUp.deadline} {
			if left := time.Until(deadline); left > 0 {
				wait = min(wait, left)
			}
		}
		if !poll.Sleep(ctx, wait) {
			return request.Response{}, t.timeoutError(ctx.Err())
		}
	}
}
