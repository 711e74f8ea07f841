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

// ReportPublisher sends a report to every peer that listens.
type ReportPublisher interface {
	PublishReport(r region.Report) error
}

const (
	reportInterval = time.Second
	// unreadyReportInterval is the interval between reports while the region is not ready (I13).
	unreadyReportInterval = 200 * time.Millisecond
	// reportDelay is how long log positions must stay unchanged before they are reported early. It applies when no peer
	// is waiting for the status report.
	reportDelay = 100 * time.Millisecond
	// minReportInterval is the minimum time between two reports. It may delay an acknowledgement by that long.
	minReportInterval = 10 * time.Millisecond
)

// PublishReports publishes this region's report every second until ctx is cancelled. It publishes at once if a peer waits for
// an acknowledgement, and reportDelay after any other change of positions. A report that cannot be sent is not retried,
// because the next one replaces it. It also runs the failure detector.
func (t *Tracker) PublishReports(ctx context.Context, to ReportPublisher) error {
	var last, latest *LocalState // the state that was last reported, and the newest state
	var since time.Time          // when the newest state was first seen
	sent, every := time.Now(), time.Duration(0)
	for ctx.Err() == nil {
		t.mu.Lock()
		nextDetection := t.detectFailures()
		changed, local, owes := t.changed, t.local, t.reportNow || t.lockedView().owesAcknowledgement()
		t.mu.Unlock()
		if local != latest {
			latest, since = local, time.Now()
		}
		wait := every - time.Since(sent)
		switch {
		case local == nil:
			wait = reportInterval
		case last == nil, owes:
			wait, changed = minReportIntervalFor(local)-time.Since(sent), nil
		case remoteLogsAdvanced(last, local):
			wait = min(wait, reportDelay-time.Since(since))
		}
		if wait > 0 {
			select {
			case <-ctx.Done():
			case <-changed:
			case <-time.After(min(wait, nextDetection)):
			}
			continue
		}
		r := t.buildReport()
		_ = to.PublishReport(r)
		last, sent, every = local, time.Now(), reportInterval
		if !r.Ready {
			every = unreadyReportInterval
		}
	}
	return nil
}

// minReportIntervalFor returns the minimum time between two reports, which grows with the size of their vectors.
func minReportIntervalFor(l *LocalState) time.Duration {
	return minReportInterval * time.Duration(1+len(l.Applied)/maxLogsPerVector)
}

// remoteLogsAdvanced reports whether replication from other regions has advanced between two local states: entries were stored
// or applied, or the missing dependencies have changed.
func remoteLogsAdvanced(from, to *LocalState) bool {
	if !maps.Equal(from.MissingDeps, to.MissingDeps) {
		return true
	}
	for log, seq := range to.Stored {
		if log != to.Origin && (from.Stored[log] != seq || from.Applied[log] != to.Applied[log]) {
			return true
		}
	}
	return false
}

func (t *Tracker) buildReport() region.Report {
	t.lockForUpdate()
	defer t.mu.Unlock()
	v, l := t.lockedView(), t.local
	ready := t.checkReadiness(v).Ready
	r := region.Report{
		Origin: l.Origin, Instance: t.instanceID, Head: l.Head, Stored: l.Stored, Applied: l.Applied, AppliedEventCounts: l.AppliedEventCounts, MissingDeps: l.MissingDeps, FirstRetained: t.firstRetained,
		Ready: ready, NeedsSnapshot: t.snapshotReason(v) != "" && !v.snapshotPostponed(), Leaving: !v.leavingSince.IsZero(),
		LogUnverified: l.OwnLogState != recovery.Verified, ReplayingOwnStream: v.streamReplayPending(), MayLackHandleWrites: !v.HasAllOwnHandleWrites(),
		FreshnessRound: t.dataRecovery.ReportRound, SentAt: t.now(), Echoes: map[string]region.ReportEcho{}, Checksums: map[crdt.Origin]region.Checksum{},
		Format: format.Newest, EscrowEpoch: l.EscrowAccount.Epoch, WorldDigest: v.membershipToReport().Digest,
		Vote: t.electionState.Vote, Proposal: t.electionState.Proposal, EligibleToLead: t.electionState.EligibleToLead, ResignedTerms: t.electionState.ResignedTerms, NormalizesHandleNames: true, LeadershipProbe: t.lastProbe.ID,
		VoteWithheld: t.electionState.Vote == nil && !t.electionState.NoStoredVote, MayLackDeletions: !v.CaughtUpSinceOpen(), Decommissioning: v.decommissioningRegions(),
		ApplyStalled: v.MergeIsFailing(), Pins: v.pinsToReport(), AwaitsEntries: t.awaitsEntries(), SettingValues: t.isSettingValues(),
	}
	r.Heartbeat, t.reportNow = r.SentAt.Add(-time.Since(t.lastWriterHeartbeat)), false
	r.Indexes, r.PacksPrefs, r.LogsAwaitingDeps = t.indexes(), true, l.LogsAwaitingDeps
	for _, p := range t.voters() {
		if !p.lastSeen.IsZero() {
			r.Echoes[p.name] = t.buildReportEcho(p, r.SentAt)
		}
	}
	for log, sum := range l.Checksums {
		p := t.peer(log.Region)
		if p != nil && log.Epoch >= p.lastReport.Origin.Epoch || p == nil && log.Epoch == lastEpoch(log.Region, l.Stored) {
			// Include the logs of removed regions too. A removed region exits only after a peer's checksum confirms
			// that its log was copied.
			r.Checksums[log] = sum
		}
	}
	return r
}

// buildReportEcho builds the receipt for peer p's last status report. While earlier entries are still being stored, it
// omits the peer's process ID and round, so that the peer does not take the reported positions as final.
func (t *Tracker) buildReportEcho(p *peer, now time.Time) region.ReportEcho {
	e := region.ReportEcho{SentAt: p.lastReport.SentAt, ReceivedAt: now.Add(-time.Since(p.lastSeen)), Epoch: lastEpoch(p.name, p.stored), PreviousEpoch: p.epochBeforeRestart, LeadershipProbe: p.lastReport.LeadershipProbe}
	p.lastEchoedProbeID, e.Silent = e.LeadershipProbe, p.liveness.silent
	if v := p.lastReport.Vote; v == nil || p.highestPromisedBallot.Compare(v.Promised) > 0 {
		e.Promised = p.highestPromisedBallot
	}
	if t.lockedView().mayAcknowledgeReportRound(p) {
		p.lastAcknowledgedReportRound = reportRoundOf(p.lastReport)
		e.Instance, e.FreshnessRound = p.lastAcknowledgedReportRound.instance, p.lastAcknowledgedReportRound.round
	}
	return e
}
