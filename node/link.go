package node

import (
	"context"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/applier"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/region/topology"
)

// peerLink is the connection to a peer, and the applier that reads the peer's log. The witness needs no applier.
type peerLink struct {
	Peer
	endpoint  streamEndpoint
	applier   *applier.Applier
	metrics   *prometheus.Registry // the applier's metrics
	stop      context.CancelFunc   // stops the applier; nil until start is called
	removedAt time.Time            // when the peer was removed from topology.yaml; zero while it is listed
	stopped   chan struct{}
}

// streamEndpoint holds the address and credentials for a peer's stream.
type streamEndpoint struct {
	name, address          string
	namespace, credentials string // namespace and credentials file, if the peer uses a NATS cluster
	usesNATSCluster        bool
}

func (n *Node) streamEndpoints(t *topology.Topology) (all []streamEndpoint) {
	for _, name := range t.Peers(n.cfg.Region) {
		all = append(all, n.streamEndpointOf(name, t))
	}
	if t.Witness != nil {
		all = append(all, n.streamEndpointOf(region.Witness, t))
	}
	return all
}

func (n *Node) streamEndpointOf(name string, t *topology.Topology) streamEndpoint {
	r := streamEndpoint{name: name, address: t.Address(n.cfg.Region, name, topology.NATS)}
	if c, ok := t.Cluster(name); ok {
		r.namespace, r.credentials, r.usesNATSCluster = c.NamePrefix, c.Credentials, true
	}
	return r
}

// connect creates a link to the peer at the endpoint r. The connection is established in the background.
func (n *Node) connect(r streamEndpoint) (*peerLink, error) {
	c := stream.PeerConfig{
		LocalRegion: n.cfg.Region, PeerRegion: r.name, Address: r.address, Namespace: r.namespace, CredentialsFile: r.credentials,
		Trust: n.trust, OnReport: n.tracker.ObserveReport, OnLink: n.tracker.ObserveLink, Logger: n.cfg.Logger,
	}
	if r.usesNATSCluster {
		c.ConfirmInstanceID = n.peerProcessIDChecker(r.name)
	}
	peer, err := n.cfg.Machine.DialPeer(c)
	if err != nil {
		return nil, err
	}
	l := &peerLink{Peer: peer, endpoint: r, metrics: prometheus.NewRegistry()}
	if r.name == region.Witness {
		return l, nil
	}
	l.applier, err = applier.New(applier.Config{
		Peer: r.name, Address: n.peerAddress, ReportedLogHead: trackerAdapter{n.tracker}.PeerHead, Dial: n.peerDialer(), Watchdog: n.watchdog, Logger: n.cfg.Logger,
	}, peer, n.writer, l.metrics)
	if err != nil {
		peer.Close()
		return nil, fmt.Errorf("read the log of %s: %w", r.name, err)
	}
	return l, nil
}

// start runs the link's applier, unless it is already running. Close stops it.
func (l *peerLink) start(ctx context.Context) {
	if l.stop != nil || l.applier == nil {
		return
	}
	ctx, l.stop = context.WithCancel(ctx)
	l.stopped = make(chan struct{})
	go func() {
		defer close(l.stopped)
		_ = l.applier.Run(ctx) // Run returns only when ctx is cancelled
	}()
}

// Close stops the applier, waits for it, and closes the connection.
func (l *peerLink) Close() {
	if l.stop != nil {
		l.stop()
		<-l.stopped
	}
	l.Peer.Close()
}
