package trust

import (
	"context"
	"crypto/tls"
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

	// Of the client's certificate, if it has shown one.
	holder   Holder
	serial   string
	notAfter time.Time
	shown    time.Time
}

func (c *conn) expired() bool { return time.Now().After(c.notAfter) }

// connectionLife is how long a client may use a connection on which it has shown a certificate. So a renewed one comes into use.
const connectionLife = 10 * time.Minute

// Aged reports whether a connection that Accept has returned is to be closed after the present request.
func Aged(accepted net.Conn) bool {
	c, ok := accepted.(*conn)
	return ok && c.serial != "" && (time.Since(c.shown) > connectionLife || c.expired() || c.trust.Revoked(c.serial))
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
	secured := tls.Server(&replayed{c.Conn, read}, c.trust.keys.Load().server)
	c.secured.Store(secured)
	if err := secured.Handshake(); err != nil {
		if !errors.Is(err, io.EOF) {
			c.trust.refused(badHandshake)
		}
		return err
	}
	if shown := secured.ConnectionState().PeerCertificates; len(shown) > 0 {
		c.holder, c.serial, c.notAfter = HolderOf(shown[0]), Serial(shown[0]), shown[0].NotAfter
		c.shown = time.Now()
	}
	return nil
}

// Write implements net.Conn.
func (c *conn) Write(p []byte) (int, error) {
	if secured := c.secured.Load(); secured != nil {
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
		caller, refusal := t.Admit(Request{r.Context().Value(key{}).(net.Conn), r.Method, r.URL.EscapedPath(), []byte(r.Header.Get("Authorization"))})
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
	return &tls.Config{MinVersion: tls.VersionTLS13, GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return t.keys.Load().server, nil }}
}

// AdmitReader returns the region or witness at the other end of a connection to the stream, which is plain if state is nil. The holder
// is zero if anybody may use such a connection.
func (t *Trust) AdmitReader(state *tls.ConnectionState) (h Holder, ok bool) {
	if state == nil && t.cfg.Insecure {
		return h, true
	}
	if state != nil && len(state.VerifiedChains) > 0 && !t.Revoked(Serial(state.PeerCertificates[0])) {
		h = HolderOf(state.PeerCertificates[0])
	}
	if ok = h.Kind == Region || h.Kind == Witness; !ok {
		t.refused(noPeer)
	}
	return h, ok
}
