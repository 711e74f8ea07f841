package trust

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pangea-db/pangea/region/contract"
)

// NewFeedTicket returns an expiring credential for the change feed of exactly the given key prefixes. The ticket is signed
// with the token in the Authorization header value. Any process that has this token can verify the ticket, and removing
// the token revokes the ticket.
func NewFeedTicket(authorization []byte, prefixes []string, expires time.Time) string {
	return signTicket(sha256.Sum256(parseToken(authorization)), prefixes, expires.Unix())
}

// signTicket returns a ticket of the form EXPIRY.KEY.SIGNATURE. KEY is the first two bytes of the signing token's hash,
// so that the verifier need not try every token.
func signTicket(tokenHash [sha256.Size]byte, prefixes []string, expires int64) string {
	mac := hmac.New(sha256.New, tokenHash[:])
	fmt.Fprintf(mac, "feed %d %+q", expires, slices.Sorted(slices.Values(prefixes)))
	return fmt.Sprintf("%d.%x.%x", expires, tokenHash[:2], mac.Sum(nil))
}

// AuthorizeFeedTicket authorizes a change feed request by the signed ticket in its URL. A bad ticket gets 403, because a 401
// makes a browser ask its user for a password.
func (t *Trust) AuthorizeFeedTicket(accepted net.Conn, ticket string, prefixes []string) (Caller, *Refusal) {
	c, _ := accepted.(*serverConn)
	if c == nil || c.tlsConn.Load() == nil {
		return t.Authorize(Request{Conn: accepted, Method: "GET", Path: "/changes"}) // Without TLS the ticket is ignored.
	}
	c.lastRequestAuth.Store(nil) // The credentials of an earlier request on this connection no longer count.
	expiry, rest, _ := strings.Cut(ticket, ".")
	expires, err := strconv.ParseInt(expiry, 10, 64)
	if err == nil && time.Now().Unix() < expires {
		for hash := range t.policy.Load().rolesByTokenHash {
			if strings.HasPrefix(rest, hex.EncodeToString(hash[:2])) && hmac.Equal([]byte(ticket), []byte(signTicket(hash, prefixes, expires))) {
				c.lastRequestAuth.Store(&requestAuth{trust: t, arrivedAt: time.Now(), usesToken: true, tokenHash: hash, caller: Caller{Role: RoleReader}})
				return Caller{Role: RoleReader}, nil
			}
		}
	}
	return Caller{}, t.RefuseAsForbidden("Get a new ticket from GET /ticket. This one has expired, is for other prefixes, or was not made with a valid token.")
}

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
func (t *Trust) NewTicket(uri string, authorization []byte) (Ticket, error) {
	_, raw, _ := strings.Cut(uri, "?")
	prefixes, after, err := contract.ParseChangesQuery(raw)
	query, expires := url.Values{"prefix": prefixes}, time.Now().Add(feedTicketLifetime).UTC().Truncate(time.Second)
	switch {
	case err != nil:
		return Ticket{}, err
	case after != "":
		return Ticket{}, contract.Malformed.WithDetail("Send only ?prefix= here, and append &after= to the URL in the response.")
	case t.TLSEnabled() && len(authorization) == 0:
		return Ticket{}, contract.Malformed.WithDetail("Send a token in Authorization, because a ticket is signed with it.")
	case t.TLSEnabled():
		query.Set("ticket", NewFeedTicket(authorization, prefixes, expires))
	}
	return Ticket{"/changes?" + query.Encode(), expires}, nil
}

// AuthorizeRequest authorizes a request. A change feed request with a ticket in its URI is authorized by that ticket, and any
// other request by its credentials.
func (t *Trust) AuthorizeRequest(r Request, uri []byte) (Caller, *Refusal) {
	if r.Path == "/changes" {
		_, raw, _ := strings.Cut(string(uri), "?")
		if query, err := url.ParseQuery(raw); err == nil && query.Has("ticket") {
			return t.AuthorizeFeedTicket(r.Conn, query.Get("ticket"), query["prefix"])
		}
	}
	return t.Authorize(r)
}
