package trust

import (
	"crypto/tls"
	"crypto/x509"
	"net"
)

// outgoing is a connection to a server, under TLS. Reads and writes fail once the server's chain is no longer trusted.
type outgoing struct {
	net.Conn
	trust  *Trust
	keys   *keys  // at the time of the handshake
	server *Chain // nil until the server has sent it
}

// accept keeps the server's chain if it is trusted. Otherwise TLS must still be able to send its alert.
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

// Under returns the connection that Secure has secured; c itself if it is plain.
func Under(c net.Conn) net.Conn {
	if secured, ok := c.(*tls.Conn); ok {
		return secured.NetConn().(*outgoing).Conn
	}
	return c
}

// Stale reports whether a connection that Secure has returned should get no further request: its server is no longer trusted, or
// this process has a new certificate.
func Stale(secured net.Conn) bool {
	c := secured.(*tls.Conn).NetConn().(*outgoing)
	return c.check() != nil || c.trust.renewedSince(c.keys)
}

// External prepares a connection to a server that is no part of the world. The caller runs TLS over the returned connection, with
// config and the server's name.
func (t *Trust) External(c net.Conn, config *tls.Config) net.Conn {
	under := &outgoing{Conn: c, trust: t}
	config.RootCAs, config.Certificates = t.access.Load().externalRoots(), []tls.Certificate{t.keys.Load().own}
	config.VerifyConnection = func(s tls.ConnectionState) error {
		return under.accept(&Chain{sent: s.PeerCertificates, usage: x509.ExtKeyUsageServerAuth, external: true})
	}
	return under
}
