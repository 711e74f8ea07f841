package alone

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// player stands in for the process of a peer.
type player struct {
	name   string
	server *stream.Server
	urgent chan struct{} // the region waits for a report

	mu     sync.Mutex
	report region.Report // begins as the last one of the real peer
	read   region.Position
}

// play publishes the entries of a tape at the pace at which they were committed.
func (p *player) play(ctx context.Context, t tape) error {
	shift := time.Since(t.begun)
	for _, e := range t.entries {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Until(e.CommittedAt.Add(shift))):
		}
		if err := p.append(e, shift); err != nil {
			return err
		}
		if err := p.server.Log(e.Origin).Publish(ctx, []region.Record{{Seq: e.Seq, Payload: e.Payload, Quiet: e.Quiet}}); err != nil {
			return fmt.Errorf("play the log of %s: %w", p.name, err)
		}
	}
	return nil
}

// append rewrites e as if the peer had committed it now, and makes it the head of the log. As recorded it would be older than all
// writes of the region and know none of them: each write to a common key would be a conflict, which costs a row.
func (p *player) append(e *region.Entry, shift time.Duration) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	r := &p.report
	if e.Origin != r.Origin || e.Seq != r.Head.Seq+1 {
		return fmt.Errorf("entry %d of %s does not continue the log %s, which ends at %d", e.Seq, e.Origin, r.Origin, r.Head.Seq)
	}
	e.Deps[p.read.Origin], e.CommittedAt = p.read.Seq, e.CommittedAt.Add(shift)
	for i := range e.Events {
		if ev := &e.Events[i]; ev.Stamp != 0 {
			ev.Stamp += crdt.StampAt(time.UnixMilli(shift.Milliseconds()))
		}
	}
	e.Encode(nil, r.Head.Checksum)
	r.Head = region.Head{Seq: e.Seq, Ordinal: e.LastOrdinal(), Checksum: e.Checksum}
	r.Applied.Join(e.Deps)
	p.apply(e)
	return nil
}

// apply notes an entry in the next report. The caller has locked mu.
func (p *player) apply(e *region.Entry) {
	p.report.Applied[e.Origin], p.report.Ordinals[e.Origin] = e.Seq, e.LastOrdinal()
}

// follow reads the region's log until the session ends.
func (p *player) follow(session *stream.Session) error {
	for seq := uint64(1); ; seq++ {
		e, err := next(session, seq)
		if err != nil {
			return fmt.Errorf("%s reads the region's log: %w", p.name, err)
		}
		p.mu.Lock()
		p.apply(e)
		p.read.Seq, p.report.Sums[e.Origin] = e.Seq, e.Checksum
		p.mu.Unlock()
		if !e.Quiet {
			p.hurry()
		}
	}
}

// hear notes a report of the region, for the echo in the next one of the player.
func (p *player) hear(r region.Report) {
	p.mu.Lock()
	defer p.mu.Unlock()
	echo := p.report.Echoes[r.Origin.Region]
	if echo.Round != r.Round || echo.Ask != r.Ask {
		p.hurry()
	}
	echo.Round, echo.Ask, echo.SentAt, echo.ReceivedAt = r.Round, r.Ask, r.SentAt, time.Now()
	p.report.Echoes[r.Origin.Region] = echo
}

func (p *player) hurry() {
	select {
	case p.urgent <- struct{}{}:
	default:
	}
}

// sendReports publishes a report each second, and at once if the region waits for one, as a peer under load does.
func (p *player) sendReports(ctx context.Context) error {
	for {
		if err := p.server.PublishReport(p.snapshot()); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-p.urgent:
		case <-time.After(time.Second):
		}
	}
}

// snapshot is the present report. A player has applied all that it stores.
func (p *player) snapshot() region.Report {
	p.mu.Lock()
	defer p.mu.Unlock()
	r := p.report
	r.SentAt, r.Applied, r.Ordinals = time.Now(), r.Applied.Clone(), r.Ordinals.Clone()
	r.Stored, r.Sums, r.Echoes = r.Applied, maps.Clone(r.Sums), maps.Clone(r.Echoes)
	return r
}
