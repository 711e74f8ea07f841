package position

import (
	"fmt"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// maxRetryInterval is the longest expected time between two attempts at a failing merge. After that long without
// another failure the stall counts as over, because no peer is sending those entries any more.
const maxRetryInterval = time.Minute

// mergeStall describes a period in which merging peers' log entries keeps failing. The stall ends when the entries that
// failed first are stored and applied. Other successful merges do not end it, because they may concern other logs.
type mergeStall struct {
	first, last     time.Time // the times of the first and the last failure
	err             string    // the error of the last failure
	stored, applied crdt.Vector
	withdrawn       bool // whether the region has stopped serving because of the stall
}

func (s *mergeStall) resolvedBy(stored, applied crdt.Vector) bool {
	return stored.Covers(s.stored) && applied.Covers(s.applied)
}

// MergeFailed records that the writer could not store and apply the logs up to these positions.
func (t *Tracker) MergeFailed(stored, applied crdt.Vector, err error) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	v := t.lockedView()
	if !v.MergeFails() {
		t.stall = mergeStall{first: v.at, stored: stored, applied: applied, withdrawn: t.stall.withdrawn}
	}
	t.stall.last, t.stall.err = v.at, oneLine(err)
	t.broadcastStatus()
}

// MergeFails reports whether a merge has failed, and has not succeeded since.
func (v View) MergeFails() bool {
	return v.at.Sub(v.stall.last) < maxRetryInterval && !v.stall.resolvedBy(v.local.Stored, v.local.Applied)
}

// WhyStalled returns the database's error if merges have kept failing for ReportTimeout, and "" otherwise.
func (v View) WhyStalled() string {
	if !v.MergeFails() || v.stall.last.Sub(v.stall.first) < ReportTimeout {
		return ""
	}
	return fmt.Sprintf("the writes of other regions could not be merged for %s: %s", v.at.Sub(v.stall.first).Round(time.Second), v.stall.err)
}

// healthyPeersSuffice reports whether a majority of the reporting peers could take over this region's clients: they are
// ready, are not stalled, and have merged the entries that fail here.
//
// One such peer is not enough. An entry that fails everywhere is still present in the region that wrote it, and all
// clients would move to that one region.
func (v View) healthyPeersSuffice() bool {
	healthy := v.peersWhere(func(p *peer) bool {
		return v.isReporting(p) && p.report.Ready && !p.report.ApplyStalled && v.stall.resolvedBy(p.report.Stored, p.report.Applied)
	})
	return 2*len(healthy) > len(v.peersWhere(v.isReporting))
}

// updateWithdrawal takes the region out of service while its merges keep failing and most peers are healthy. It returns
// the reason, or "" if the region may serve. When merges succeed again, the region must catch up before it serves. A
// full disk does not take the region out of service, because reads still work.
func (t *Tracker) updateWithdrawal(v View) string {
	why := v.WhyStalled()
	if why == "" && t.stall.withdrawn {
		t.markStale("merging has resumed")
	}
	t.stall.withdrawn = why != "" && !t.data.AllowStale && !t.local.DiskFull && v.healthyPeersSuffice()
	if !t.stall.withdrawn {
		return ""
	}
	return why
}
