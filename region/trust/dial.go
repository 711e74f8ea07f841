package trust

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptrace"
	"os"
	"time"

	"github.com/pangea-db/pangea/internal/dial"
	"github.com/pangea-db/pangea/region/topology"
)

// handshakeTimeout bounds a handshake, which takes one round trip.
const handshakeTimeout = 5 * time.Second

// Dial opens a connection, as a net.Dialer does.
type Dial = func(ctx context.Context, network, address string) (net.Conn, error)

// Dialer wraps base so that connections to regions, routers and the witness use TLS if it is enabled. Callers therefore
// use http:// URLs in both cases. A failed handshake is reported as a dial error, because no request was sent.
func (t *Trust) Dialer(base Dial, world func() *topology.Topology) Dial {
	if !t.TLSEnabled() {
		return base
	}
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := base(ctx, network, address)
		if err != nil {
			return nil, err
		}
		secured, err := t.ClientHandshake(ctx, c, expectedIdentityAt(world(), address))
		if _, speaksPlain := errors.AsType[tls.RecordHeaderError](err); speaksPlain && t.cfg.Insecure {
			return base(ctx, network, address)
		}
		if err != nil {
			return nil, &net.OpError{Op: "dial", Net: network, Addr: c.RemoteAddr(), Err: err}
		}
		return secured, nil
	}
}

// Redirect wraps base so that connections to the address from go to the address to, unless that is empty. A Dialer
// around the result still requires the identity of the server at from.
func Redirect(base Dial, from, to string) Dial {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		if address == from && to != "" {
			address = to
		}
		return base(ctx, network, address)
	}
}

// expectedIdentityAt returns the identity that the server at address must present. The address may be the server's own, or that
// of a proxy in front of it. The result is the zero Identity if the topology does not list the address.
func expectedIdentityAt(world *topology.Topology, address string) Identity {
	for _, r := range world.Regions {
		switch address {
		case r.HTTP, r.WithListenAddresses().HTTP:
			return Identity{KindRegion, r.Name}
		case r.Router, r.WithListenAddresses().Router:
			return Identity{KindRouter, r.Name}
		}
	}
	for _, l := range world.AllLinks() {
		if l.Listen == address {
			return PeerIdentity(l.Target)
		}
	}
	if w := world.Witness; w != nil && address == w.HTTP {
		return Identity{KindWitness, string(KindWitness)}
	}
	return Identity{}
}

// ClientHandshake runs a TLS handshake on c, and verifies that the server has the identity want. It closes c on error.
// The returned connection fails once the server's certificate is no longer trusted.
func (t *Trust) ClientHandshake(ctx context.Context, c net.Conn, want Identity) (*tls.Conn, error) {
	ctx, cancel := dial.WithLoadTolerantTimeout(ctx, handshakeTimeout)
	defer cancel()
	under := &clientConn{Conn: c, trust: t, keys: t.keys.Load()}
	secured := tls.Client(under, &tls.Config{
		MinVersion:           tls.VersionTLS13,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &under.keys.cert, nil },
		InsecureSkipVerify:   true, // Skip the host name check. VerifyConnection checks the chain and the identity.
		VerifyConnection:     func(s tls.ConnectionState) error { return under.verifyServer(s.PeerCertificates, want) },
	})
	if err := secured.HandshakeContext(ctx); err != nil {
		c.Close()
		return nil, fmt.Errorf("TLS with %s: %w", want, cmp.Or(context.Cause(ctx), err))
	}
	return secured, nil
}

func (c *clientConn) verifyServer(presented []*x509.Certificate, want Identity) error {
	if want == (Identity{}) {
		return errors.New("topology.yaml does not have the address")
	}
	return cmp.Or(c.acceptChain(&Chain{certs: presented, usage: x509.ExtKeyUsageServerAuth}), checkIdentity(presented[0], want))
}

// IsCertRejected reports whether a read error means that the server rejected the client certificate. In TLS 1.3 that
// alert arrives after the handshake appears complete. The server has not read any request.
func IsCertRejected(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "remote error"
}

// TokenEnvVar is the environment variable with the token for command-line tools. If it is unset, they use the most
// privileged token that they can read in the trust directory.
const TokenEnvVar = "PANGEA_TOKEN"

// CLIAccess holds the dialer and credentials with which a command-line tool connects to regions and routers.
type CLIAccess struct {
	Dial          Dial
	Authorization string // value of the Authorization header; "" without TLS or without a token
}

// NewCLIAccess returns the dialer and credentials for a command-line tool to reach the given cluster. If the
// credentials cannot be read, the returned dialer fails with that error.
func NewCLIAccess(world *topology.Topology) CLIAccess {
	t, err := Open(ConfigFor(world, Identity{}))
	if err != nil {
		return CLIAccess{Dial: func(_ context.Context, network, _ string) (net.Conn, error) {
			return nil, &net.OpError{Op: "dial", Net: network, Err: err}
		}}
	}
	tool := CLIAccess{Dial: t.Dialer(new(net.Dialer).DialContext, func() *topology.Topology { return world })}
	if t.TLSEnabled() {
		if token := cmp.Or(os.Getenv(TokenEnvVar), MostPrivilegedToken(t.cfg.Dir)); token != "" {
			tool.Authorization = "Bearer " + token
		}
	}
	return tool
}

// Client returns an HTTP client that uses transport and sends the token. It overwrites transport.DialContext.
func (t CLIAccess) Client(transport *http.Transport) *http.Client {
	if transport.DialContext = t.Dial; t.Authorization == "" {
		return &http.Client{Transport: transport}
	}
	return &http.Client{Transport: tokenTransport{transport, t.Authorization}}
}

// NewUnproxiedClient returns an HTTP client, without proxy or keep-alive, that uses the TLS settings and token of the given
// cluster.
func NewUnproxiedClient(world *topology.Topology) *http.Client {
	return NewCLIAccess(world).Client(&http.Transport{DisableKeepAlives: true})
}

type tokenTransport struct {
	*http.Transport
	authorization string
}

func (a tokenTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(httptrace.WithClientTrace(r.Context(), &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) {
		if _, secured := got.Conn.(*tls.Conn); secured { // Send the token only over TLS. With "insecure: true", the dialer may fall back to plaintext.
			r.Header.Set("Authorization", a.authorization)
		} else {
			r.Header.Del("Authorization")
		}
	}}))
	return a.Transport.RoundTrip(r)
}
