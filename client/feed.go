package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/internal/request"
)

const (
	// feedIdleTimeout is how long a feed may send nothing before the client drops it. It equals three heartbeat
	// intervals.
	feedIdleTimeout = 15 * time.Second
	// failbackAfter is how long a watch remains at a fallback address before it returns to the preferred one.
	failbackAfter = time.Minute
)

// Errors of a feed request after which another address may still serve the feed.
const (
	errLogTrimmed = request.Reason("trimmed")
	errNoRoute    = request.Reason("no-route")
	errMalformed  = request.Reason("malformed") // also the response to a session that names an unknown region
)

// feedConn is one connection to GET /changes.
type feedConn struct {
	endpoint             *endpoint
	ctx                  context.Context
	cancel               context.CancelFunc
	idleTimer            *time.Timer // cancels ctx if the endpoint sends nothing for too long
	body                 io.ReadCloser
	openedAt             time.Time
	initialVersionVector string // the region's version vector when the feed was opened
	servesPinnedKeys     bool   // some watched keys are pinned to the serving region, so only that region reports their changes
}

// Read implements io.Reader. The idle timer runs only during Read, so that a slow caller does not trigger it.
func (f *feedConn) Read(p []byte) (int, error) {
	f.idleTimer.Reset(feedIdleTimeout)
	n, err := f.body.Read(p)
	if !f.idleTimer.Stop() {
		f.endpoint.setAvailable(false)
	}
	return n, err
}

func (f *feedConn) close() {
	f.idleTimer.Stop()
	f.cancel()
	if f.body != nil {
		_ = f.body.Close()
	}
}

// orderedEndpoints returns the endpoints in the order in which to try them. Available endpoints in a region to which
// watched keys are pinned come first, because only that region reports changes of those keys.
func (w *watchState) orderedEndpoints() []*endpoint {
	var home, others []*endpoint
	for _, e := range w.session.client.orderedEndpoints() {
		if slices.Contains(w.pinnedKeyRegions, e.hostingRegion()) && e.isAvailable() {
			home = append(home, e)
		} else {
			others = append(others, e)
		}
	}
	return append(home, others...)
}

// connect tries each endpoint once, and returns the first change feed that opens. If the resume position has been
// trimmed from the logs, it opens a feed of new changes instead. final is true if a retry cannot help.
//
// It prefers a region that has applied minVector. During a partition, the events of any other region would make the
// session need both sides.
func (w *watchState) connect(ctx context.Context, minVector string) (f *feedConn, final bool, err error) {
	endpoints, older, lacking, behind := w.orderedEndpoints(), 0, false, false
	for i, e := range endpoints {
		homes := w.pinnedKeyRegions
		switch f, err = w.openFeed(ctx, e, minVector, i == len(endpoints)-1); {
		case err == nil && homes == nil && !f.servesPinnedKeys && slices.ContainsFunc(w.pinnedKeyRegions, w.session.client.hasEndpointIn):
			f.close()
			return w.connect(ctx, minVector)
		case err == nil:
			return f, false, nil
		case errors.Is(err, errLogTrimmed):
			lacking = true
		case minVector != "" && (errors.Is(err, ErrBehind) || errors.Is(err, errMalformed)):
			behind = true
		case errors.Is(err, errNoRoute):
			older, err = older+1, fmt.Errorf("%w: %s has no feed", ErrOlderBuild, e.address)
		case errors.As(err, new(*Problem)) && outcomeOfError(err) == outcomeFinal:
			return nil, true, err
		}
	}
	if lacking && w.lastEventID != "" {
		w.lastEventID = ""
		return w.connect(ctx, minVector)
	}
	if behind {
		return w.connect(ctx, "")
	}
	return nil, older == len(endpoints), err
}

// openFeed opens a change feed at the endpoint e within readTimeout. The last endpoint to try gets Config.Timeout.
func (w *watchState) openFeed(ctx context.Context, e *endpoint, minVector string, isLastEndpoint bool) (*feedConn, error) {
	c, timeout := w.session.client, readTimeout
	if isLastEndpoint {
		timeout = c.cfg.Timeout
	}
	f, seen := &feedConn{endpoint: e, openedAt: time.Now()}, Attempt{Address: e.address, Method: http.MethodGet, Class: "changes"}
	f.ctx, f.cancel = context.WithCancel(ctx)
	f.idleTimer = time.AfterFunc(timeout, f.cancel)
	r := request.Changes(w.prefixes, w.lastEventID)
	if !slices.Contains(w.pinnedKeyRegions, e.hostingRegion()) { // no other region can replace the home of pinned keys
		r.MinVector = minVector
	}
	r.TraceParent, r.TraceState = traceHeadersFromContext(ctx)
	defer c.probeIfSlow(ctx, e)()
	resp, err := r.Open(f.ctx, c.unpooled, e.address)
	if err != nil {
		err = e.recordNoResponse(f.ctx, err)
	} else {
		seen.Status, seen.Region, f.body = resp.StatusCode, resp.Header.Get("X-Served-By"), resp.Body
		err = w.readHeaders(f, r, resp)
	}
	seen.Err, seen.Took = err, time.Since(f.openedAt)
	if c.cfg.Observe(ctx, seen); err != nil {
		f.close()
		return nil, err
	}
	f.idleTimer.Stop()
	return f, nil
}

// readHeaders parses the headers of a change feed response. It returns an error unless the body is an event stream.
func (w *watchState) readHeaders(f *feedConn, r request.Request, resp *http.Response) error {
	region := resp.Header.Get("X-Served-By")
	f.endpoint.recordResponder(region, resp.Header.Get("X-Routed-By"))
	if resp.StatusCode != http.StatusOK || !strings.HasPrefix(resp.Header.Get("Content-Type"), "text/event-stream") {
		body, err := io.ReadAll(io.LimitReader(resp.Body, 64<<10))
		_, refusal := r.ParseBody(max(resp.StatusCode, http.StatusMultipleChoices), body)
		f.endpoint.setAvailable(!errors.Is(refusal, request.NotReady))
		return cmp.Or(err, refusal)
	}
	f.endpoint.setAvailable(true)
	if homes := resp.Header.Get("X-Pinned-To"); homes != "" {
		w.pinnedKeyRegions = strings.Split(homes, ",")
	}
	f.initialVersionVector, f.servesPinnedKeys = resp.Header.Get("X-Version-Vector"), slices.Contains(w.pinnedKeyRegions, region)
	return nil
}
