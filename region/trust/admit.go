package trust

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/region/contract"
)

// Request holds the parts of an HTTP request that are needed to authorize it.
type Request struct {
	Conn          net.Conn // connection returned by Accept
	Method, Path  string   // the path is as it was sent, without the query
	Authorization []byte
}

// Caller is the authenticated sender of a request.
type Caller struct {
	Role         Role
	Region       string // region named by the client certificate, or ""
	IsRouter     bool   // whether the client certificate is that of a router
	authDisabled bool   // whether authentication is disabled for the connection
}

// MayActAs reports whether the caller may act on behalf of region.
func (c Caller) MayActAs(region string) bool {
	return c.authDisabled || c.Region != "" && c.Region == region
}

// CallerContextKey is the context key for the Caller of an authorized request.
type CallerContextKey struct{}

// RoleFromContext returns the role of the Caller in ctx, or RoleNone if ctx has no Caller. Without TLS it returns
// RoleOperator.
func (t *Trust) RoleFromContext(ctx context.Context) Role {
	if !t.TLSEnabled() {
		return RoleOperator
	}
	caller, _ := ctx.Value(CallerContextKey{}).(Caller)
	return caller.Role
}

// Refusal describes why a request was denied. It never contains credentials.
type Refusal struct {
	Status              int    // 401 or 403
	ProblemType, Detail string // "type" name and "detail" text of the RFC 9457 error response
}

// AuthChallenges returns the WWW-Authenticate values for a 401 response. Browsers use the Basic challenge.
func AuthChallenges() []string {
	return []string{`Bearer realm="pangea"`, `Basic realm="pangea", charset="UTF-8"`}
}

// Authorize authenticates and authorizes r. The Refusal is nil if the request is allowed.
func (t *Trust) Authorize(r Request) (Caller, *Refusal) {
	if !t.TLSEnabled() {
		return Caller{Role: RoleOperator, authDisabled: true}, nil
	}
	caller, why := t.authenticate(r)
	need, peers, _ := RequiredRole(r.Method, r.Path)
	switch {
	case caller.authDisabled || caller.Role >= need || peers && caller.Region != "":
		return caller, nil
	case why != "":
		t.countRefusal(why)
		return caller, &Refusal{http.StatusUnauthorized, "unauthorized", why.advice()}
	}
	return caller, t.RefuseAsForbidden(fmt.Sprintf("Use the credentials of the role %s: these are of the role %s.", need, caller.effectiveRole()))
}

// RefuseAsForbidden returns a 403 Refusal with the given detail, and counts it in the metrics.
func (t *Trust) RefuseAsForbidden(detail string) *Refusal {
	t.countRefusal(insufficientRole)
	return &Refusal{http.StatusForbidden, "forbidden", detail}
}

func (c Caller) effectiveRole() Role {
	if c.Region != "" {
		return RolePeer
	}
	return c.Role
}

// authenticate returns the caller of r, or the reason why authentication failed. A token takes precedence over a client
// certificate.
func (t *Trust) authenticate(r Request) (Caller, refusalReason) {
	c, _ := r.Conn.(*serverConn)
	if c == nil || c.tlsConn.Load() == nil {
		if t.cfg.Insecure {
			return Caller{Role: RoleOperator, authDisabled: true}, ""
		}
		return Caller{}, plaintextRefused
	}
	a := &requestAuth{trust: t, arrivedAt: time.Now(), usesToken: len(r.Authorization) > 0, tokenHash: sha256.Sum256(parseToken(r.Authorization))}
	caller, why := a.authenticate(c)
	a.caller = caller
	c.lastRequestAuth.Store(a)
	return caller, why
}

// requestAuth records a request's credentials and the caller that they identified, so that they can be rechecked during
// a long response.
type requestAuth struct {
	trust     *Trust
	arrivedAt time.Time
	usesToken bool
	tokenHash [sha256.Size]byte
	caller    Caller
}

// isRevoked reports whether the caller has lost privileges since the request arrived. It returns false during the
// request's first second, so that a client still learns the outcome of a write that was already authorized.
func (a *requestAuth) isRevoked(c *serverConn) bool {
	if a == nil || time.Since(a.arrivedAt) < time.Second {
		return false
	}
	now, _ := a.authenticate(c)
	return now.effectiveRole() < a.caller.effectiveRole()
}

func (a *requestAuth) authenticate(c *serverConn) (Caller, refusalReason) {
	if a.usesToken {
		if role := a.trust.policy.Load().rolesByTokenHash[a.tokenHash]; role != RoleNone {
			return Caller{Role: role}, ""
		}
		return Caller{}, badToken
	}
	switch {
	case c.clientChain == nil:
		return Caller{}, noCredentials
	case a.trust.VerifyChain(c.clientChain) != nil:
		return Caller{}, badCertificate
	case c.clientIdentity.Kind == KindRegion:
		return Caller{Region: c.clientIdentity.Name}, ""
	}
	return Caller{Role: c.clientIdentity.Role(), IsRouter: c.clientIdentity.Kind == KindRouter}, ""
}

// parseToken returns the Bearer token or the Basic password in an Authorization header, or nil if there is none.
func parseToken(header []byte) []byte {
	scheme, rest, _ := bytes.Cut(header, []byte{' '})
	switch rest = bytes.TrimSpace(rest); {
	case bytes.EqualFold(scheme, []byte("Bearer")):
		return rest
	case bytes.EqualFold(scheme, []byte("Basic")):
		if pair, err := base64.StdEncoding.AppendDecode(nil, rest); err == nil {
			_, password, _ := bytes.Cut(pair, []byte{':'})
			return bytes.TrimSpace(password)
		}
	}
	return nil
}

// refusalReason is a value of the label "reason" of pangea_refusals_total.
type refusalReason string

const (
	plaintextRefused refusalReason = "plain"
	noCredentials    refusalReason = "no-credentials"
	badToken         refusalReason = "token"
	badCertificate   refusalReason = "certificate"
	insufficientRole refusalReason = "role"
	badHandshake     refusalReason = "handshake"
	notAPeer         refusalReason = "stream"
)

func (r refusalReason) advice() string {
	switch r {
	case plaintextRefused:
		return "Use https, with the certificate authority of this world. If the request had a token, others may have read it: have it replaced."
	case badToken:
		return "Send a valid token, as Authorization: Bearer TOKEN or as the password of Basic."
	case badCertificate:
		return "Use another certificate: this one or its authority has expired, was revoked, or is no longer trusted."
	}
	return "Send Authorization: Bearer TOKEN, the token as the password of Basic, or a client certificate."
}

// RequiredRole returns the role that a request needs, and whether other regions may send it. For a path without a rule,
// knownPath is false and a default role is returned, so that only authorized callers see the 404.
func RequiredRole(method, path string) (role Role, peersAllowed, knownPath bool) {
	route, _ := contract.Match(method, path)
	return route.Role(method), route.AllowsPeers, route.Root != ""
}
