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
	silence = 15 * time.Second
	// failbackAfter is how long a watch remains at a fallback address before it returns to the preferred one.
	visit = time.Minute
)

// Errors of a feed request after which another address may still serve the feed.
const (
	trimmed = request.Reason("trimmed")
	noRoute = request.Reason("no-route")
)

// feedConn is one connection to GET /changes.
type feed struct {
	from   *endpoint
	ctx    context.Context
	cancel context.CancelFunc
	quiet  *time.Timer // cancels ctx if the endpoint sends nothing for too long
	body   io.ReadCloser
	begun  time.Time
	vector string // the region's version vector when the feed was opened
	pinned bool   // the serving region is the home of some watched pinned keys
}

// Read implements io.Reader. The idle timer runs only during Read, so that a slow caller does not trigger it.
func (f *feed) Read(p []byte) (int, error) {
	f.quiet.Reset(silence)
	n, err := f.body.Read(p)
	if !f.quiet.Stop() {
		f.from.setAvailable(false)
	}
	return n, err
}

func (f *feed) close() {
	f.quiet.Stop()
	f.cancel()
	if f.body != nil {
		_ = f.body.Close()
	}
}

// orderedEndpoints is like Client.orderedEndpoints, but puts first the available endpoints in the home regions of
// watched pinned keys.
func (w *watch) order() []*endpoint {
	var home, others []*endpoint
	for _, e := range w.session.client.order() {
		if slices.Contains(w.homes, e.place()) && e.isAvailable() {
			home = append(home, e)
		} else {
			others = append(others, e)
		}
	}
	return append(home, others...)
}

// connect tries each endpoint once, and returns the first feed that opens. If none opens and some region has trimmed
// its logs past the resume position, connect tries again without that position. final reports that a retry cannot help.
func (w *watch) connect(ctx context.Context) (f *feed, final bool, err error) {
	endpoints, older, lacking := w.order(), 0, false
	for i, e := range endpoints {
		homes := w.homes
		switch f, err = w.attempt(ctx, e, i == len(endpoints)-1); {
		case err == nil && homes == nil && !f.pinned && slices.ContainsFunc(w.homes, w.session.client.knows):
			f.close()
			return w.connect(ctx)
		case err == nil:
			return f, false, nil
		case errors.Is(err, trimmed):
			lacking = true
		case errors.Is(err, noRoute):
			older, err = older+1, fmt.Errorf("%w: %s has no feed", ErrOlderBuild, e.address)
		case errors.As(err, new(*Problem)) && outcomeOf(err) == answered:
			return nil, true, err
		}
	}
	if lacking && w.after != "" {
		w.after = ""
		return w.connect(ctx)
	}
	return nil, older == len(endpoints), err
}

// attempt opens a feed at e. It waits for readTimeout, or for Config.Timeout if e is the last endpoint.
func (w *watch) attempt(ctx context.Context, e *endpoint, last bool) (*feed, error) {
	c, patience := w.session.client, readPatience
	if last {
		patience = c.cfg.Timeout
	}
	f, seen := &feed{from: e, begun: time.Now()}, Attempt{Address: e.address, Method: http.MethodGet, Class: "changes"}
	f.ctx, f.cancel = context.WithCancel(ctx)
	f.quiet = time.AfterFunc(patience, f.cancel)
	r := request.Changes(w.prefixes, w.after)
	r.TraceParent, r.TraceState = traceOf(ctx)
	resp, err := r.Open(f.ctx, c.cfg.HTTP, e.address)
	if err != nil {
		err = e.unanswered(ctx, time.Since(f.begun), err)
	} else {
		seen.Status, seen.Region, f.body = resp.StatusCode, resp.Header.Get("X-Served-By"), resp.Body
		err = w.accept(f, r, resp)
	}
	seen.Err, seen.Took = err, time.Since(f.begun)
	if c.cfg.Observe(ctx, seen); err != nil {
		f.close()
		return nil, err
	}
	f.quiet.Stop()
	return f, nil
}

// readHeaders records the headers of resp in w and f. It returns an error unless the body is an event stream.
func (w *watch) accept(f *feed, r request.Request, resp *http.Response) error {
	region := resp.Header.Get("X-Served-By")
	f.from.answeredBy(region, resp.Header.Get("X-Routed-By"))
	if resp.StatusCode != http.StatusOK || !strings.HasPrefix(resp.Header.Get("Content-Type"), "text/event-stream") {
		body, err := io.ReadAll(io.LimitReader(resp.Body, 64<<10))
		_, refusal := r.Parse(max(resp.StatusCode, http.StatusMultipleChoices), body)
		f.from.setAvailable(!errors.Is(refusal, request.NotReady))
		return cmp.Or(err, refusal)
	}
	f.from.setAvailable(true)
	if homes := resp.Header.Get("X-Pinned-To"); homes != "" {
		w.homes = strings.Split(homes, ",")
	}
	f.vector, f.pinned = resp.Header.Get("X-Version-Vector"), slices.Contains(w.homes, region)
	return nil
}
