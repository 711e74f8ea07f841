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
)

// Request is what Admit needs to know of one.
type Request struct {
	Conn          net.Conn // as Accept returned it
	Method, Path  string   // the path is as it was sent, without the query
	Authorization []byte
}

// Caller is who has sent a request.
type Caller struct {
	Role   Role
	Region string // if it has shown the certificate of one
	anyone bool   // nobody is checked on its connection
}

// Is reports whether the caller may speak for a region.
func (c Caller) Is(region string) bool { return c.anyone || c.Region != "" && c.Region == region }

// CallerKey is the key under which the context of an admitted request may have its Caller.
type CallerKey struct{}

// RoleIn returns the role of the caller that the context of a request names; Nobody if it names none, and one is needed.
func (t *Trust) RoleIn(ctx context.Context) Role {
	if !t.Secures() {
		return Operator
	}
	caller, _ := ctx.Value(CallerKey{}).(Caller)
	return caller.Role
}

// Refusal is why a request is not admitted. It has nothing of the credentials.
type Refusal struct {
	Status       int    // 401 or 403
	Name, Detail string // of the problem
}

// Challenges are the values of WWW-Authenticate that go with a 401. Browsers use the second.
func Challenges() []string {
	return []string{`Bearer realm="pangea"`, `Basic realm="pangea", charset="UTF-8"`}
}

// Admit returns who has sent a request, or why it is refused.
func (t *Trust) Admit(r Request) (Caller, *Refusal) {
	if !t.Secures() {
		return Caller{Role: Operator, anyone: true}, nil
	}
	caller, why := t.identify(r)
	need, peers, _ := Needs(r.Method, r.Path)
	switch {
	case caller.anyone || caller.Role >= need || peers && caller.Region != "":
		return caller, nil
	case why != "":
		t.refused(why)
		return caller, &Refusal{http.StatusUnauthorized, "unauthorized", why.advice()}
	}
	return caller, t.Forbid(fmt.Sprintf("Use the credentials of the role %s: these are of the role %s.", need, caller.role()))
}

// Forbid returns the refusal of a caller that is known, and counts it.
func (t *Trust) Forbid(detail string) *Refusal {
	t.refused(beyondRole)
	return &Refusal{http.StatusForbidden, "forbidden", detail}
}

func (c Caller) role() Role {
	if c.Region != "" {
		return Peers
	}
	return c.Role
}

// identify returns the caller, or why it is nobody. A token counts before a certificate.
func (t *Trust) identify(r Request) (Caller, reason) {
	c, _ := r.Conn.(*conn)
	if c == nil || c.secured.Load() == nil {
		if t.cfg.Insecure {
			return Caller{Role: Operator, anyone: true}, ""
		}
		return Caller{}, plain
	}
	a := &admission{trust: t, at: time.Now(), byToken: len(r.Authorization) > 0, token: sha256.Sum256(tokenIn(r.Authorization))}
	caller, why := a.identify(c)
	a.caller = caller
	c.request.Store(a)
	return caller, why
}

// admission is the credentials of a request, and whose they were when it arrived.
type admission struct {
	trust   *Trust
	at      time.Time
	byToken bool
	token   [sha256.Size]byte
	caller  Caller
}

// withdrawn reports whether the caller has lost rights since. A request has a second to finish, so that a write gets its response.
func (a *admission) withdrawn(c *conn) bool {
	if a == nil || time.Since(a.at) < time.Second {
		return false
	}
	now, _ := a.identify(c)
	return now.role() < a.caller.role()
}

func (a *admission) identify(c *conn) (Caller, reason) {
	if a.byToken {
		if role := a.trust.access.Load().roles[a.token]; role != Nobody {
			return Caller{Role: role}, ""
		}
		return Caller{}, badToken
	}
	switch {
	case c.client == nil:
		return Caller{}, noCredentials
	case a.trust.Check(c.client) != nil:
		return Caller{}, badCertificate
	case c.holder.Kind == Region:
		return Caller{Region: c.holder.Name}, ""
	}
	return Caller{Role: c.holder.Role()}, ""
}

// tokenIn returns the token of a header Authorization: that of Bearer, or the password of Basic. It is nil if there is none.
func tokenIn(header []byte) []byte {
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

// reason is why somebody is refused, as the metric names it.
type reason string

const (
	plain          reason = "plain"
	noCredentials  reason = "no-credentials"
	badToken       reason = "token"
	badCertificate reason = "certificate"
	beyondRole     reason = "role"
	badHandshake   reason = "handshake"
	noPeer         reason = "stream"
)

func (r reason) advice() string {
	switch r {
	case plain:
		return "Use https, with the certificate authority of this world. If the request had a token, others may have read it: have it replaced."
	case badToken:
		return "Send a valid token, as Authorization: Bearer TOKEN or as the password of Basic."
	case badCertificate:
		return "Use another certificate: this one or its authority has expired, was revoked, or is no longer trusted."
	}
	return "Send Authorization: Bearer TOKEN, the token as the password of Basic, or a client certificate."
}
