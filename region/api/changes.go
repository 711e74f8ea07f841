package api

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/feed"
)

// maxWatchedPrefixes limits the key prefixes of one change feed request.
const maxWatchedPrefixes = 100

// ParseChangesQuery returns the key prefixes and the resume position in the query of GET /changes. The default prefix
// is "". The parameter lastEventId overrides "after", because EventSource polyfills append it when they reconnect.
func ParseChangesQuery(raw string) (prefixes []string, after string, err error) {
	query, err := parseQuery(raw)
	if err != nil {
		return nil, "", err
	}
	for name := range query {
		if !slices.Contains([]string{"prefix", "after", "lastEventId", "ticket", "_"}, name) {
			return nil, "", problemMalformed.withDetail("The feed has the parameters prefix, after, lastEventId and ticket, not %.32q.", name)
		}
	}
	prefixes = query["prefix"]
	switch {
	case len(query["after"]) > 1 || len(query["lastEventId"]) > 1:
		return nil, "", problemMalformed.withDetail("Send ?after= and ?lastEventId= at most once each.")
	case len(prefixes) > maxWatchedPrefixes || slices.ContainsFunc(prefixes, func(p string) bool { return p != "" && !isValidName(p) }):
		return nil, "", problemMalformed.withDetail("Send up to %d prefixes, each of up to %d bytes of UTF-8 without control characters.", maxWatchedPrefixes, maxNameBytes)
	case len(prefixes) == 0:
		prefixes = []string{""}
	}
	return prefixes, cmp.Or(query.Get("lastEventId"), query.Get("after")), nil
}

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
	c.waitUntilCursorApplied(cursor)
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
	_, query, _ := strings.Cut(c.uri, "?")
	prefixes, after, err := ParseChangesQuery(query)
	if after = cmp.Or(string(head.Peek("Last-Event-ID")), after); err != nil || after == "" {
		return prefixes, nil, err
	}
	if cursor, err = feed.ParseEventID(after); err != nil {
		return nil, nil, problemMalformed.withDetail("Send an event's id, or a version vector, as ?after= or Last-Event-ID: %v.", err)
	}
	return prefixes, cursor, nil
}

// waitUntilCursorApplied waits briefly until this region has applied the entries that the client has already seen elsewhere.
// Otherwise the feed would deliver them again.
func (c *httpCall) waitUntilCursorApplied(cursor crdt.Vector) {
	if !c.api.Positions.Vector().Covers(cursor) {
		ctx, cancel := context.WithTimeout(c.api.servingCtx, c.options.minVectorTimeout)
		defer cancel()
		_ = c.api.Positions.WaitApplied(ctx, cursor) // A timeout only causes duplicate events.
	}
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
	return cmp.Or(c.authorize("/changes"), c.checkReady())
}
