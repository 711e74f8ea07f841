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

// Ticket returns a credential that opens the feed of exactly these prefixes until it expires. It is signed with the token in
// authorization, so each process that has this token can verify it, and removing the token revokes it.
func Ticket(authorization []byte, prefixes []string, expires time.Time) string {
	return signTicket(sha256.Sum256(parseToken(authorization)), prefixes, expires.Unix())
}

// signTicket returns EXPIRY.KEY.SIGNATURE. KEY lets the verifier skip nearly all other tokens.
func signTicket(tokenHash [sha256.Size]byte, prefixes []string, expires int64) string {
	mac := hmac.New(sha256.New, tokenHash[:])
	fmt.Fprintf(mac, "feed %d %+q", expires, slices.Sorted(slices.Values(prefixes)))
	return fmt.Sprintf("%d.%x.%x", expires, tokenHash[:2], mac.Sum(nil))
}

// AdmitTicket is Admit for a request for the feed that has a ticket. A bad ticket gets 403, because a 401 makes a browser ask
// its user for a password.
func (t *Trust) AdmitTicket(accepted net.Conn, ticket string, prefixes []string) (Caller, *Refusal) {
	c, _ := accepted.(*serverConn)
	if c == nil || c.tlsConn.Load() == nil {
		return t.Admit(Request{Conn: accepted, Method: "GET", Path: "/changes"}) // A ticket counts only over TLS.
	}
	c.request.Store(nil) // The credentials of an earlier request on this connection no longer count.
	expiry, rest, _ := strings.Cut(ticket, ".")
	expires, err := strconv.ParseInt(expiry, 10, 64)
	if err == nil && time.Now().Unix() < expires {
		for hash := range t.policy.Load().roles {
			if strings.HasPrefix(rest, hex.EncodeToString(hash[:2])) && hmac.Equal([]byte(ticket), []byte(signTicket(hash, prefixes, expires))) {
				c.request.Store(&requestAuth{trust: t, arrivedAt: time.Now(), byToken: true, tokenHash: hash, caller: Caller{Role: RoleReader}})
				return Caller{Role: RoleReader}, nil
			}
		}
	}
	return Caller{}, t.Forbid("Get a new ticket from GET /ticket. This one has expired, is for other prefixes, or was not made with a valid token.")
}
