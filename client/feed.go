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
	// silence is how long a feed may send nothing: three heartbeats.
	silence = 15 * time.Second
	// visit is how long a watch stays at an address while it prefers another one.
	visit = time.Minute
)

// Answers to a request for the feed after which another address may still serve it.
const (
	trimmed = request.Reason("trimmed")
	noRoute = request.Reason("no-route")
)

// feed is one connection to GET /changes.
type feed struct {
	from   *endpoint
	ctx    context.Context
	cancel context.CancelFunc
	quiet  *time.Timer // cancels ctx
	body   io.ReadCloser
	begun  time.Time
	vector string // that the region had applied then
	pinned bool   // it tells of pinned keys
}

// Read implements io.Reader. Only the time in it counts as silence: the caller may be slow.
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

// order lists the endpoints as Client.order does, but those in a home of pinned keys first.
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

// connect asks each endpoint once. If the logs of some are trimmed and no other one serves, it asks again for the changes from now on.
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

// attempt asks one endpoint. As a read does, it waits for readPatience only, unless that is the last one.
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

// accept reads the head of an answer, and returns an error unless a feed follows.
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
