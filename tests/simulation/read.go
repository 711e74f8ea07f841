package simulation

import (
	"context"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/applier"
	"github.com/pangea-db/pangea/region/stream"
)

// streamReader reads a peer's simulated stream. It implements applier.Session.
type streamReader struct {
	*peerConnection
	ctx, conn         context.Context
	source            *jetstream
	incarnation       int // the stream's incarnation when it was opened; a change means that the stream was recreated
	nextSeq           uint64
	firstSeqInTransit uint64 // the first sequence number that is still in transit
}

// Open implements node.Peer.
func (p *peerConnection) Open(ctx context.Context, state stream.State, after uint64) (applier.Session, error) {
	if after > state.LastSeq {
		return nil, fmt.Errorf("%w: %d, ours is %d", stream.ErrPositionBeyondStream, state.LastSeq, after)
	}
	p.mu.Lock()
	conn, to := p.connCtx, p.remoteProcess
	p.mu.Unlock()
	if to == nil {
		return nil, stream.ErrLinkLost
	}
	if err := p.simulateTransit(ctx, conn, 2*p.net.nextDelay(p.link)); err != nil {
		return nil, err
	}
	h, _ := to.machine.stream.snapshot()
	return &streamReader{peerConnection: p, ctx: ctx, conn: conn, source: to.machine.stream, incarnation: h.incarnation, nextSeq: after + 1}, nil
}

// Next implements applier.Session.
func (r *streamReader) Next(wait time.Duration) (m stream.Message, ok bool, err error) {
	until := time.NewTimer(wait)
	defer until.Stop()
	for {
		h, more := r.source.snapshot()
		cut, _, changed := r.net.linkState(r.link)
		switch {
		case r.Err() != nil:
			return m, false, r.Err()
		case h.incarnation != r.incarnation:
			return m, false, stream.ErrConsumerDeleted
		case cut == "" && len(h.entriesFrom(r.nextSeq)) > 0:
			if r.nextSeq >= r.firstSeqInTransit {
				if err := r.simulateTransit(r.ctx, r.conn, r.net.nextDelay(r.link)); err != nil {
					return m, false, err
				}
				r.firstSeqInTransit = h.nextSeq()
			}
			m.EncodedEntry = h.entriesFrom(r.nextSeq)[0]
			m.StreamLastSeq = h.nextSeq() - 1
			r.nextSeq = m.Seq + 1
			return m, true, nil
		}
		select {
		case <-more:
		case <-changed:
		case <-r.conn.Done():
		case <-r.ctx.Done():
		case <-until.C:
			if cut == blackhole && wait >= stream.IdleTimeout {
				return m, false, stream.ErrHeartbeatsStopped
			}
			return m, false, nil
		}
	}
}

// Err implements applier.Session.
func (r *streamReader) Err() error {
	if r.ctx.Err() != nil {
		return r.ctx.Err()
	}
	if r.conn.Err() != nil {
		return stream.ErrLinkLost
	}
	return nil
}

// Close implements applier.Session.
func (r *streamReader) Close() {}
