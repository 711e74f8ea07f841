package stream

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/pangea-db/pangea/region/trust"
)

// configureTLS configures an embedded NATS server to admit only regions and the witness (the tie-breaking voter),
// identified by their certificates (I16).
func configureTLS(opts *server.Options, of natsNames, t *trust.Trust) {
	opts.TLSConfig, opts.AllowNonTLS = t.ServerConfig(), !t.TLSRequired()
	opts.TLSTimeout, opts.AuthTimeout = connectTimeout.Seconds(), connectTimeout.Seconds()
	opts.CustomClientAuthentication = &authenticator{names: of, trust: t, certChainsByClientID: map[uint64]*trust.Chain{}}
	if t.TLSRequired() {
		opts.HTTPHost, opts.HTTPPort = "", 0 // disable the monitoring endpoint, which has no authentication
	}
}

// authenticator admits NATS clients by their TLS certificates. It implements server.Authentication.
type authenticator struct {
	names natsNames
	trust *trust.Trust

	mu                   sync.Mutex
	certChainsByClientID map[uint64]*trust.Chain // certificate chains of admitted clients, by NATS client id
}

func (d *authenticator) Check(c server.ClientAuthentication) bool {
	if from := c.RemoteAddress(); from != nil && from.Network() == "pipe" { // the region's own in-process connection
		return true
	}
	reader, chain, ok := d.trust.AuthorizeStreamPeer(c.GetTLSConnectionState())
	if ok && chain != nil {
		c.RegisterUser(&server.User{Username: reader.String(), Permissions: d.names.permissions(reader)})
		d.mu.Lock()
		defer d.mu.Unlock()
		d.certChainsByClientID[c.GetID()] = chain
	}
	return ok
}

// disconnectUntrusted disconnects the clients whose certificates are no longer trusted.
func (d *authenticator) disconnectUntrusted(s *server.Server) {
	d.mu.Lock()
	inside := maps.Clone(d.certChainsByClientID)
	d.mu.Unlock()
	for id, chain := range inside {
		if d.trust.VerifyChain(chain) != nil {
			_ = s.DisconnectClientByID(id) // fails only if the client has already disconnected
		} else if s.GetClient(id) != nil {
			continue
		}
		d.mu.Lock()
		delete(d.certChainsByClientID, id)
		d.mu.Unlock()
	}
}

// permissions returns the NATS permissions of the client reader. Every client may subscribe to this region's status
// reports. A client that is a region may also read the log through its own consumer.
//
// These permissions have a loophole: NATS does not check reply subjects, so a region can make the server publish a
// reply into the stream. Package shipper repairs that by rebuilding the stream.
func (n natsNames) permissions(reader trust.Identity) *server.Permissions {
	p := &server.Permissions{
		Subscribe: &server.SubjectPermission{Allow: []string{n.statusReportSubject(), inboxPrefix(reader.Name) + ".>"}},
		Publish:   &server.SubjectPermission{Deny: []string{">"}},
	}
	if reader.Kind != trust.KindRegion {
		return p
	}
	p.Publish = &server.SubjectPermission{Allow: []string{"$JS.API.STREAM.INFO." + n.streamName()}}
	for _, verb := range []string{"CREATE", "INFO", "DELETE", "MSG.NEXT"} {
		p.Publish.Allow = append(p.Publish.Allow, fmt.Sprintf("$JS.API.CONSUMER.%s.%s.%s", verb, n.streamName(), consumerName(reader.Name)))
	}
	for _, legacy := range legacyConsumerNames(reader.Name) {
		p.Publish.Allow = append(p.Publish.Allow, fmt.Sprintf("$JS.API.CONSUMER.DELETE.%s.%s", n.streamName(), legacy))
	}
	return p
}

// inboxPrefix returns the prefix of the NATS subjects on which the named region receives replies.
func inboxPrefix(reader string) string { return "_INBOX." + reader }

// peerTLSDialer connects to a peer's embedded server, using TLS if the server offers it.
type peerTLSDialer struct {
	*dialer
	cfg          PeerConfig
	lastTLSError string // last logged TLS error, kept to avoid repeating it
}

// SkipTLSHandshake returns true so that package nats does not repeat the handshake that Dial has performed.
func (*peerTLSDialer) SkipTLSHandshake() bool { return true }

// Dial connects, reads the server's INFO greeting, and upgrades to TLS if the greeting offers it. The returned
// connection replays the greeting for package nats.
func (d *peerTLSDialer) Dial(network, address string) (net.Conn, error) {
	c, err := d.dialer.Dial(network, address)
	if err != nil {
		return nil, err
	}
	greeting, info, err := readServerInfoLine(c, time.Now().Add(d.Timeout))
	if err != nil {
		c.Close()
		return nil, err
	}
	if c, err = d.upgradeToTLS(c, info.TLSRequired || info.TLSAvailable); err != nil {
		if _, broke := errors.AsType[*net.OpError](err); !broke && err.Error() != d.lastTLSError {
			d.lastTLSError = err.Error()
			d.cfg.Logger.Warn("the peer's stream is not trusted", "err", err)
		}
		return nil, err
	}
	d.lastTLSError = ""
	return trust.PrependBytes(c, greeting), nil
}

// upgradeToTLS performs the TLS handshake if the server offers TLS. It refuses a plaintext server if TLS is required.
// It closes c on error.
func (d *peerTLSDialer) upgradeToTLS(c net.Conn, hasTLS bool) (net.Conn, error) {
	switch {
	case hasTLS:
		return d.cfg.Trust.ClientHandshake(context.Background(), c, trust.PeerIdentity(d.cfg.PeerRegion))
	case d.cfg.Trust.TLSRequired():
		c.Close()
		return nil, errors.New("it has no TLS: give it the key trust in topology.yaml, or give this one insecure: true")
	}
	return c, nil
}

// maxGreetingBytes limits the INFO greeting, which lists the addresses of all servers of a cluster.
const maxGreetingBytes = 64 << 10

// readServerInfoLine reads a NATS server's INFO greeting. It cannot read too far, because the server then awaits a
// reply.
func readServerInfoLine(c net.Conn, deadline time.Time) (line []byte, info server.Info, err error) {
	if err := c.SetReadDeadline(deadline); err != nil {
		return nil, info, err
	}
	if line, err = bufio.NewReaderSize(c, maxGreetingBytes).ReadSlice('\n'); err != nil {
		return nil, info, fmt.Errorf("read the greeting of NATS: %w", err)
	}
	if err := json.Unmarshal(bytes.TrimPrefix(line, []byte("INFO")), &info); err != nil {
		return nil, info, fmt.Errorf("read the greeting of NATS: %w", err)
	}
	return line, info, c.SetReadDeadline(time.Time{})
}
