package trust

import (
	"crypto/tls"
	"crypto/x509"
	"net"
)

// clientConn is the transport beneath a TLS client connection. Reads and writes fail once the server's chain is no
// longer trusted.
type clientConn struct {
	net.Conn
	trust       *Trust
	keys        *keyPair // this process's certificate at the time of the handshake
	serverChain *Chain   // nil until the server's chain is verified
}

// acceptChain verifies the server's certificate chain, and saves it so that each read and write can recheck it. A
// rejected chain is not saved, because the recheck would block the TLS alert to the server.
func (c *clientConn) acceptChain(server *Chain) (err error) {
	if err = c.trust.VerifyChain(server); err == nil {
		c.serverChain = server
	}
	return err
}

func (c *clientConn) checkServerStillTrusted() error {
	if c.serverChain == nil {
		return nil
	}
	return c.trust.VerifyChain(c.serverChain)
}

func (c *clientConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if err := c.checkServerStillTrusted(); err != nil {
		return 0, err
	}
	return n, err
}

func (c *clientConn) Write(p []byte) (int, error) {
	if err := c.checkServerStillTrusted(); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}

// UnderlyingConn returns the connection that was passed to ClientHandshake, or c itself if c is plaintext.
func UnderlyingConn(c net.Conn) net.Conn {
	if secured, ok := c.(*tls.Conn); ok {
		return secured.NetConn().(*clientConn).Conn
	}
	return c
}

// HasStaleCertificates reports whether a connection returned by ClientHandshake should not be reused: its server is no longer
// trusted, or this process has a new certificate.
func HasStaleCertificates(secured net.Conn) bool {
	c := secured.(*tls.Conn).NetConn().(*clientConn)
	return c.checkServerStillTrusted() != nil || c.trust.certRenewedSince(c.keys)
}

// PrepareThirdPartyTLS sets up c and config for TLS to a third-party server, such as a NATS cluster. The caller sets the
// server name, and runs the handshake over the returned connection.
func (t *Trust) PrepareThirdPartyTLS(c net.Conn, config *tls.Config) net.Conn {
	under := &clientConn{Conn: c, trust: t}
	config.RootCAs, config.Certificates = t.policy.Load().rootsWithSystemCAs(), []tls.Certificate{t.keys.Load().cert}
	config.VerifyConnection = func(s tls.ConnectionState) error {
		return under.acceptChain(&Chain{certs: s.PeerCertificates, usage: x509.ExtKeyUsageServerAuth, useSystemRoots: true})
	}
	return under
}
