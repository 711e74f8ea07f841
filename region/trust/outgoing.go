package trust

import (
	"crypto/tls"
	"crypto/x509"
	"net"
)

// clientConn is the transport beneath a TLS client connection. Reads and writes fail once the server's chain is no
// longer trusted.
type outgoing struct {
	net.Conn
	trust  *Trust
	keys   *keys  // this process's certificate at the time of the handshake
	server *Chain // nil until the server's chain is verified
}

// acceptChain verifies and records the server's chain. An untrusted chain is not recorded, because Write would then
// block the TLS alert.
func (c *outgoing) accept(server *Chain) (err error) {
	if err = c.trust.Check(server); err == nil {
		c.server = server
	}
	return err
}

func (c *outgoing) check() error {
	if c.server == nil {
		return nil
	}
	return c.trust.Check(c.server)
}

func (c *outgoing) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if err := c.check(); err != nil {
		return 0, err
	}
	return n, err
}

func (c *outgoing) Write(p []byte) (int, error) {
	if err := c.check(); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}

// UnderlyingConn returns the connection that was passed to ClientHandshake, or c itself if c is plaintext.
func Under(c net.Conn) net.Conn {
	if secured, ok := c.(*tls.Conn); ok {
		return secured.NetConn().(*outgoing).Conn
	}
	return c
}

// IsStale reports whether a connection returned by ClientHandshake should not be reused: its server is no longer
// trusted, or this process has a new certificate.
func Stale(secured net.Conn) bool {
	c := secured.(*tls.Conn).NetConn().(*outgoing)
	return c.check() != nil || c.trust.renewedSince(c.keys)
}

// PrepareExternal sets up c and config for TLS to a third-party server, such as a NATS cluster. The caller sets the
// server name, and runs the handshake over the returned connection.
func (t *Trust) External(c net.Conn, config *tls.Config) net.Conn {
	under := &outgoing{Conn: c, trust: t}
	config.RootCAs, config.Certificates = t.access.Load().externalRoots(), []tls.Certificate{t.keys.Load().own}
	config.VerifyConnection = func(s tls.ConnectionState) error {
		return under.accept(&Chain{sent: s.PeerCertificates, usage: x509.ExtKeyUsageServerAuth, external: true})
	}
	return under
}
