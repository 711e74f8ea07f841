package stream

import (
	"context"
	"crypto/tls"
	"net"
	"slices"
	"strings"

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
}

// applyToOptions is a nats.Option that selects this dialer. Package nats refuses a plaintext server once it has a TLS
// config, so it gets one only for the scheme tls. With other schemes, Dial uses TLS if the server requires it.
func (d *clusterDialer) applyToOptions(o *nats.Options) error {
	if !d.trust.TLSEnabled() {
		return nil
	}
	o.CustomDialer = d
	d.urlAsksForTLS = slices.ContainsFunc(o.Servers, func(url string) bool { return strings.HasPrefix(url, "tls://") })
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
	greeting, info, err := readServerInfoLine(c)
	if err != nil {
		return nil, err
	}
	if !info.TLSRequired {
		return trust.PrependBytes(c, greeting), nil
	}
	config := &tls.Config{}
	config.ServerName, _, _ = net.SplitHostPort(address) // The dial has validated the address.
	secured := tls.Client(d.trust.PrepareThirdPartyTLS(c, config), config)
	ctx, cancel := context.WithTimeout(context.Background(), connectTimeout)
	defer cancel()
	if err := secured.HandshakeContext(ctx); err != nil {
		return nil, err
	}
	return trust.PrependBytes(secured, greeting), nil
}
