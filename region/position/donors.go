package position

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// maxWaitForIndexBuilds is how long a region may put off a snapshot in order to serve an index. Its data grows stale
// meanwhile, as in a partition.
const maxWaitForIndexBuilds = 10 * time.Minute

func (v View) snapshotPostponed() bool { return v.monotonicNow.Before(v.dataRecovery.GapSince) }

// mayStopServingForSnapshot reports whether the region may stop serving clients to install a snapshot. Another region
// must keep serving, so regions that need a snapshot take turns in name order.
//
// The exception is when all reachable peers are leaving. They wait for this region, so waiting for them would deadlock.
func (v View) mayStopServingForSnapshot(indexes map[string]bool) bool {
	for name, complete := range indexes {
		if complete && v.awaitsIndexBuild(name) {
			return false
		}
	}
	reachable := v.peersWhere(v.reachable)
	serves := len(reachable) > 0 && !slices.ContainsFunc(reachable, func(p *peer) bool { return !p.lastReport.Leaving })
	for _, p := range reachable {
		if !p.lastReport.Ready {
			continue
		}
		if p.lastReport.NeedsSnapshot && (p.name < v.self || v.snapshotPostponed()) {
			return false
		}
		serves = true
	}
	return serves && (v.snapshotPostponed() || v.monotonicNow.Sub(v.dataRecovery.GapSince) >= ReportTimeout)
}

// awaitsIndexBuild reports whether the region should keep its copy of an index, which a snapshot would discard, because
// no peer serves the index yet and one is going to. A peer that does not report the index counts as neither.
func (v View) awaitsIndexBuild(name string) bool {
	expected := false
	for _, p := range v.peersWhere(v.reachable) {
		complete, declared := p.lastReport.Indexes[name]
		if complete && p.lastReport.Ready {
			return false
		}
		expected = expected || declared && !p.lastReport.Leaving
	}
	return expected && v.monotonicNow.Sub(v.dataRecovery.GapSince) < maxWaitForIndexBuilds
}

// findLogGap looks for an entry that is missing here and that no reachable peer still has in its log.
func (v View) findLogGap() recovery.LogGap {
	unstored := v.positionsWherePeersAreAhead()
	if len(unstored) == 0 {
		return recovery.LogGap{}
	}
	if former := v.ownEndedLogs(unstored); v.databaseEmpty() && len(former) > 0 {
		return recovery.LogGap{Reason: fmt.Sprintf("this database is empty, and the region had written %s", former)}
	}
	for _, log := range unstored.Origins() {
		next := v.local.Stored[log] + 1
		if log != v.local.Origin && !slices.ContainsFunc(v.peers, func(p *peer) bool { return v.canServeEntry(p, log, next) }) {
			return recovery.LogGap{Reason: fmt.Sprintf("no reachable region keeps entry %d of %s", next, log), FirstMissing: region.Position{Origin: log, Seq: next}}
		}
	}
	return recovery.LogGap{}
}

// snapshotDonors returns the reachable peers whose snapshots contain the entries that this region lacks. Ready peers come
// first, and then the nearest. A peer that needs a snapshot itself qualifies, because two regions may each lack the
// other's log.
func (v View) snapshotDonors() []string {
	eligible := v.peersWhere(func(p *peer) bool { return v.reachable(p) && v.peerCanFillLogGap(p) })
	slices.SortStableFunc(eligible, func(a, b *peer) int {
		switch {
		case a.lastReport.Ready == b.lastReport.Ready:
			return cmp.Compare(a.clock.rtt, b.clock.rtt)
		case a.lastReport.Ready:
			return -1
		default:
			return 1
		}
	})
	return peerNames(eligible)
}

// peerCanFillLogGap reports whether a snapshot of p contains the entries that are missing here.
func (v View) peerCanFillLogGap(p *peer) bool {
	if at := v.dataRecovery.Gap.FirstMissing; at.Seq > 0 {
		return p.lastReport.Stored[at.Origin] >= at.Seq
	}
	for log, seq := range p.lastReport.Stored {
		if log != v.local.Origin && seq > v.local.Stored[log] {
			return true
		}
	}
	return false
}
