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

// Dialer returns a Dial that connects by base to parts of a world, and secures the connection if the world has TLS. So who uses
// it sends plain HTTP, to URLs with http. A handshake that fails is an error of dialing: nothing was sent.
func (t *Trust) Dialer(base Dial, world func() *topology.Topology) Dial {
	if !t.Secures() {
		return base
	}
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		c, err := base(ctx, network, address)
		if err != nil {
			return nil, err
		}
		secured, err := t.Secure(ctx, c, at(world(), address))
		if _, speaksPlain := errors.AsType[tls.RecordHeaderError](err); speaksPlain && t.cfg.Insecure {
			return base(ctx, network, address)
		}
		if err != nil {
			return nil, &net.OpError{Op: "dial", Net: network, Addr: c.RemoteAddr(), Err: err}
		}
		return secured, nil
	}
}

// at returns who answers HTTP at an address, directly or by a link; the zero Holder if nobody does.
func at(world *topology.Topology, address string) Holder {
	for _, r := range world.Regions {
		switch address {
		case r.HTTP, r.Here().HTTP:
			return Holder{Region, r.Name}
		case r.Router, r.Here().Router:
			return Holder{Router, r.Name}
		}
	}
	for _, l := range world.AllLinks() {
		if l.Listen == address {
			return Voter(l.Target)
		}
	}
	if w := world.Witness; w != nil && address == w.HTTP {
		return Holder{Witness, string(Witness)}
	}
	return Holder{}
}

// Secure shakes hands as a client with one who must be the holder want. After an error c is closed. The connection breaks
// when the certificate of the other side is no longer trusted.
func (t *Trust) Secure(ctx context.Context, c net.Conn, want Holder) (*tls.Conn, error) {
	ctx, cancel := dial.Within(ctx, handshakeTimeout)
	defer cancel()
	under := &outgoing{Conn: c, trust: t, keys: t.keys.Load()}
	secured := tls.Client(under, &tls.Config{
		MinVersion:           tls.VersionTLS13,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &under.keys.own, nil },
		InsecureSkipVerify:   true, // it would check the host's name; VerifyConnection checks the chain and the holder
		VerifyConnection:     func(s tls.ConnectionState) error { return under.verifyServer(s.PeerCertificates, want) },
	})
	if err := secured.HandshakeContext(ctx); err != nil {
		c.Close()
		return nil, fmt.Errorf("TLS with %s: %w", want, cmp.Or(context.Cause(ctx), err))
	}
	return secured, nil
}

func (c *outgoing) verifyServer(sent []*x509.Certificate, want Holder) error {
	if want == (Holder{}) {
		return errors.New("topology.yaml does not have the address")
	}
	return cmp.Or(c.accept(&Chain{sent: sent, usage: x509.ExtKeyUsageServerAuth}), checkHolder(sent[0], want))
}

// Rejected reports whether an error of reading is the other side's refusal of the certificate. In TLS 1.3 that comes after the
// handshake seemed complete. The other side has read no request.
func Rejected(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "remote error"
}

// TokenVariable has the token of a tool. Without it, tools use the best one that they can read in the directory.
const TokenVariable = "PANGEA_TOKEN"

// Tool is how a command reaches the parts of a world.
type Tool struct {
	Dial          Dial
	Authorization string // the value of that header; "" without TLS, or without a token
}

// ToolFor returns the tool of a world. If its credentials cannot be read, Dial says so.
func ToolFor(world *topology.Topology) Tool {
	t, err := Open(In(world, Holder{}))
	if err != nil {
		return Tool{Dial: func(_ context.Context, network, _ string) (net.Conn, error) {
			return nil, &net.OpError{Op: "dial", Net: network, Err: err}
		}}
	}
	tool := Tool{Dial: t.Dialer(new(net.Dialer).DialContext, func() *topology.Topology { return world })}
	if t.Secures() {
		if token := cmp.Or(os.Getenv(TokenVariable), Token(t.cfg.Dir)); token != "" {
			tool.Authorization = "Bearer " + token
		}
	}
	return tool
}

// Client returns a client that sends requests by a transport, whose DialContext it sets.
func (t Tool) Client(transport *http.Transport) *http.Client {
	if transport.DialContext = t.Dial; t.Authorization == "" {
		return &http.Client{Transport: transport}
	}
	return &http.Client{Transport: authorized{transport, t.Authorization}}
}

// Direct is request.Direct for the parts of a world that may have TLS.
func Direct(world *topology.Topology) *http.Client {
	return ToolFor(world).Client(&http.Transport{DisableKeepAlives: true})
}

type authorized struct {
	*http.Transport
	authorization string
}

func (a authorized) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(httptrace.WithClientTrace(r.Context(), &httptrace.ClientTrace{GotConn: func(got httptrace.GotConnInfo) {
		if _, secured := got.Conn.(*tls.Conn); secured { // with insecure: true it may be plain
			r.Header.Set("Authorization", a.authorization)
		} else {
			r.Header.Del("Authorization")
		}
	}}))
	return a.Transport.RoundTrip(r)
}
