package simulation

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// peerConnection implements node.Peer: the connection of a process to a peer's stream.
type peerConnection struct {
	*process
	link  *link
	cfg   stream.PeerConfig
	ctx   context.Context
	close context.CancelFunc

	mu            sync.Mutex
	connected     chan struct{} // a channel that is closed while the connection is up
	connCtx       context.Context
	remoteProcess *process // the peer's process; nil while disconnected
	lastDelivery  time.Time
}

// connect connects and reconnects until the peer is closed.
func (p *peerConnection) connect() {
	for p.ctx.Err() == nil {
		cut, at, changed := p.net.linkState(p.link)
		if cut == "" && at != nil {
			time.Sleep(2*p.net.nextDelay(p.link) + reconnectInterval/2)
			p.stayConnected(at)
			continue
		}
		select {
		case <-changed:
		case <-p.ctx.Done():
		}
	}
}

// stayConnected maintains a connection to the given process until the link fails or that process ends.
func (p *peerConnection) stayConnected(at *process) {
	conn, cut := context.WithCancel(p.ctx)
	defer cut()
	for connected := false; ; connected = true {
		how, now, changed := p.net.linkState(p.link)
		if how == refuseConnections || now != at || conn.Err() != nil {
			break
		}
		if !connected {
			p.mu.Lock()
			p.connCtx, p.remoteProcess = conn, at
			close(p.connected)
			p.mu.Unlock()
			at.subscribe(p, conn)
		}
		var timeout <-chan time.Time
		if how == blackhole {
			timeout = time.After(10 * time.Second) // a NATS client gives up the connection after two missed pings, which take this long
		}
		select {
		case <-changed:
			continue
		case <-timeout:
		case <-conn.Done():
		}
		break
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.remoteProcess != nil {
		p.remoteProcess, p.connected = nil, make(chan struct{})
	}
}

// deliverReport delivers a peer's status report after the link's latency, preserving the order of reports.
func (p *peerConnection) deliverReport(conn context.Context, r region.Report) {
	p.mu.Lock()
	at := time.Now().Add(p.net.nextDelay(p.link))
	if !at.After(p.lastDelivery) {
		at = p.lastDelivery.Add(time.Microsecond)
	}
	p.lastDelivery = at
	p.mu.Unlock()
	time.AfterFunc(time.Until(at), func() {
		if cut, _, _ := p.net.linkState(p.link); cut == "" && conn.Err() == nil {
			p.knownPeerLogs.Store(r.Origin, true)
			p.cfg.OnReport(r)
		}
	})
}

func (p *peerConnection) Name() string { return p.cfg.PeerRegion }

func (p *peerConnection) LinkUp() <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.connected
}

func (p *peerConnection) Connected() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.remoteProcess != nil
}

func (p *peerConnection) Close() { p.close() }

// State implements node.Peer.
func (p *peerConnection) State(ctx context.Context) (stream.State, error) {
	p.mu.Lock()
	conn, to := p.connCtx, p.remoteProcess
	p.mu.Unlock()
	if to == nil {
		return stream.State{}, stream.ErrLinkLost
	}
	if err := p.simulateTransit(ctx, conn, 2*p.net.nextDelay(p.link)); err != nil {
		return stream.State{}, err
	}
	h, _ := to.machine.stream.snapshot()
	if !h.exists || h.isBeingRefilled {
		return stream.State{}, stream.ErrPeerStreamMissing
	}
	return stream.State{Origin: h.origin, FirstSeq: h.firstSeq, LastSeq: h.nextSeq() - 1}, nil
}

// simulateTransit waits for d to simulate a message in transit. It fails if the connection ends or the link drops the message.
func (p *peerConnection) simulateTransit(ctx, conn context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
	case <-ctx.Done():
		return ctx.Err()
	case <-conn.Done():
		return stream.ErrLinkLost
	}
	if cut, _, _ := p.net.linkState(p.link); cut == blackhole {
		return errors.New("timeout")
	}
	return nil
}
