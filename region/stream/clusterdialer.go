package stream

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"net/url"
	"slices"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/pangea-db/pangea/region/trust"
)

// clusterDialer connects to the servers of an external NATS cluster when TLS is enabled. Dial can safely modify the
// shared TLS config, because package nats dials one server at a time and performs the handshake with a copy.
type clusterDialer struct {
	*dialer
	trust         *trust.Trust
	config        tls.Config
	urlAsksForTLS bool
	listedHosts   []string // hosts of the configured URL; all other servers are discovered
	verifiedName  string   // host name in the last successful handshake, if any
}

// applyToOptions is a nats.Option that selects this dialer. Package nats refuses a plaintext server once it has a TLS
// config, so it gets one only for the scheme tls. With other schemes, Dial uses TLS if the server requires it.
func (d *clusterDialer) applyToOptions(o *nats.Options) error {
	if !d.trust.TLSEnabled() {
		return nil
	}
	o.CustomDialer = d
	for _, server := range o.Servers {
		if u, err := url.Parse(server); err == nil { // Only an embedded server's address is not a URL; peerTLSDialer dials it.
			d.urlAsksForTLS = d.urlAsksForTLS || u.Scheme == "tls"
			d.listedHosts = append(d.listedHosts, u.Hostname())
		}
	}
	if d.urlAsksForTLS {
		o.TLSConfig = &d.config
	}
	return nil
}

// SkipTLSHandshake tells package nats whether Dial performs the handshake.
func (d *clusterDialer) SkipTLSHandshake() bool { return !d.urlAsksForTLS }

func (d *clusterDialer) Dial(network, address string) (net.Conn, error) {
	c, err := d.dialer.Dial(network, address)
	if err != nil {
		return nil, err
	}
	if d.urlAsksForTLS {
		return d.trust.PrepareThirdPartyTLS(c, &d.config), nil
	}
	upgraded, err := d.upgradeIfRequired(c, address)
	if err != nil {
		c.Close()
	}
	return upgraded, err
}

// upgradeIfRequired reads the server's INFO greeting, and performs the TLS handshake if the greeting requires it. The
// returned connection replays the greeting for package nats.
func (d *clusterDialer) upgradeIfRequired(c net.Conn, address string) (net.Conn, error) {
	deadline := time.Now().Add(d.Timeout)
	greeting, info, err := readServerInfoLine(c, deadline)
	if err != nil {
		return nil, err
	}
	if !info.TLSRequired {
		return trust.PrependBytes(c, greeting), nil
	}
	config := &tls.Config{ServerName: d.serverName(address)}
	secured := tls.Client(d.trust.PrepareThirdPartyTLS(c, config), config)
	ctx, cancel := context.WithDeadline(context.Background(), deadline)
	defer cancel()
	if err := secured.HandshakeContext(ctx); err != nil {
		return nil, err
	}
	if net.ParseIP(config.ServerName) == nil {
		d.verifiedName = config.ServerName
	}
	return trust.PrependBytes(secured, greeting), nil
}

// serverName returns the name that the certificate of the server at address must have. A cluster advertises its
// servers by IP address, but its certificates often have only DNS names. Like package nats, the dialer therefore
// expects a discovered IP address to have the host name under which it has reached the cluster.
func (d *clusterDialer) serverName(address string) string {
	host, _, _ := net.SplitHostPort(address) // The dial has validated the address.
	if net.ParseIP(host) == nil || slices.Contains(d.listedHosts, host) {
		return host
	}
	return cmp.Or(d.verifiedName, host)
}
