package client

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/request"
)

// checkFormatSupported asks the endpoint for its data format version, and returns an error if that is too old for the
// request. The result is not cached, because a server behind a proxy can be downgraded without the client noticing.
func (c *Client) checkFormatSupported(ctx context.Context, e *endpoint, r request.Request) (response request.Response, err error) {
	if r.RequiredFormat() == 0 {
		return response, nil
	}
	begun, health := time.Now(), request.Request{Method: http.MethodGet, Path: request.HealthPath}
	attemptCtx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	resp, body, err := health.Send(attemptCtx, c.cfg.HTTP, e.address)
	if err != nil {
		return response, e.recordNoResponse(attemptCtx, time.Since(begun), err)
	}
	e.recordResponder(resp.Header.Get("X-Served-By"), resp.Header.Get("X-Routed-By"))
	if resp.StatusCode != http.StatusOK {
		response, _ = health.ParseResponse(resp, body)
		return response, fmt.Errorf("%s responds to %s with %d: %.200q", e.address, health.Path, resp.StatusCode, body)
	}
	if request.ParseFormat(resp.Header.Get(request.FormatHeader)) < r.RequiredFormat() {
		return response, fmt.Errorf("%w: nothing was sent to %s, which knows no %s: its %s has no %s of %d or more",
			ErrOlderBuild, e.address, describeFormatFeatures(r.RequiredFormat()), health.Path, request.FormatHeader, r.RequiredFormat())
	}
	return response, nil
}

// describeFormatFeatures names the features that version introduced, for error messages.
func describeFormatFeatures(version format.Version) string {
	return map[format.Version]string{
		format.Deletion:    "deletions, Until or IfExists",
		format.Atomic:      "atomic batches",
		format.Conditional: "entity tags, IfAbsent, Report, TTL, Expire, queries of sets or conflicts, or handles in Do",
	}[version]
}
