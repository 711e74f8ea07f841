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

// handshakeRecord is the first byte that a TLS client sends. No HTTP request begins with it.
const handshakeRecord = 0x16

// Accept wraps an accepted connection so that it serves both TLS and plaintext. The first Read detects TLS and performs
// the handshake.
func (t *Trust) Accept(c net.Conn) net.Conn {
	if !t.Secures() {
		return c
	}
	return &conn{Conn: c, trust: t}
}

// serverConn is an accepted connection that detects TLS. Read must not be called concurrently.
type conn struct {
	net.Conn
	trust   *Trust
	begun   bool
	secured atomic.Pointer[tls.Conn] // nil on a plaintext connection

	request atomic.Pointer[admission] // credentials of the latest request; nil before the first request

	// The TLS handshake sets the following fields.
	keys   *keys
	client *Chain // nil if the client presented no certificate
	holder Holder
	shown  time.Time
}

// maxConnectionAge limits the age of a connection with a client certificate, so that a renewed certificate comes into
// use.
const connectionLife = 10 * time.Minute

// ShouldClose reports whether a connection returned by Accept should be closed after the current request. That is the
// case if it has a client certificate and is too old or no longer trusted. It is also the case once this process has a
// new certificate, so that clients do not depend on the previous one when its CA is removed.
func Aged(accepted net.Conn) bool {
	c, ok := accepted.(*conn)
	if !ok || c.keys == nil {
		return false
	}
	t := c.trust
	if r := c.request.Load(); r != nil {
		t = r.trust // A router creates a new Trust at each reload of topology.yaml.
	}
	return t.renewedSince(c.keys) || c.client != nil && (time.Since(c.shown) > connectionLife || t.Check(c.client) != nil)
}

// Read implements net.Conn.
func (c *conn) Read(p []byte) (int, error) {
	if secured := c.secured.Load(); secured != nil {
		return secured.Read(p)
	}
	n, err := c.Conn.Read(p)
	if c.begun || n == 0 {
		return n, err
	}
	if c.begun = true; p[0] != handshakeRecord {
		return n, err
	}
	if err := c.shakeHands(append([]byte(nil), p[:n]...)); err != nil {
		return 0, err
	}
	return c.Read(p)
}

func (c *conn) shakeHands(read []byte) error {
	c.keys = c.trust.keys.Load()
	secured := tls.Server(&replayed{c.Conn, read}, c.trust.handshakeConfig())
	c.secured.Store(secured)
	if err := secured.Handshake(); err != nil {
		if !errors.Is(err, io.EOF) {
			c.trust.refused(badHandshake)
		}
		return err
	}
	if shown := secured.ConnectionState().PeerCertificates; len(shown) > 0 {
		c.client, c.holder, c.shown = &Chain{sent: shown, usage: x509.ExtKeyUsageClientAuth}, HolderOf(shown[0]), time.Now()
	}
	return nil
}

// Write implements net.Conn. It ends a long response, such as a feed or a snapshot, whose credentials are no longer valid.
func (c *conn) Write(p []byte) (int, error) {
	if secured := c.secured.Load(); secured != nil {
		if c.request.Load().withdrawn(c) {
			return 0, errors.New("the credentials of the request are no longer valid")
		}
		return secured.Write(p)
	}
	return c.Conn.Write(p)
}

// Close implements net.Conn.
func (c *conn) Close() error {
	if secured := c.secured.Load(); secured != nil {
		return secured.Close()
	}
	return c.Conn.Close()
}

// Unread returns a connection that first yields read, the bytes already consumed from c, and then continues with c.
func Replay(c net.Conn, read []byte) net.Conn { return &replayed{c, read} }

type replayed struct {
	net.Conn
	read []byte
}

func (r *replayed) Read(p []byte) (int, error) {
	if len(r.read) == 0 {
		return r.Conn.Read(p)
	}
	n := copy(p, r.read)
	r.read = r.read[n:]
	return n, nil
}

// Serve is like server.Serve, but adds TLS and rejects unauthorized requests.
func (t *Trust) Serve(server *http.Server, l net.Listener) error {
	type key struct{}
	next := server.Handler
	server.ConnContext = func(ctx context.Context, c net.Conn) context.Context { return context.WithValue(ctx, key{}, c) }
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := r.Context().Value(key{}).(net.Conn)
		caller, refusal := t.Admit(Request{c, r.Method, r.URL.EscapedPath(), []byte(r.Header.Get("Authorization"))})
		if Aged(c) {
			w.Header().Set("Connection", "close")
		}
		if refusal == nil {
			next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), CallerKey{}, caller)))
			return
		}
		if refusal.Status == http.StatusUnauthorized {
			w.Header()["WWW-Authenticate"] = Challenges()
		}
		problem.Write(w, refusal.Status, refusal.Name, refusal.Detail)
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
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{t.keys.Load().own}, ClientCAs: t.access.Load().roots, ClientAuth: tls.VerifyClientCertIfGiven,
		SessionTicketsDisabled: true, // A router would mistake a session ticket for the close of an idle connection.
	}
}

// AdmitStreamPeer authenticates a NATS connection as a region or the witness. state is nil for a plaintext connection.
// The returned chain is for later calls of Check; it is nil if a plaintext connection is allowed.
func (t *Trust) AdmitReader(state *tls.ConnectionState) (h Holder, c *Chain, ok bool) {
	if state == nil && t.cfg.Insecure {
		return h, nil, true
	}
	if state != nil && len(state.VerifiedChains) > 0 {
		h, c = HolderOf(state.PeerCertificates[0]), &Chain{sent: state.PeerCertificates, usage: x509.ExtKeyUsageClientAuth}
	}
	if ok = (h.Kind == Region || h.Kind == Witness) && t.Check(c) == nil; !ok {
		t.refused(noPeer)
	}
	return h, c, ok
}
