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

// fakePeer stands in for a peer region, by replaying a recording of that region's log.
type fakePeer struct {
	name           string
	streamServer   *stream.Server
	reportRequests chan struct{} // signalled when the region under test is waiting for a status report from this peer

	mu             sync.Mutex
	nextReport     region.Report // next status report to send; initially the real peer's last report
	receivedVector crdt.Vector   // how far this peer has read the log of the region under test
}

// replayLog publishes the entries of the recorded log t at the pace at which they were committed. It returns each entry's
// delay behind that schedule.
func (p *fakePeer) replayLog(ctx context.Context, t recordedLog) (delays []time.Duration, err error) {
	shift := time.Since(t.loadStartedAt)
	for _, e := range t.entries {
		if !poll.Sleep(ctx, time.Until(e.CommittedAt.Add(shift))) {
			return nil, ctx.Err()
		}
		if err := p.restampAndAppend(e, shift); err != nil {
			return nil, err
		}
		if err := p.streamServer.Log(e.Origin).Publish(ctx, []region.EncodedEntry{{Seq: e.Seq, Payload: e.Payload, EntryHints: e.EntryHints}}); err != nil {
			return nil, fmt.Errorf("play the log of %s: %w", p.name, err)
		}
		delays = append(delays, time.Since(e.CommittedAt))
	}
	return delays, nil
}

// restampAndAppend gives the recorded entry e current timestamps and dependencies, and appends it to the fake peer's
// log. With the old ones, e would appear concurrent with every new write and cause false conflicts.
func (p *fakePeer) restampAndAppend(e *region.Entry, shift time.Duration) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	r := &p.nextReport
	if e.Origin != r.Origin || e.Seq != r.Head.Seq+1 {
		return fmt.Errorf("entry %d of %s does not continue the log %s, which ends at %d", e.Seq, e.Origin, r.Origin, r.Head.Seq)
	}
	e.Deps.Join(p.receivedVector)
	e.CommittedAt = e.CommittedAt.Add(shift)
	for i := range e.Events {
		if ev := &e.Events[i]; ev.Stamp != 0 {
			ev.Stamp += crdt.StampAt(time.UnixMilli(shift.Milliseconds()))
		}
	}
	e.Encode(nil, r.Head.Checksum)
	r.Head = region.LogHead{Seq: e.Seq, Ordinal: e.LastOrdinal(), Checksum: e.Checksum}
	r.Applied.Join(e.Deps)
	p.markApplied(e)
	return nil
}

// markApplied records in the peer's next status report that it has applied the log entry e. The caller must hold mu.
func (p *fakePeer) markApplied(e *region.Entry) {
	p.nextReport.Applied[e.Origin], p.nextReport.AppliedEventCounts[e.Origin] = e.Seq, e.LastOrdinal()
}

// followLog reads the log of the region under test from the last position read, until the connection fails or ctx ends.
func (p *fakePeer) followLog(ctx context.Context, link *stream.Peer) error {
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

// receiveEntry acknowledges a log entry from the region under test, by marking it as applied in the next status report.
func (p *fakePeer) receiveEntry(e *region.Entry) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.markApplied(e)
	p.receivedVector, p.nextReport.Checksums[e.Origin] = crdt.Vector{e.Origin: e.Seq}, e.Checksum
	if !e.NoClientWaiting {
		p.requestReport()
	}
}

// receiveReport acknowledges the region's status report r by echoing it in the fake peer's next report.
func (p *fakePeer) receiveReport(r region.Report) {
	p.mu.Lock()
	defer p.mu.Unlock()
	echo := p.nextReport.Echoes[r.Origin.Region]
	if echo.FreshnessRound != r.FreshnessRound || echo.LeadershipProbe != r.LeadershipProbe {
		p.requestReport()
	}
	echo.FreshnessRound, echo.LeadershipProbe, echo.SentAt, echo.ReceivedAt = r.FreshnessRound, r.LeadershipProbe, r.SentAt, time.Now()
	p.nextReport.Echoes[r.Origin.Region] = echo
}

func (p *fakePeer) requestReport() {
	select {
	case p.reportRequests <- struct{}{}:
	default:
	}
}

// sendReports publishes a status report once per second, like a real peer under load. It sends one immediately when the
// region under test is waiting for an acknowledgement.
func (p *fakePeer) sendReports(ctx context.Context) error {
	for {
		if err := p.streamServer.PublishReport(p.currentReport()); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-p.reportRequests:
		case <-time.After(time.Second):
		}
	}
}

// currentReport returns a copy of the fake peer's status report. The report lists every stored entry as applied.
func (p *fakePeer) currentReport() region.Report {
	p.mu.Lock()
	defer p.mu.Unlock()
	r := p.nextReport
	r.SentAt, r.Applied, r.AppliedEventCounts = time.Now(), r.Applied.Clone(), r.AppliedEventCounts.Clone()
	r.Stored, r.Checksums, r.Echoes = r.Applied, maps.Clone(r.Checksums), maps.Clone(r.Echoes)
	return r
}
