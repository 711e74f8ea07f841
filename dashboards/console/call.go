package console

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/internal/parallel"
	"github.com/pangea-db/pangea/internal/problem"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region/topology"
)

// RegionReply is a region's response, successful or not, to a request that the console made on behalf of the browser.
type RegionReply struct {
	Region          string          `json:"region"`
	Status          int             `json:"status"`
	DurationSeconds float64         `json:"seconds"`           // the duration of the request
	Body            json.RawMessage `json:"answer"`            // the region's response body, or {"detail": ...} for an error of the console
	Expires         string          `json:"expires,omitempty"` // the record's expiry, from the header X-Expires
	ETag            string          `json:"etag,omitempty"`    // the record's entity tag, without quotes
	Format          format.Version  `json:"format,omitempty"`  // the region's X-Format; set for reads of records
}

const (
	maxConcurrentRegionRequests = 16      // the maximum number of browser requests that wait for regions at once
	maxReplyBytes               = 4 << 20 // the size limit of a region's response
	replyTimeout                = 10 * time.Second
	readTimeout                 = 3 * time.Second // short, so that a hung region does not delay the results of the others
)

// callRegion sends the request directly to a region. It bypasses the simulated network, so it works during an injected
// partition.
func (c *Console) callRegion(ctx context.Context, to topology.Region, r request.Request) RegionReply {
	timeout := replyTimeout
	if r.IsRead() {
		timeout = readTimeout
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	begun := time.Now()
	resp, body, err := r.Send(ctx, c.client, "http://"+to.HTTP)
	switch {
	case errors.As(err, new(*http.MaxBytesError)):
		return errorReply(to.Name, http.StatusRequestEntityTooLarge, "The console shows up to %d MiB: ask a router.", maxReplyBytes>>20)
	case err != nil && r.IsRead():
		return errorReply(to.Name, http.StatusGatewayTimeout, "%s does not respond (%s).", to.Name, shortErrorMessage(err))
	case err != nil:
		return errorReply(to.Name, http.StatusGatewayTimeout, "%s does not respond (%s). The write may have taken effect: check before you repeat it.", to.Name, shortErrorMessage(err))
	case !json.Valid(body):
		return errorReply(to.Name, http.StatusBadGateway, "%s responded with %s and no JSON.", to.Name, resp.Status)
	}
	return RegionReply{to.Name, resp.StatusCode, time.Since(begun).Seconds(), body, resp.Header.Get("X-Expires"), request.BareETag(resp.Header.Get("ETag")), 0}
}

// readFromRegion is like callRegion, but reads the region's format first, and appends setQuery to the path if the
// region can read a part of a set.
func (c *Console) readFromRegion(ctx context.Context, from topology.Region, r request.Request, setQuery string) RegionReply {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	resp, _, err := request.Request{Method: http.MethodGet, Path: request.HealthPath}.Send(ctx, c.client, "http://"+from.HTTP)
	if err != nil {
		return errorReply(from.Name, http.StatusGatewayTimeout, "%s does not respond (%s).", from.Name, shortErrorMessage(err))
	}
	version := request.ParseFormat(resp.Header.Get(request.FormatHeader))
	if version >= format.Conditional && strings.HasPrefix(r.Path, "/tags") {
		r.Path += setQuery
	}
	reply := c.callRegion(ctx, from, r)
	reply.Format = version
	return reply
}

func errorReply(region string, status int, format string, args ...any) RegionReply {
	detail, _ := json.Marshal(map[string]string{"detail": fmt.Sprintf(format, args...)}) // strings always encode
	return RegionReply{Region: region, Status: status, Body: detail}
}

// forEachRegion calls do concurrently for all regions, and returns the results in the order of regions.
func forEachRegion[R, T any](regions []R, do func(R) T) []T {
	results := make([]T, len(regions))
	parallel.ForEach(regions, func(i int, r R) { results[i] = do(r) })
	return results
}

// withAccessCheckAndConcurrencyLimit rejects unauthorized requests, and responds with 503 if too many are in progress.
func (c *Console) withAccessCheckAndConcurrencyLimit(next http.HandlerFunc) http.Handler {
	return c.withAccessCheck(func(w http.ResponseWriter, r *http.Request) {
		select {
		case c.requestSemaphore <- struct{}{}:
			defer func() { <-c.requestSemaphore }()
			next(w, r)
		default:
			problem.Write(w, http.StatusServiceUnavailable, "busy", fmt.Sprintf("%d requests of pages wait for regions: repeat this one later.", maxConcurrentRegionRequests))
		}
	})
}

// sizeLimitedTransport makes reading a response body fail after maxReplyBytes.
type sizeLimitedTransport struct{ http.RoundTripper }

func (l sizeLimitedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := l.RoundTripper.RoundTrip(r)
	if err == nil {
		resp.Body = http.MaxBytesReader(nil, resp.Body, maxReplyBytes)
	}
	return resp, err
}

func writeJSON(w http.ResponseWriter, response any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_ = json.NewEncoder(w).Encode(response) // fails only if the client has disconnected
}
