package position

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

func (v View) snapshotPostponed() bool { return v.at.Before(v.data.GapSince) }

// mayStopServing reports whether the region may stop serving clients in order to install a snapshot. Another region
// must be serving, and must not be about to stop too.
//
// Regions that need a snapshot at the same time go in name order, after a delay in which each learns of the others.
//
// If all reachable peers are being decommissioned, none of them needs to serve. They are waiting for this region to
// take their data, so waiting for them would deadlock.
func (v View) mayStopServing() bool {
	reachable := v.peersWhere(v.reachable)
	serves := len(reachable) > 0 && !slices.ContainsFunc(reachable, func(p *peer) bool { return !p.report.Leaving })
	for _, p := range reachable {
		if !p.report.Ready {
			continue
		}
		if p.report.NeedsSnapshot && (p.name < v.self || v.snapshotPostponed()) {
			return false
		}
		serves = true
	}
	return serves && (v.snapshotPostponed() || v.at.Sub(v.data.GapSince) >= ReportTimeout)
}

// findGap looks for an entry that is missing here and that no reachable peer still has in its log.
func (v View) findGap() recovery.Gap {
	unstored := v.storedOnlyByPeers()
	if len(unstored) == 0 {
		return recovery.Gap{}
	}
	if former := v.ownEndedLogs(unstored); v.databaseEmpty() && len(former) > 0 {
		return recovery.Gap{Reason: fmt.Sprintf("this database is empty, and the region had written %s", former)}
	}
	for _, log := range unstored.Origins() {
		next := v.local.Stored[log] + 1
		if log != v.local.Origin && !slices.ContainsFunc(v.peers, func(p *peer) bool { return v.canServe(p, log, next) }) {
			return recovery.Gap{Reason: fmt.Sprintf("no reachable region keeps entry %d of %s", next, log), First: region.Position{Origin: log, Seq: next}}
		}
	}
	return recovery.Gap{}
}

// donors returns the reachable peers whose snapshots contain the entries that this region lacks. Ready peers come
// first, and then the nearest. A peer that needs a snapshot itself qualifies, because two regions may each lack the
// other's log.
func (v View) donors() []string {
	eligible := v.peersWhere(func(p *peer) bool { return v.reachable(p) && v.closesGap(p) })
	slices.SortStableFunc(eligible, func(a, b *peer) int {
		switch {
		case a.report.Ready == b.report.Ready:
			return cmp.Compare(a.clock.rtt, b.clock.rtt)
		case a.report.Ready:
			return -1
		default:
			return 1
		}
	})
	return peerNames(eligible)
}

// closesGap reports whether a snapshot of p contains the entries that are missing here.
func (v View) closesGap(p *peer) bool {
	if at := v.data.Gap.First; at.Seq > 0 {
		return p.report.Stored[at.Origin] >= at.Seq
	}
	for log, seq := range p.report.Stored {
		if log != v.local.Origin && seq > v.local.Stored[log] {
			return true
		}
	}
	return false
}
