package stream

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/dial"
	"github.com/pangea-db/pangea/internal/socket"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trust"
)

// PeerConfig describes the connection of one region to another's server.
type PeerConfig struct {
	LocalRegion     string       // name of this region, which reads the peer's stream
	PeerRegion      string       // name of the peer region, whose stream is read
	Address         string       // host:port of the peer's server or of a proxy for it, or the URL of a NATS cluster
	Namespace       string       // optional namespace of the peer's stream and subjects in a cluster
	CredentialsFile string       // path of a NATS credentials file, if the cluster requires one
	Trust           *trust.Trust // TLS configuration; may be nil
	// OnReport receives the peer's status reports one at a time. If the callback falls behind, reports are dropped.
	OnReport func(region.Report)
	// OnLink, if set, is called when the connection is established or lost. It must not call the Peer.
	OnLink func(peer string, up bool)
	// ConfirmInstanceID returns nil if the peer confirms that instance is its process ID. It is needed in a shared NATS
	// cluster, where another deployment may publish on the peer's subjects. If it is nil, every status report is
	// trusted.
	ConfirmInstanceID func(ctx context.Context, instance string) error
	Logger            *slog.Logger
}

// Peer is the connection to a peer's server. It reconnects until it is closed.
type Peer struct {
	cfg      PeerConfig
	names    natsNames
	conn     *nats.Conn
	js       jetstream.JetStream
	closed   chan struct{}
	verifier publisherVerifier

	mu         sync.Mutex
	linkUp     chan struct{}      // closed when the connection comes up, and replaced when the connection is lost
	linkCtx    context.Context    // cancelled when the current connection is lost
	cancelLink context.CancelFunc // cancels linkCtx; nil while disconnected
}

// connectTimeout limits the TCP connect to a NATS server and, separately, the handshake.
const connectTimeout = 5 * time.Second

// dialer opens connections for the NATS client. It fails its first attempts on purpose, so that the client retries in
// the background. Otherwise an unreachable peer would delay the region's startup.
type dialer struct {
	dial.Dialer
	initialDialsToFail int
}

func (d *dialer) Dial(network, address string) (net.Conn, error) {
	if d.initialDialsToFail > 0 {
		d.initialDialsToFail--
		return nil, errors.New("connecting in the background")
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*d.Timeout) // Peer.Close waits for a dial in progress, so limit its duration
	defer cancel()
	return socket.Dial(ctx, &d.Dialer, network, address)
}

// State describes which log a peer's stream carries, and the range of entries that it holds. The stream is empty if
// FirstSeq is LastSeq+1.
type State struct {
	Origin            crdt.Origin
	FirstSeq, LastSeq uint64
}

// ErrPeerStreamMissing means that the peer has no readable stream, because the peer is starting or is rebuilding the stream.
var ErrPeerStreamMissing = errors.New("the peer's stream is missing")

// Dial returns a Peer that connects in the background. Use Peer.LinkUp to wait for the connection.
func Dial(cfg PeerConfig) (*Peer, error) {
	cfg.Logger = cfg.Logger.With("peer", cfg.PeerRegion)
	if cfg.OnLink == nil {
		cfg.OnLink = func(string, bool) {}
	}
	p := &Peer{cfg: cfg, names: natsNames{cfg.Namespace, cfg.PeerRegion}, closed: make(chan struct{}), linkUp: make(chan struct{})}
	p.verifier = publisherVerifier{logger: cfg.Logger, firstReportArrived: make(chan struct{})}
	if cfg.ConfirmInstanceID != nil {
		p.verifier.confirmInstanceID = p.confirmInstanceID
	}
	var err error
	if p.conn, err = nats.Connect(cfg.Address, p.options()...); err != nil {
		return nil, fmt.Errorf("connect to %s at %s: %w", cfg.PeerRegion, cfg.Address, err)
	}
	if p.js, err = jetstream.New(p.conn); err == nil {
		err = p.subscribeToReports()
	}
	if err != nil {
		p.Close()
		return nil, fmt.Errorf("read the reports of %s: %w", cfg.PeerRegion, err)
	}
	return p, nil
}

func (p *Peer) options() []nats.Option {
	d := &dialer{Dialer: dial.Dialer{Timeout: connectTimeout}, initialDialsToFail: strings.Count(p.cfg.Address, ",") + 1}
	options := reconnectOptions(p.cfg.LocalRegion, p.cfg.CredentialsFile, p.cfg.Trust, d, p.cfg.Logger)
	if p.cfg.Trust.TLSEnabled() && !strings.Contains(p.cfg.Address, "://") { // An address without a URL scheme denotes the peer's embedded NATS server.
		options = append(options, nats.SetCustomDialer(&peerTLSDialer{dialer: d, cfg: p.cfg}), nats.CustomInboxPrefix(inboxPrefix(p.cfg.LocalRegion)))
	}
	return append(options,
		nats.ReconnectJitter(100*time.Millisecond, 100*time.Millisecond),
		nats.IgnoreDiscoveredServers(), // Discovered addresses would bypass the configured address, which may be a proxy.
		nats.FlusherTimeout(5*time.Second),
		nats.NoEcho(),
		nats.ConnectHandler(func(*nats.Conn) { p.onConnect() }),
		nats.ReconnectHandler(func(*nats.Conn) { p.onConnect() }),
		nats.DisconnectErrHandler(func(_ *nats.Conn, err error) { p.onDisconnect(err) }),
		nats.ClosedHandler(func(*nats.Conn) { close(p.closed) }))
}

func (p *Peer) onConnect() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cancelLink != nil {
		return
	}
	p.linkCtx, p.cancelLink = context.WithCancel(context.Background())
	close(p.linkUp)
	p.cfg.OnLink(p.cfg.PeerRegion, true)
	p.cfg.Logger.Info("link is up")
}

func (p *Peer) onDisconnect(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cancelLink == nil {
		return
	}
	p.cancelLink()
	p.cancelLink, p.linkUp = nil, make(chan struct{})
	p.cfg.OnLink(p.cfg.PeerRegion, false)
	p.cfg.Logger.Info("link is down", "address", p.cfg.Address, "err", err)
}

// Name returns the name of the peer region.
func (p *Peer) Name() string { return p.cfg.PeerRegion }

// LinkUp returns a channel that is closed once the peer is connected. After a disconnect, call the method again for a new
// channel.
func (p *Peer) LinkUp() <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.linkUp
}

// Connected reports whether the connection to the peer's NATS server is up.
func (p *Peer) Connected() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.cancelLink != nil
}

// connectionContext returns a child of ctx that is cancelled with ErrLinkLost when the current connection is lost.
func (p *Peer) connectionContext(ctx context.Context) (context.Context, context.CancelFunc, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cancelLink == nil {
		return nil, nil, ErrLinkLost
	}
	ctx, end := context.WithCancelCause(ctx)
	unlink := context.AfterFunc(p.linkCtx, func() { end(ErrLinkLost) })
	return ctx, func() { unlink(); end(nil) }, nil
}

// wrapError wraps the error of an operation on the peer's stream, or returns ErrLinkLost if there is no connection.
func (p *Peer) wrapError(ctx context.Context, action string, err error) error {
	if context.Cause(ctx) == ErrLinkLost || !p.conn.IsConnected() {
		return ErrLinkLost
	}
	return fmt.Errorf("%s the stream of %s: %w", action, p.cfg.PeerRegion, err)
}

// Close ends the connection and waits for its callbacks.
func (p *Peer) Close() {
	p.conn.Close()
	<-p.closed
	p.onDisconnect(nil)
}

// State asks the peer for the state of its stream.
func (p *Peer) State(ctx context.Context) (State, error) {
	ctx, end, err := p.connectionContext(ctx)
	if err != nil {
		return State{}, err
	}
	defer end()
	if err := p.verifier.checkStreamOwner(ctx); err != nil {
		return State{}, err
	}
	s, err := p.js.Stream(ctx, p.names.streamName())
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return State{}, ErrPeerStreamMissing
	}
	if err != nil {
		return State{}, p.wrapError(ctx, "look up", err)
	}
	info := s.CachedInfo()
	origin, refill := originFromMetadata(p.cfg.PeerRegion, info.Config.Metadata)
	if refill {
		return State{}, fmt.Errorf("%w: it is being rebuilt", ErrPeerStreamMissing)
	}
	if origin == (crdt.Origin{}) {
		return State{}, fmt.Errorf("%w: its epoch is unknown", ErrPeerStreamMissing)
	}
	// JetStream reports 0 as the first sequence of a stream that never held a message, but log entries start at 1.
	return State{Origin: origin, FirstSeq: max(1, info.State.FirstSeq), LastSeq: info.State.LastSeq}, nil
}

// confirmInstanceID asks the peer, with a timeout, whether instance is its process ID.
func (p *Peer) confirmInstanceID(instance string) error {
	ctx, end, err := p.connectionContext(context.Background())
	if err != nil {
		return err
	}
	defer end()
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	return p.cfg.ConfirmInstanceID(ctx, instance)
}

// subscribeToReports subscribes to the peer's status reports. They are handled on their own goroutine, so that they never delay
// the delivery of log entries.
func (p *Peer) subscribeToReports() error {
	sub, err := p.conn.Subscribe(p.names.statusReportSubject(), func(m *nats.Msg) {
		r, err := decodeReport(m.Data)
		if err == nil && r.Origin.Region != p.cfg.PeerRegion {
			err = fmt.Errorf("it claims to be of %.32q", r.Origin.Region)
		}
		if err != nil {
			p.cfg.Logger.Warn("dropped an unreadable report", "err", err)
			return
		}
		if p.verifier.acceptReport(r.Instance) && p.cfg.OnReport != nil {
			p.cfg.OnReport(r)
		}
	})
	if err != nil {
		return err
	}
	return sub.SetPendingLimits(16, 1<<20)
}
