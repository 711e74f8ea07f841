package stream

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/pangea-db/pangea/region/trust"
)

// secure has an embedded server admit regions and the witness only, by their certificates (I16).
func secure(opts *server.Options, of names, t *trust.Trust) {
	opts.TLSConfig, opts.AllowNonTLS = t.ServerConfig(), !t.Strict()
	opts.TLSTimeout, opts.AuthTimeout = connectTimeout.Seconds(), connectTimeout.Seconds()
	opts.CustomClientAuthentication = &door{names: of, trust: t, inside: map[uint64]*trust.Chain{}}
	if t.Strict() {
		opts.HTTPHost, opts.HTTPPort = "", 0 // the monitor asks nobody for credentials
	}
}

// door implements server.Authentication.
type door struct {
	names names
	trust *trust.Trust

	mu     sync.Mutex
	inside map[uint64]*trust.Chain // by client
}

func (d *door) Check(c server.ClientAuthentication) bool {
	if from := c.RemoteAddress(); from != nil && from.Network() == "pipe" { // this process
		return true
	}
	reader, chain, ok := d.trust.AdmitReader(c.GetTLSConnectionState())
	if ok && chain != nil {
		c.RegisterUser(&server.User{Username: reader.String(), Permissions: d.names.permissions(reader)})
		d.mu.Lock()
		defer d.mu.Unlock()
		d.inside[c.GetID()] = chain
	}
	return ok
}

// expel disconnects the clients whose certificates are no longer trusted.
func (d *door) expel(s *server.Server) {
	d.mu.Lock()
	inside := maps.Clone(d.inside)
	d.mu.Unlock()
	for id, chain := range inside {
		if d.trust.Check(chain) != nil {
			_ = s.DisconnectClientByID(id) // fails if it has left
		} else if s.GetClient(id) != nil {
			continue
		}
		d.mu.Lock()
		delete(d.inside, id)
		d.mu.Unlock()
	}
}

// permissions let a peer hear the reports, and a region read the log with a consumer of its own. NATS does not check
// where a request asks for its answer, so a region can still have the server disturb the stream, which is then rebuilt.
func (n names) permissions(reader trust.Holder) *server.Permissions {
	p := &server.Permissions{
		Subscribe: &server.SubjectPermission{Allow: []string{n.reports(), inbox(reader.Name) + ".>"}},
		Publish:   &server.SubjectPermission{Deny: []string{">"}},
	}
	if reader.Kind != trust.Region {
		return p
	}
	p.Publish = &server.SubjectPermission{Allow: []string{"$JS.API.STREAM.INFO." + n.stream()}}
	for _, verb := range []string{"CREATE", "INFO", "DELETE", "MSG.NEXT"} {
		p.Publish.Allow = append(p.Publish.Allow, fmt.Sprintf("$JS.API.CONSUMER.%s.%s.%s", verb, n.stream(), consumerOf(reader.Name)))
	}
	for _, former := range formerConsumersOf(reader.Name) {
		p.Publish.Allow = append(p.Publish.Allow, fmt.Sprintf("$JS.API.CONSUMER.DELETE.%s.%s", n.stream(), former))
	}
	return p
}

// inbox begins the subjects of the answers to a region.
func inbox(reader string) string { return "_INBOX." + reader }

// clusterDialer connects to the servers of a cluster, in a world with TLS. Package nats dials one at a time, and then shakes hands
// with a copy of config.
type clusterDialer struct {
	*dialer
	trust  *trust.Trust
	config tls.Config
}

// install is a nats.Option. Unlike nats.Secure, it leaves it to the URL and the server whether TLS is used.
func (d *clusterDialer) install(o *nats.Options) error {
	if d.trust.Secures() {
		o.CustomDialer, o.TLSConfig = d, &d.config
	}
	return nil
}

func (d *clusterDialer) Dial(network, address string) (net.Conn, error) {
	c, err := d.dialer.Dial(network, address)
	if err != nil {
		return nil, err
	}
	return d.trust.External(c, &d.config), nil
}

// securingDialer connects to the embedded server of a peer, with TLS if both have it.
type securingDialer struct {
	*dialer
	cfg     PeerConfig
	refused string // why the last attempt was not secured, as logged
}

// SkipTLSHandshake tells package nats that Dial has shaken hands.
func (*securingDialer) SkipTLSHandshake() bool { return true }

// Dial reads the server's greeting, which says whether it has TLS, and leaves that to be read again.
func (d *securingDialer) Dial(network, address string) (net.Conn, error) {
	c, err := d.dialer.Dial(network, address)
	if err != nil {
		return nil, err
	}
	greeting, hasTLS, err := readGreeting(c)
	if err != nil {
		c.Close()
		return nil, err
	}
	if c, err = d.secure(c, hasTLS); err != nil {
		if _, broke := errors.AsType[*net.OpError](err); !broke && err.Error() != d.refused {
			d.refused = err.Error()
			d.cfg.Logger.Warn("the peer's stream is not trusted", "err", err)
		}
		return nil, err
	}
	d.refused = ""
	return trust.Replay(c, greeting), nil
}

// secure closes c after an error.
func (d *securingDialer) secure(c net.Conn, hasTLS bool) (net.Conn, error) {
	switch {
	case hasTLS:
		return d.cfg.Trust.Secure(context.Background(), c, trust.Voter(d.cfg.Name))
	case d.cfg.Trust.Strict():
		c.Close()
		return nil, errors.New("it has no TLS: give it the key trust in topology.yaml, or give this one insecure: true")
	}
	return c, nil
}

// readGreeting reads the line INFO. A server sends nothing more until its client does.
func readGreeting(c net.Conn) (line []byte, hasTLS bool, err error) {
	if err := c.SetReadDeadline(time.Now().Add(connectTimeout)); err != nil {
		return nil, false, err
	}
	if line, err = bufio.NewReader(c).ReadSlice('\n'); err != nil {
		return nil, false, fmt.Errorf("read the greeting of NATS: %w", err)
	}
	var info server.Info
	if err := json.Unmarshal(bytes.TrimPrefix(line, []byte("INFO")), &info); err != nil {
		return nil, false, fmt.Errorf("read the greeting of NATS: %w", err)
	}
	return line, info.TLSRequired || info.TLSAvailable, c.SetReadDeadline(time.Time{})
}
