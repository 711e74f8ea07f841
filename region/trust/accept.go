package trust

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/pangea-db/pangea/internal/problem"
)

// tlsHandshakeRecordType is the first byte that a TLS client sends. No HTTP request begins with it.
const tlsHandshakeRecordType = 0x16

// Accept wraps an accepted connection so that it serves both TLS and plaintext. The first Read detects TLS and performs
// the handshake.
func (t *Trust) Accept(c net.Conn) net.Conn {
	if !t.TLSEnabled() {
		return c
	}
	return &serverConn{Conn: c, trust: t}
}

// serverConn is an accepted connection that detects TLS. Read must not be called concurrently.
type serverConn struct {
	net.Conn
	trust            *Trust
	protocolDetected bool
	tlsConn          atomic.Pointer[tls.Conn] // nil on a plaintext connection

	lastRequestAuth atomic.Pointer[requestAuth] // credentials of the latest request; nil before the first request

	// The TLS handshake sets the following fields.
	keys           *keyPair
	clientChain    *Chain // nil if the client presented no certificate
	clientIdentity Identity
	handshakeAt    time.Time
}

// maxConnectionAge limits the age of a connection with a client certificate, so that a renewed certificate comes into
// use.
const maxConnectionAge = 10 * time.Minute

// ShouldClose reports whether a connection returned by Accept should be closed after the current request, to force a
// new handshake. The reasons are:
//
//   - The client's certificate is no longer trusted, or was presented more than maxConnectionAge ago.
//   - This process has a new certificate. Clients must stop relying on the old one, whose CA may be removed.
func ShouldClose(accepted net.Conn) bool {
	c, ok := accepted.(*serverConn)
	if !ok || c.keys == nil {
		return false
	}
	t := c.trust
	if r := c.lastRequestAuth.Load(); r != nil {
		t = r.trust // A router replaces its Trust when the topology is reloaded, so use the newest one.
	}
	return t.certRenewedSince(c.keys) || c.clientChain != nil && (time.Since(c.handshakeAt) > maxConnectionAge || t.VerifyChain(c.clientChain) != nil)
}

// Read implements net.Conn.
func (c *serverConn) Read(p []byte) (int, error) {
	if secured := c.tlsConn.Load(); secured != nil {
		return secured.Read(p)
	}
	n, err := c.Conn.Read(p)
	if c.protocolDetected || n == 0 {
		return n, err
	}
	if c.protocolDetected = true; p[0] != tlsHandshakeRecordType {
		return n, err
	}
	if err := c.handshake(append([]byte(nil), p[:n]...)); err != nil {
		return 0, err
	}
	return c.Read(p)
}

func (c *serverConn) handshake(alreadyRead []byte) error {
	c.keys = c.trust.keys.Load()
	secured := tls.Server(&prefixedConn{c.Conn, alreadyRead}, c.trust.handshakeConfig())
	c.tlsConn.Store(secured)
	if err := secured.Handshake(); err != nil {
		if !errors.Is(err, io.EOF) {
			c.trust.countRefusal(badHandshake)
		}
		return err
	}
	if shown := secured.ConnectionState().PeerCertificates; len(shown) > 0 {
		c.clientChain, c.clientIdentity, c.handshakeAt = &Chain{certs: shown, usage: x509.ExtKeyUsageClientAuth}, IdentityOf(shown[0]), time.Now()
	}
	return nil
}

// Write implements net.Conn. It ends a long response, such as a feed or a snapshot, whose credentials are no longer valid.
func (c *serverConn) Write(p []byte) (int, error) {
	if secured := c.tlsConn.Load(); secured != nil {
		if c.lastRequestAuth.Load().isRevoked(c) {
			return 0, errors.New("the credentials of the request are no longer valid")
		}
		return secured.Write(p)
	}
	return c.Conn.Write(p)
}

// Close implements net.Conn.
func (c *serverConn) Close() error {
	if secured := c.tlsConn.Load(); secured != nil {
		return secured.Close()
	}
	return c.Conn.Close()
}

// PrependBytes returns a connection that first replays the given bytes, which were already consumed from c, and then reads on
// from c.
func PrependBytes(c net.Conn, prefix []byte) net.Conn { return &prefixedConn{c, prefix} }

type prefixedConn struct {
	net.Conn
	prefix []byte
}

func (r *prefixedConn) Read(p []byte) (int, error) {
	if len(r.prefix) == 0 {
		return r.Conn.Read(p)
	}
	n := copy(p, r.prefix)
	r.prefix = r.prefix[n:]
	return n, nil
}

// Serve is like server.Serve, but adds TLS and rejects unauthorized requests.
func (t *Trust) Serve(server *http.Server, l net.Listener) error {
	type key struct{}
	next := server.Handler
	server.ConnContext = func(ctx context.Context, c net.Conn) context.Context { return context.WithValue(ctx, key{}, c) }
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := r.Context().Value(key{}).(net.Conn)
		caller, refusal := t.Authorize(Request{c, r.Method, r.URL.EscapedPath(), []byte(r.Header.Get("Authorization"))})
		if ShouldClose(c) {
			w.Header().Set("Connection", "close")
		}
		if refusal == nil {
			next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), CallerContextKey{}, caller)))
			return
		}
		if refusal.Status == http.StatusUnauthorized {
			w.Header()["WWW-Authenticate"] = AuthChallenges()
		}
		problem.Write(w, refusal.Status, refusal.ProblemType, refusal.Detail)
	})
	return server.Serve(listener{l, t})
}

type listener struct {
	net.Listener
	trust *Trust
}

func (l listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return l.trust.Accept(c), nil
}

// ServerConfig returns a TLS configuration that always presents the current certificate, for a server that performs its
// own handshakes.
func (t *Trust) ServerConfig() *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS13, GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return t.handshakeConfig(), nil }}
}

func (t *Trust) handshakeConfig() *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{t.keys.Load().cert}, ClientCAs: t.policy.Load().roots, ClientAuth: tls.VerifyClientCertIfGiven,
		SessionTicketsDisabled: true, // A session ticket would arrive on an idle connection, which a router then discards as broken.
	}
}

// AuthorizeStreamPeer authenticates a NATS client as a region or as the tie-breaking witness. It returns the client's
// certificate chain for later rechecks. On a plaintext connection, state and the chain are nil.
func (t *Trust) AuthorizeStreamPeer(state *tls.ConnectionState) (h Identity, c *Chain, ok bool) {
	if state == nil && t.cfg.Insecure {
		return h, nil, true
	}
	if state != nil && len(state.VerifiedChains) > 0 {
		h, c = IdentityOf(state.PeerCertificates[0]), &Chain{certs: state.PeerCertificates, usage: x509.ExtKeyUsageClientAuth}
	}
	if ok = (h.Kind == KindRegion || h.Kind == KindWitness) && t.VerifyChain(c) == nil; !ok {
		t.countRefusal(notAPeer)
	}
	return h, c, ok
}
