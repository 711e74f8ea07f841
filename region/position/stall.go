package position

import (
	"fmt"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// maxMergeRetryInterval is the longest expected pause between retries of a failing merge. After a longer pause, the
// entries are evidently no longer being sent, and the stall is over.
const maxMergeRetryInterval = time.Minute

// mergeStall describes a period in which merging peers' log entries keeps failing. The stall ends when the entries that
// failed first are stored and applied. Other successful merges do not end it, because they may concern other logs.
type mergeStall struct {
	firstFailureAt, lastFailureAt time.Time // the times of the first and the last failure
	err                           string    // the error of the last failure
	failedToStore, failedToApply  crdt.Vector
	stoppedServing                bool // whether the region has stopped serving because of the stall
}

func (s *mergeStall) resolvedBy(stored, applied crdt.Vector) bool {
	return stored.Covers(s.failedToStore) && applied.Covers(s.failedToApply)
}

// RecordMergeFailure records that the writer could not store and apply the logs up to these positions.
func (t *Tracker) RecordMergeFailure(stored, applied crdt.Vector, err error) {
	t.lockForUpdate()
	defer t.mu.Unlock()
	v := t.lockedView()
	if !v.MergeIsFailing() {
		t.stall = mergeStall{firstFailureAt: v.monotonicNow, failedToStore: stored, failedToApply: applied, stoppedServing: t.stall.stoppedServing}
	}
	t.stall.lastFailureAt, t.stall.err = v.monotonicNow, errorOnOneLine(err)
	t.broadcastStatusChange()
}

// MergeIsFailing reports whether a merge has failed, and has not succeeded since.
func (v View) MergeIsFailing() bool {
	return v.monotonicNow.Sub(v.stall.lastFailureAt) < maxMergeRetryInterval && !v.stall.resolvedBy(v.local.Stored, v.local.Applied)
}

func (v View) mergeHasStalled() bool {
	return v.MergeIsFailing() && v.stall.lastFailureAt.Sub(v.stall.firstFailureAt) >= ReportTimeout
}

// WhyMergeStalled returns the database's error if merges have kept failing for ReportTimeout, and "" otherwise.
func (v View) WhyMergeStalled() string {
	if !v.mergeHasStalled() {
		return ""
	}
	return fmt.Sprintf("the writes of other regions could not be merged for %s: %s", v.monotonicNow.Sub(v.stall.firstFailureAt).Round(time.Second), v.stall.err)
}

// CannotMerge reports whether the region's data is growing stale, because its database takes no writes or keeps refusing
// those of peers.
func (v View) CannotMerge() bool {
	return v.local != nil && v.local.DiskFull || v.mergeHasStalled()
}

// CannotMerge is like View.CannotMerge, but does not copy the state. It is called for every response.
func (t *Tracker) CannotMerge() bool {
	return readState(t, func(s *trackerState) bool { return View{trackerState: s, monotonicNow: time.Now()}.CannotMerge() })
}

// mostPeersHealthy reports whether most reporting peers are ready, and have merged the entries that fail here. Only
// then may this region stop serving. Otherwise one bad entry could stop every region except its author.
func (v View) mostPeersHealthy() bool {
	healthy := v.peersWhere(func(p *peer) bool {
		return v.isReporting(p) && p.lastReport.Ready && !p.lastReport.ApplyStalled && v.stall.resolvedBy(p.lastReport.Stored, p.lastReport.Applied)
	})
	return 2*len(healthy) > len(v.peersWhere(v.isReporting))
}

// stopServingIfStalled takes the region out of service while its merges keep failing and most peers are healthy. It returns
// the reason, or "" if the region may serve. When merges succeed again, the region must catch up before it serves. A
// full disk does not take the region out of service, because reads still work.
func (t *Tracker) stopServingIfStalled(v View) string {
	why := v.WhyMergeStalled()
	if why == "" && t.stall.stoppedServing {
		t.markStale("merging has resumed")
	}
	t.stall.stoppedServing = why != "" && !t.dataRecovery.AllowStale && !t.local.DiskFull && v.mostPeersHealthy()
	if !t.stall.stoppedServing {
		return ""
	}
	return why
}
