package client

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/internal/build"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/request"
)

// Version is the release of Pangea to which this client belongs.
const Version = build.Release

// formatCacheTTL is how long an endpoint's format is cached. It is short because a proxy can hide a downgrade.
const formatCacheTTL = time.Second

// cachedFormat is the data format version that an endpoint has reported.
type cachedFormat struct {
	version format.Version
	expires time.Time
}

// checkFormatSupported returns an error if the endpoint's data format version is too old for the request. It asks the
// endpoint, unless the cached version suffices.
func (e *endpoint) checkFormatSupported(ctx context.Context, via *http.Client, r request.Request) (response request.Response, err error) {
	if f := e.format.Load(); r.RequiredFormat() == 0 || f != nil && f.version >= r.RequiredFormat() && time.Now().Before(f.expires) {
		return response, nil
	}
	begun, health := time.Now(), request.Request{Method: http.MethodGet, Path: request.HealthPath}
	attemptCtx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	resp, body, err := health.Send(attemptCtx, via, e.address)
	if err != nil {
		return response, e.recordNoResponse(attemptCtx, err)
	}
	e.recordResponder(resp.Header.Get("X-Served-By"), resp.Header.Get("X-Routed-By"))
	if resp.StatusCode != http.StatusOK {
		response, _ = health.ParseResponse(resp, body)
		return response, fmt.Errorf("%s responds to %s with %d: %.200q", e.address, health.Path, resp.StatusCode, body)
	}
	version := request.ParseFormat(resp.Header.Get(request.FormatHeader))
	e.format.Store(&cachedFormat{version, begun.Add(formatCacheTTL)})
	if version < r.RequiredFormat() {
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
