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

// handshakeRecord is the first byte that a client of TLS sends. No request of HTTP begins with it.
const handshakeRecord = 0x16

// Accept returns a client's connection that speaks TLS if the client does. The first Read finds that out, and shakes hands.
func (t *Trust) Accept(c net.Conn) net.Conn {
	if !t.Secures() {
		return c
	}
	return &conn{Conn: c, trust: t}
}

// conn is a client's connection, for one reader.
type conn struct {
	net.Conn
	trust   *Trust
	begun   bool
	secured atomic.Pointer[tls.Conn] // nil if it is plain

	request atomic.Pointer[admission] // the latest; nil before the first

	// These are set by the handshake.
	keys   *keys
	client *Chain // nil if it has shown no certificate
	holder Holder
	shown  time.Time
}

// connectionLife is how long a client may use a connection on which it has shown a certificate. So a renewed one comes into use.
const connectionLife = 10 * time.Minute

// Aged reports whether a connection that Accept has returned is to be closed after the present request. That is also so once this
// process has a new certificate, so that clients do not depend on the former one when its authority is removed.
func Aged(accepted net.Conn) bool {
	c, ok := accepted.(*conn)
	if !ok || c.keys == nil {
		return false
	}
	t := c.trust
	if r := c.request.Load(); r != nil {
		t = r.trust // a router gets another one with each topology.yaml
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

// Replay returns c with bytes put back that were read from it.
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

// Serve is server.Serve for those who are admitted.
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

// ServerConfig returns a configuration that shows the present certificate, for a server that shakes hands itself.
func (t *Trust) ServerConfig() *tls.Config {
	return &tls.Config{MinVersion: tls.VersionTLS13, GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return t.handshakeConfig(), nil }}
}

func (t *Trust) handshakeConfig() *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{t.keys.Load().own}, ClientCAs: t.access.Load().roots, ClientAuth: tls.VerifyClientCertIfGiven,
		SessionTicketsDisabled: true, // a router takes a ticket for the end of a connection
	}
}

// AdmitReader returns the region or witness at the other end of a connection to the stream, which is plain if state is nil. The chain
// is for later calls of Check. It is nil if anybody may use such a connection.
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
