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
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/region/trust"
)

const (
	// feedSilence is how long a region may send nothing to a watcher: three heartbeats.
	feedSilence = 15 * time.Second
	// reviewEvery is the least time between two looks at whether a feed may go on, and in which region.
	reviewEvery = time.Second
	// resumePause is the least time between two requests for one feed.
	resumePause = 500 * time.Millisecond
)

// Why a feed leaves its region, or ends.
var (
	errMoved   = errors.New("clients have moved to another region")
	errRefused = errors.New("the credentials no longer hold")
)

// admitFeed reports whether the router has room for another feed, and else answers the client.
func (f *flight) admitFeed() bool {
	switch {
	case !f.req.Request.Header.IsHTTP11():
		refuse(f.req, refusal{400, "malformed", "Use HTTP/1.1 for the feed. nginx needs proxy_http_version 1.1."})
	case !httpserver.Last(f.req, 2):
		refuse(f.req, refusal{503, "busy", "The router has too many watchers. Repeat the request after Retry-After seconds, here or at another router."})
	default:
		f.feed, f.uri = true, bytes.Clone(f.req.Request.Header.RequestURI())
		f.simplifyQuery()
	}
	return f.feed
}

// simplifyQuery removes ticket from the request and turns lastEventId into after, because regions of build 528b526a refuse both.
func (f *flight) simplifyQuery() {
	_, query, _ := strings.Cut(string(f.uri), "?")
	if prefixes, after, err := api.ParseChanges(query); err == nil && (strings.Contains(query, "ticket=") || strings.Contains(query, "lastEventId=")) {
		f.req.Request.Header.SetRequestURI(request.Changes(prefixes, after).Path)
	}
}

// serveTicket responds to GET /ticket. The router cannot forward it, because regions do not get the client's token.
func (f *flight) serveTicket() {
	if ticket, err := api.NewTicket(f.cfg.Trust, string(f.req.Request.Header.RequestURI()), f.credentials); err != nil {
		refuse(f.req, refusal{400, "malformed", err.Error()})
	} else {
		writeJSON(f.req, ticket)
	}
}

// feeding is the body of an answer to GET /changes. It passes whole events on. When they end in one region, it asks the next one for
// those after the last id, and the client notices nothing (I19).
type feeding struct {
	*flight
	from     *answer
	reviewed time.Time
}

// follow answers the client with the feed that has begun in a. The request counts as answered: the rest may take hours.
func (f *flight) follow(a *answer) {
	f.users.Add(1)
	f.world.flights.Add(1) // so that the regions are checked often
	f.metrics.watchers.Inc()
	f.req.Response.SetBodyStream(&feeding{flight: f, from: a, reviewed: time.Now()}, -1)
}

// WriteTo implements io.WriterTo. Its error is that of a write. For any other reason the answer just ends, and the client resumes.
func (p *feeding) WriteTo(w io.Writer) (int64, error) {
	for {
		why, err := p.copyEvents(w)
		if err != nil || errors.Is(why, errRefused) || !p.resume() {
			return 0, err
		}
	}
}

// copyEvents returns why the region's part has ended, or the error of a write.
func (p *feeding) copyEvents(w io.Writer) (why, err error) {
	a := p.from
	for a.pause = feedSilence; why == nil; {
		why = a.goOn()
		if end := bytes.LastIndex(a.head, []byte("\n\n")); end >= 0 {
			whole := a.head[:end+2]
			if _, err := w.Write(whole); err != nil {
				return why, err
			}
			p.lastID = append(p.lastID[:0], lastID(whole)...)
			a.head = a.buffer[:copy(a.buffer, a.head[len(whole):])]
		}
		if why == nil {
			why = p.review()
		}
	}
	return why, nil
}

// lastID returns the id of the last of some events. A region gives each one an id.
func lastID(events []byte) (id []byte) {
	for line := range bytes.Lines(events) {
		if value, ok := bytes.CutPrefix(line, []byte("id: ")); ok {
			id = bytes.TrimSpace(value)
		}
	}
	return id
}

// review returns an error unless the feed is to go on in its region.
func (p *feeding) review() error {
	if len(p.from.head) == len(p.from.buffer) {
		return io.ErrShortBuffer
	}
	if err := p.serving.Err(); err != nil || time.Since(p.reviewed) < reviewEvery {
		return err
	}
	p.reviewed = time.Now()
	if _, why := api.Admit(p.cfg.Trust, trust.Request{
		Conn: httpserver.Accepted(p.req), Method: http.MethodGet, Path: p.path, Authorization: p.credentials,
	}, p.uri); why != nil {
		return errRefused
	}
	if time.Since(p.begun) > p.cfg.Hold { // regions that have refused the feed get another chance
		p.tried = slices.DeleteFunc(p.tried, func(i int) bool { return !p.avoids(p.world.regions[i].name) })
	}
	if t, ok := p.world.pick("", p.tried); ok && t.index != p.from.index && !p.avoids(t.name) {
		return errMoved
	}
	return nil
}

// resume asks for the rest of the feed, and reports whether a region sends it within Config.Timeout. Changes of pinned keys cannot be
// resumed: a client must notice when these begin or cease to be told.
func (p *feeding) resume() bool {
	if p.from.tellsPinned() || len(p.lastID) == 0 {
		return false
	}
	p.from.end(false)
	for until := time.Now().Add(p.cfg.Timeout); time.Now().Before(until); {
		select {
		case <-p.serving.Done():
			return false
		case <-time.After(time.Until(p.begun.Add(resumePause))):
		}
		p.tried, p.asked, p.begun, p.deadline = nil, 0, time.Now(), until
		if next := p.fly(); next != nil {
			p.from.release()
			if p.from = next; next.outcome == answered {
				return next.isFeed() && !next.tellsPinned()
			}
		}
	}
	return false
}

// isFeed reports whether the answer is the beginning of a feed.
func (a *answer) isFeed() bool {
	return a.resp.StatusCode() == http.StatusOK && string(a.resp.Header.ContentType()) == "text/event-stream"
}

func (a *answer) tellsPinned() bool {
	return slices.Contains(strings.Split(string(a.resp.Header.Peek("X-Pinned-To")), ","), a.name)
}

// appendResume appends a request for the feed after the last id. Of the client's headers it has only Accept: the router has admitted the
// client, and a minimum vector may name what was lost with the last region.
func (f *flight) appendResume(b []byte, t ticket) []byte {
	b = append(append(append(b, "GET "...), f.req.Request.Header.RequestURI()...), " HTTP/1.1\r\n"...)
	b = appendField(b, "Accept", string(f.req.Request.Header.Peek("Accept")))
	return append(appendField(appendField(b, "Host", t.addr), "Last-Event-ID", string(f.lastID)), "\r\n"...)
}

// SupportsBodyWriteTo implements fasthttp.BodyWriterTo: call WriteTo, and Read never.
func (p *feeding) SupportsBodyWriteTo() bool { return true }

func (p *feeding) Read([]byte) (int, error) { return 0, errors.ErrUnsupported }

// Close implements io.Closer. The server calls it when the body was sent, or cannot be.
func (p *feeding) Close() error {
	p.from.release()
	p.metrics.watchers.Dec()
	p.world.flights.Add(-1)
	p.leave()
	return nil
}

// endFeeds has all feeds end with ctx. Their clients connect again, to the router that serves then.
func (r *Router) endFeeds(ctx context.Context) {
	r.serving = ctx
	context.AfterFunc(ctx, func() {
		for _, region := range r.world.regions {
			region.feeds.fallSilent(true)
		}
	})
}
