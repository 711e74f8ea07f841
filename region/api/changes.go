package api

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/feed"
)

// getChanges streams the change feed until the client disconnects or the region ends the stream.
func (c *httpCall) getChanges() error {
	prefixes, cursor, err := c.parseWatchRequest()
	if err != nil {
		return err
	}
	if c.req.IsHead() {
		c.setHeaders(http.StatusOK, contentEventStream)
		return nil
	}
	if !httpserver.BeginStream(c.req, 1) {
		return problemBusy.withDetail("The region has too many watchers. Try again in a second, here or in another region.")
	}
	_ = c.request.WaitApplied(c.api.servingCtx, cursor) // A timeout only repeats events that the client has seen elsewhere.
	w := c.api.Feed.Watch(prefixes)
	c.cleanup, w.HeartbeatsAsEvents = w.Close, bytes.Contains(c.req.Request.Header.Peek("Accept"), []byte(contentEventStream))
	if err := c.resumeWatcher(w, cursor); err != nil {
		return err
	}
	c.setResponseVector(w.StartVector())
	c.setHeaders(http.StatusOK, contentEventStream)
	c.req.Response.Header.Set("X-Accel-Buffering", "no")
	pins := c.pinsOverlapping(prefixes)
	start, check := c.prepareFeedStartEvent(pins), func() error { return c.checkWatchStillAllowed(prefixes, pins) }
	c.streamResponse(func(to io.Writer) error { return w.Send(c.api.servingCtx, to, start, check) })
	return nil
}

// parseWatchRequest returns the watched prefixes and the position to resume from, which is nil for a feed that starts now.
// Last-Event-ID takes precedence over the query, because a browser reconnects with its original URL.
func (c *httpCall) parseWatchRequest() (prefixes []string, cursor crdt.Vector, err error) {
	head := &c.req.Request.Header
	if !head.IsHTTP11() {
		return nil, nil, problemMalformed.withDetail("Use HTTP/1.1 for the feed. nginx needs proxy_http_version 1.1.")
	}
	prefixes, after, err := contract.ParseChangesQuery(c.rawQuery())
	if after = cmp.Or(string(head.Peek("Last-Event-ID")), after); err != nil || after == "" {
		return prefixes, nil, err
	}
	if cursor, err = feed.ParseEventID(after); err != nil {
		return nil, nil, problemMalformed.withDetail("Send an event's id, or a version vector, as ?after= or Last-Event-ID: %v.", err)
	}
	return prefixes, cursor, nil
}

func (c *httpCall) resumeWatcher(w *feed.Watcher, cursor crdt.Vector) error {
	if cursor == nil {
		return nil
	}
	err := w.Resume(c.ctx, cursor)
	if errors.Is(err, region.ErrTrimmed) {
		return problemLogTrimmed.withDetail("This region no longer keeps all entries after that vector. List the records, and resume from the list's vector.")
	}
	return err
}

func (c *httpCall) pinsOverlapping(prefixes []string) region.Pins {
	pins := region.Pins{}
	for _, prefix := range prefixes {
		maps.Copy(pins, c.api.cfg.Topology().Pins.Overlapping(prefix))
	}
	return pins
}

// prepareFeedStartEvent returns the data of the change feed's "start" event. It also sets the header X-Pinned-To, which
// lists the regions to which watched keys are pinned.
func (c *httpCall) prepareFeedStartEvent(pins region.Pins) []byte {
	if homes := slices.Compact(slices.Sorted(maps.Values(pins))); len(homes) > 0 {
		c.req.Response.Header.Set("X-Pinned-To", strings.Join(homes, ","))
	}
	start := appendJSONString([]byte(`{"version_vector":`), c.responseVector.headerValue)
	return append(c.appendPrefixesPinnedElsewhere(start, pins), '}')
}

// checkWatchStillAllowed returns an error if a running change feed must end for one of these reasons:
//
//   - A watched key prefix was pinned to a region, or unpinned.
//   - The caller is no longer authorized.
//   - The region is not ready.
func (c *httpCall) checkWatchStillAllowed(prefixes []string, pins region.Pins) error {
	if !maps.Equal(pins, c.pinsOverlapping(prefixes)) {
		return errors.New("the pins have changed")
	}
	if err := cmp.Or(c.authorize("/changes"), c.checkReady()); err != nil {
		return c.asProblem(err) // The last event of the feed has the detail.
	}
	return nil
}

func (c *httpCall) getFeedTicket() error {
	ticket, err := c.api.cfg.Trust.NewTicket(c.uri, c.req.Request.Header.Peek("Authorization"))
	if err != nil {
		return err
	}
	return c.respondJSON(ticket)
}
