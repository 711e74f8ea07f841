package trust

import (
	"crypto/tls"
	"errors"
	"net"
)

var errRevoked = errors.New("its certificate is revoked")

// Revoked reports whether the file revoked has a certificate, by its Serial.
func (t *Trust) Revoked(serial string) bool { return t.access.Load().revoked[serial] }

// revocable is a connection to a server, under TLS. Once the server's certificate is revoked, it gets nothing more, and is not heard.
type revocable struct {
	net.Conn
	trust  *Trust
	serial string // "" during the handshake
}

func (c *revocable) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if c.trust.Revoked(c.serial) {
		return 0, errRevoked
	}
	return n, err
}

func (c *revocable) Write(p []byte) (int, error) {
	if c.trust.Revoked(c.serial) {
		return 0, errRevoked
	}
	return c.Conn.Write(p)
}

// Under returns the connection that Secure has secured; c itself if it is plain.
func Under(c net.Conn) net.Conn {
	if secured, ok := c.(*tls.Conn); ok {
		return secured.NetConn().(*revocable).Conn
	}
	return c
}
