package position

import (
	"context"
	"maps"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// Publisher sends a report to every peer that listens.
type Publisher interface {
	PublishReport(r region.Report) error
}

const (
	reportEvery = time.Second
	// askEvery is the interval while the region waits for its peers' answers (I13).
	askEvery = 200 * time.Millisecond
	// calm is how long after the last change a report is sent that nobody waits for.
	calm = 100 * time.Millisecond
	// reportPause is the least time between reports. It delays acknowledgements by as much.
	reportPause = 10 * time.Millisecond
)

// Report publishes this region's report each second, and sooner if it has stored or applied more of other logs: at once if
// somebody may wait for that, or for an answer, and otherwise when no more follows. It does not repeat a report that
// could not be sent: the next one replaces it.
func (t *Tracker) Report(ctx context.Context, to Publisher) error {
	var last, latest *Local // as last reported, and as last seen
	var since time.Time     // of latest
	sent, every := time.Now(), time.Duration(0)
	for ctx.Err() == nil {
		t.mu.Lock()
		changed, local, owes := t.changed, t.local, t.urgent || t.view().owesAnswer()
		t.mu.Unlock()
		if local != latest {
			latest, since = local, time.Now()
		}
		wait := every - time.Since(sent)
		switch {
		case local == nil:
			wait = reportEvery
		case last == nil, owes:
			wait, changed = pause(local)-time.Since(sent), nil
		case progressed(last, local):
			wait = min(wait, calm-time.Since(since))
		}
		if wait > 0 {
			select {
			case <-ctx.Done():
			case <-changed:
			case <-time.After(wait):
			}
			continue
		}
		r := t.report()
		_ = to.PublishReport(r)
		last, sent, every = local, time.Now(), reportEvery
		if !r.Ready {
			every = askEvery
		}
	}
	return nil
}

// pause is the least time between two reports.
func pause(l *Local) time.Duration { return reportPause * time.Duration(1+len(l.Applied)/longVector) }

// progressed reports whether the positions of other logs have changed, or what waiting entries depend on.
func progressed(from, to *Local) bool {
	if !maps.Equal(from.Rests, to.Rests) {
		return true
	}
	for log, seq := range to.Stored {
		if log != to.Origin && (from.Stored[log] != seq || from.Applied[log] != to.Applied[log]) {
			return true
		}
	}
	return false
}

func (t *Tracker) report() region.Report {
	t.lock()
	defer t.mu.Unlock()
	v, l := t.view(), t.local
	ready := t.checkReadiness(v).Ready
	r := region.Report{
		Origin: l.Origin, Instance: t.instance, Head: l.Head, Stored: l.Stored, Applied: l.Applied, Ordinals: l.Ordinals, Rests: l.Rests, Floors: t.floors,
		Ready: ready, Needs: t.need(v) != "" && !v.yields(), Leaving: !v.leaving.IsZero(),
		Unproven: l.Log != recovery.Verified, Salvaging: v.salvaging(), Doubtful: !v.HasOwnDecisions(),
		Round: t.data.Round, SentAt: t.now(), Echoes: map[string]region.Echo{}, Sums: map[crdt.Origin]region.Checksum{},
		Format: format.Newest, Till: l.Till.Epoch, World: v.reportedWorld().Digest,
		Vote: t.standing.Vote, Proposes: t.standing.Proposes, Able: t.standing.Able, Resigned: t.standing.Resigned, Folds: true, Ask: t.question.N,
		Withheld: t.standing.Vote == nil && !t.standing.Blank, Unmet: !v.CaughtUp(), Parting: v.partingFrom(),
		Stalled: v.MergeFails(), Pins: v.reportedPins(),
	}
	r.Beat, t.urgent = r.SentAt.Add(-time.Since(t.heartbeat)), false
	for _, p := range t.voters() {
		if !p.lastSeen.IsZero() {
			r.Echoes[p.name] = t.echo(p, r.SentAt)
		}
	}
	for log, sum := range l.Sums {
		p := t.peer(log.Region)
		if p != nil && log.Epoch >= p.report.Origin.Epoch || p == nil && log.Epoch == lastEpoch(log.Region, l.Stored) {
			r.Sums[log] = sum // also of a region that leaves, and waits for that: this process may never have known it as a peer
		}
	}
	return r
}

// echo answers a peer's last report. It names the peer's process only if that may be answered already.
func (t *Tracker) echo(p *peer, now time.Time) region.Echo {
	e := region.Echo{SentAt: p.report.SentAt, ReceivedAt: now.Add(-time.Since(p.lastSeen)), Epoch: lastEpoch(p.name, p.stored), Former: p.former, Ask: p.report.Ask}
	p.told = e.Ask
	if v := p.report.Vote; v == nil || p.promised.Compare(v.Promised) > 0 {
		e.Promised = p.promised
	}
	if t.view().vouches(p) {
		p.answered = asked(p.report)
		e.Instance, e.Round = p.answered.instance, p.answered.round
	}
	return e
}
