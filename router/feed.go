package router

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/trust"
)

const (
	// feedIdleTimeout is how long a region's feed may send nothing before the router drops it. It equals three
	// heartbeat intervals.
	feedIdleTimeout = 15 * time.Second
	// feedRecheckInterval is the minimum time between checks that an open change feed still has valid credentials and
	// uses the best region.
	feedRecheckInterval = time.Second
	// minResumeInterval is the minimum time between two attempts to resume the same feed.
	minResumeInterval = 500 * time.Millisecond
)

// Reasons for ending a feed's connection to its region.
var (
	errCurrentRegionChanged = errors.New("clients have moved to another region")
	errCredentialsInvalid   = errors.New("the credentials are no longer valid")
)

// admitChangeFeed marks the request as a change feed. If the router cannot serve another feed, it writes an error response
// and returns false.
func (f *proxyRequest) admitChangeFeed() bool {
	switch {
	case !f.req.Request.Header.IsHTTP11():
		refuse(f.req, refusal{400, "malformed", "Use HTTP/1.1 for the feed. nginx needs proxy_http_version 1.1."})
	case !httpserver.BeginStream(f.req, 2):
		refuse(f.req, refusal{503, "busy", "The router has too many watchers. Repeat the request after Retry-After seconds, here or at another router."})
	default:
		f.isChangeFeed, f.originalFeedURI = true, bytes.Clone(f.req.Request.Header.RequestURI())
		f.rewriteQueryForOlderBuilds()
	}
	return f.isChangeFeed
}

// rewriteQueryForOlderBuilds removes the query parameter "ticket" and renames "lastEventId" to "after". Older regions
// reject both parameters.
func (f *proxyRequest) rewriteQueryForOlderBuilds() {
	_, query, _ := strings.Cut(string(f.originalFeedURI), "?")
	if prefixes, after, err := contract.ParseChangesQuery(query); err == nil && (strings.Contains(query, "ticket=") || strings.Contains(query, "lastEventId=")) {
		f.req.Request.Header.SetRequestURI(request.Changes(prefixes, after).Path)
	}
}

// serveFeedAuthTicket responds to GET /ticket with a credential that a browser can put in the URL of a change feed. The
// router issues it itself, because regions never see the client's token.
func (f *proxyRequest) serveFeedAuthTicket() {
	if ticket, err := f.cfg.Trust.NewTicket(string(f.req.Request.Header.RequestURI()), f.credentials); err != nil {
		refuse(f.req, refusal{400, "malformed", err.Error()})
	} else {
		writeJSON(f.req, ticket)
	}
}

// feedBody is the body of a response to GET /changes. It forwards complete events. When the stream from one region
// ends, it resumes from the last event id in the next region, unnoticed by the client (I19).
type feedBody struct {
	*proxyRequest
	source      *response
	recheckedAt time.Time
}

// startFeed streams the region's change feed response to the client. The latency metrics treat the request as finished
// at this point, because the feed may last for hours.
func (f *proxyRequest) startFeed(a *response) {
	f.refCount.Add(1)
	f.table.activeRequests.Add(1) // count the feed as a request, so that the router does not slow its health checks as if idle
	f.metrics.openFeeds.Inc()
	f.req.Response.SetBodyStream(&feedBody{proxyRequest: f, source: a, recheckedAt: time.Now()}, -1)
}

// WriteTo implements io.WriterTo. It returns an error only if writing to the client fails. In all other cases the
// response ends cleanly, and the client resumes the feed.
func (p *feedBody) WriteTo(w io.Writer) (int64, error) {
	for {
		why, err := p.copyEvents(w)
		if err != nil || errors.Is(why, errCredentialsInvalid) || !p.resume() {
			return 0, err
		}
	}
}

// copyEvents forwards events from the current region to w. It returns the reason why the region's stream ended, and any
// error of writing to w.
func (p *feedBody) copyEvents(w io.Writer) (endReason, err error) {
	a := p.source
	for a.idleTimeout = feedIdleTimeout; endReason == nil; {
		endReason = a.readNextPart()
		if end := bytes.LastIndex(a.bufferedBody, []byte("\n\n")); end >= 0 {
			whole := a.bufferedBody[:end+2]
			if _, err := w.Write(whole); err != nil {
				return endReason, err
			}
			p.lastEventID = append(p.lastEventID[:0], lastEventID(whole)...)
			a.bufferedBody = a.buffer[:copy(a.buffer, a.bufferedBody[len(whole):])]
		}
		if endReason == nil {
			endReason = p.recheckAuthAndRegion()
		}
	}
	return endReason, nil
}

// lastEventID returns the id of the last event in events. Regions give every event an id.
func lastEventID(events []byte) (id []byte) {
	for line := range bytes.Lines(events) {
		if value, ok := bytes.CutPrefix(line, []byte("id: ")); ok {
			id = bytes.TrimSpace(value)
		}
	}
	return id
}

// recheckAuthAndRegion returns an error if the change feed must disconnect from its region: an event overflows the
// buffer, the router is stopping, the client's credentials are no longer valid, or another region is now preferred.
func (p *feedBody) recheckAuthAndRegion() error {
	if len(p.source.bufferedBody) == len(p.source.buffer) {
		return io.ErrShortBuffer
	}
	if err := p.streamsCtx.Err(); err != nil || time.Since(p.recheckedAt) < feedRecheckInterval {
		return err
	}
	p.recheckedAt = time.Now()
	if _, why := p.cfg.Trust.AuthorizeRequest(trust.Request{
		Conn: httpserver.AcceptedConn(p.req), Method: http.MethodGet, Path: p.path, Authorization: p.credentials,
	}, p.originalFeedURI); why != nil {
		return errCredentialsInvalid
	}
	if time.Since(p.startedAt) > p.cfg.HoldDown { // regions that have refused the feed get another chance
		p.triedRegions = slices.DeleteFunc(p.triedRegions, func(i int) bool { return !p.wouldViolateResidency(p.table.regions[i].name) })
	}
	if t, ok := p.table.pickRegion("", p.triedRegions); ok && t.index != p.source.index && !p.wouldViolateResidency(t.name) {
		return errCurrentRegionChanged
	}
	return nil
}

// resume reopens the change feed after the last event sent, and reports whether that succeeded within Config.Timeout.
//
// It fails if watched keys are stored only in the old or the new region. The client would otherwise miss changes of
// those keys without noticing.
func (p *feedBody) resume() bool {
	if p.source.includesPinnedKeys() || len(p.lastEventID) == 0 {
		return false
	}
	p.source.releaseConn(false)
	for until := time.Now().Add(p.cfg.Timeout); time.Now().Before(until); {
		if !poll.Sleep(p.streamsCtx, time.Until(p.startedAt.Add(minResumeInterval))) {
			return false
		}
		p.triedRegions, p.errorResponseCount, p.startedAt, p.deadline = nil, 0, time.Now(), until
		if next := p.tryRegions(); next != nil {
			p.source.release()
			if p.source = next; next.outcome == outcomeFinal {
				return next.isFeed() && !next.includesPinnedKeys()
			}
		}
	}
	return false
}

// isFeed reports whether the response is the start of an event stream.
func (a *response) isFeed() bool {
	return a.resp.StatusCode() == http.StatusOK && string(a.resp.Header.ContentType()) == "text/event-stream"
}

func (a *response) includesPinnedKeys() bool {
	return slices.Contains(strings.Split(string(a.resp.Header.Peek("X-Pinned-To")), ","), a.name)
}

// appendResumeRequest appends an HTTP request that resumes the change feed after the last event sent. It omits the
// client's minimum version vector, which may require writes that were lost with the previous region.
func (f *proxyRequest) appendResumeRequest(b []byte, t destination) []byte {
	b = append(append(append(b, "GET "...), f.req.Request.Header.RequestURI()...), " HTTP/1.1\r\n"...)
	b = appendHeaderField(b, "Accept", string(f.req.Request.Header.Peek("Accept")))
	return append(appendHeaderField(appendHeaderField(b, "Host", t.addr), "Last-Event-ID", string(f.lastEventID)), "\r\n"...)
}

// SupportsBodyWriteTo implements fasthttp.BodyWriterTo. It makes fasthttp call WriteTo instead of Read.
func (p *feedBody) SupportsBodyWriteTo() bool { return true }

func (p *feedBody) Read([]byte) (int, error) { return 0, errors.ErrUnsupported }

// Close implements io.Closer. The server calls it after sending the body, or after failing to.
func (p *feedBody) Close() error {
	p.source.release()
	p.metrics.openFeeds.Dec()
	p.table.activeRequests.Add(-1)
	p.unref()
	return nil
}

// setFeedContext makes all change feeds of this Router end when ctx ends. After a topology reload, their clients then
// reconnect to the new Router.
func (r *Router) setFeedContext(ctx context.Context) {
	r.streamsCtx = ctx
	context.AfterFunc(ctx, func() {
		for _, region := range r.table.regions {
			region.feedUpstream.markUnreachable(true)
		}
	})
}
