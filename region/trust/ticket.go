package trust

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"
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
