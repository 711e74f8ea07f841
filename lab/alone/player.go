package alone

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// player is a fake peer that replays a recorded log.
type player struct {
	name      string
	server    *stream.Server
	reportNow chan struct{} // signalled when the region is waiting for a report

	mu       sync.Mutex
	report   region.Report // next report to send; initially the real peer's last report
	received crdt.Vector   // position received in the log of the region under test
}

// play publishes the entries of t at the pace at which they were committed. It returns each entry's delay behind that
// schedule.
func (p *player) play(ctx context.Context, t recordedLog) (late []time.Duration, err error) {
	shift := time.Since(t.started)
	for _, e := range t.entries {
		if !poll.Sleep(ctx, time.Until(e.CommittedAt.Add(shift))) {
			return nil, ctx.Err()
		}
		if err := p.append(e, shift); err != nil {
			return nil, err
		}
		if err := p.server.Log(e.Origin).Publish(ctx, []region.EncodedEntry{{Seq: e.Seq, Payload: e.Payload, Unawaited: e.Unawaited}}); err != nil {
			return nil, fmt.Errorf("play the log of %s: %w", p.name, err)
		}
		late = append(late, time.Since(e.CommittedAt))
	}
	return late, nil
}

// append rewrites e as if the peer had just committed it, and makes it the head of the log. Unmodified, e would be
// older than and concurrent with all of the region's writes, so every write to a shared key would store a conflict row.
func (p *player) append(e *region.Entry, shift time.Duration) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	r := &p.report
	if e.Origin != r.Origin || e.Seq != r.Head.Seq+1 {
		return fmt.Errorf("entry %d of %s does not continue the log %s, which ends at %d", e.Seq, e.Origin, r.Origin, r.Head.Seq)
	}
	e.Deps.Join(p.received)
	e.CommittedAt = e.CommittedAt.Add(shift)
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

// apply marks e as applied in the next report. The caller must hold mu.
func (p *player) apply(e *region.Entry) {
	p.report.Applied[e.Origin], p.report.Ordinals[e.Origin] = e.Seq, e.LastOrdinal()
}

// followLog reads the region's log from where it was last read, until the session ends.
func (p *player) followLog(ctx context.Context, link *stream.Peer) error {
	state, err := link.State(ctx)
	if err != nil {
		return err
	}
	seq := p.currentReport().Applied[state.Origin]
	session, err := link.Open(ctx, state, seq)
	if err != nil {
		return err
	}
	defer session.Close()
	for ; ; seq++ {
		e, err := nextEntry(session, seq+1)
		if err != nil {
			return err
		}
		p.receiveEntry(e)
	}
}

// receiveEntry acknowledges an entry of the region.
func (p *player) receiveEntry(e *region.Entry) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.apply(e)
	p.received, p.report.Checksums[e.Origin] = crdt.Vector{e.Origin: e.Seq}, e.Checksum
	if !e.Unawaited {
		p.requestReport()
	}
}

// receiveReport stores the parts of the region's report r that the player's next report must echo.
func (p *player) receiveReport(r region.Report) {
	p.mu.Lock()
	defer p.mu.Unlock()
	echo := p.report.Echoes[r.Origin.Region]
	if echo.Round != r.Round || echo.Probe != r.Probe {
		p.requestReport()
	}
	echo.Round, echo.Probe, echo.SentAt, echo.ReceivedAt = r.Round, r.Probe, r.SentAt, time.Now()
	p.report.Echoes[r.Origin.Region] = echo
}

func (p *player) requestReport() {
	select {
	case p.reportNow <- struct{}{}:
	default:
	}
}

// sendReports publishes a report each second, and at once if the region waits for one, as a peer under load does.
func (p *player) sendReports(ctx context.Context) error {
	for {
		if err := p.server.PublishReport(p.currentReport()); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-p.reportNow:
		case <-time.After(time.Second):
		}
	}
}

// currentReport returns a copy of the player's report. Its Stored and Applied vectors are always equal.
func (p *player) currentReport() region.Report {
	p.mu.Lock()
	defer p.mu.Unlock()
	r := p.report
	r.SentAt, r.Applied, r.Ordinals = time.Now(), r.Applied.Clone(), r.Ordinals.Clone()
	r.Stored, r.Checksums, r.Echoes = r.Applied, maps.Clone(r.Checksums), maps.Clone(r.Echoes)
	return r
}
