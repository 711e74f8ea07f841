package api

import (
	"net/url"
	"strings"
	"time"

	"github.com/pangea-db/pangea/region/trust"
)

// feedTicketLifetime is how long a ticket grants access to the change feed. Tickets are reusable, because EventSource
// reconnects with its original URL.
const feedTicketLifetime = time.Hour

// Ticket is the response to GET /ticket.
type Ticket struct {
	URL     string    `json:"url"` // path and query with which the client opens the change feed
	Expires time.Time `json:"expires"`
}

// NewTicket returns the response to GET /ticket: a signed, expiring URL of the change feed. uri and authorization come
// from the request, which must already be authorized. Without TLS there is no authentication, so the URL is not signed.
func NewTicket(t *trust.Trust, uri string, authorization []byte) (Ticket, error) {
	_, raw, _ := strings.Cut(uri, "?")
	prefixes, after, err := ParseChangesQuery(raw)
	query, expires := url.Values{"prefix": prefixes}, time.Now().Add(feedTicketLifetime).UTC().Truncate(time.Second)
	switch {
	case err != nil:
		return Ticket{}, err
	case after != "":
		return Ticket{}, problemMalformed.withDetail("Send only ?prefix= here, and append &after= to the URL in the response.")
	case t.TLSEnabled() && len(authorization) == 0:
		return Ticket{}, problemMalformed.withDetail("Send a token in Authorization, because a ticket is signed with it.")
	case t.TLSEnabled():
		query.Set("ticket", trust.NewFeedTicket(authorization, prefixes, expires))
	}
	return Ticket{"/changes?" + query.Encode(), expires}, nil
}

func (c *httpCall) getFeedTicket() error {
	ticket, err := NewTicket(c.api.cfg.Trust, c.uri, c.req.Request.Header.Peek("Authorization"))
	if err != nil {
		return err
	}
	return c.respondJSON(ticket)
}

// AuthorizeRequest authorizes a request. A change feed request with a ticket in its URI is authorized by that ticket, and any
// other request by its credentials.
func AuthorizeRequest(t *trust.Trust, r trust.Request, uri []byte) (trust.Caller, *trust.Refusal) {
	if r.Path == "/changes" {
		_, raw, _ := strings.Cut(string(uri), "?")
		if query, err := parseQuery(raw); err == nil && query.Has("ticket") {
			return t.AuthorizeFeedTicket(r.Conn, query.Get("ticket"), query["prefix"])
		}
	}
	return t.Authorize(r)
}
