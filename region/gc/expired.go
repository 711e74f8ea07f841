package gc

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/store"
)

const (
	// clockSkewMargin is the allowance for clock differences between regions in treating a record as expired.
	clockSkewMargin = time.Second
	// remoteExpiryGracePeriod is how long a region waits before it deletes an expired record whose expiry another
	// region set. Normally that other region deletes the record first.
	remoteExpiryGracePeriod = 30 * time.Second
	// maxRecordsPerStep limits the deletions that one step passes to the writer, which commits them in slices.
	// Texts are loaded completely, so maxTextBytesPerTx
	// limits them too.
	maxRecordsPerStep = 1000
)

// expiryJob deletes expired records through ordinary writes. There are three such jobs: for expiries that this region
// set, for expiries that other regions set, and for keys pinned to this region.
//
// A job must not delete a record whose TTL extension is still being replicated (expiry property 2). It therefore waits
// until all regions have applied the expiry, and until this region has applied everything that they wrote before the
// expiry time. Pinned keys need no such wait, because no other region writes them.
type expiryJob struct {
	*Collector
	name           string
	kind           store.GarbageKind
	interval       time.Duration
	pinnedKeysOnly bool          // true for the job that deletes records pinned to this region
	gracePeriod    time.Duration // the extra wait before deleting; non-zero only in the job for expiries that other regions set

	cursor            expiryCursor
	pageSize          int
	firstErrorInRound error
}

func (c *Collector) newExpiryJobs() []*expiryJob {
	return []*expiryJob{
		{Collector: c, name: "expired", kind: store.ExpiredHere, interval: time.Second},
		{Collector: c, name: "expired_remote", kind: store.ExpiredElsewhere, interval: 5 * time.Second, gracePeriod: remoteExpiryGracePeriod},
		{Collector: c, name: "expired_pinned", kind: store.ExpiredPinned, interval: time.Second, pinnedKeysOnly: true},
	}
}

// rescanIfCursorPassed schedules a rescan for a newly committed expiry if the responsible job's cursor has already passed it.
func (c *Collector) rescanIfCursorPassed(expiry store.LifecycleRow) {
	for _, j := range c.expiredRecordJobs {
		if j.cursor.hasPassed(expiry) && j.isResponsibleFor(c.Tracker.View(), expiry) {
			j.cursor.rescanWhenStableVectorChanges(expiry)
		}
	}
}

// isResponsibleFor reports whether this job, rather than another expiry job, deletes the record. That depends on
// whether the key is pinned, and on which region set the expiry.
func (j *expiryJob) isResponsibleFor(view position.View, expiry store.LifecycleRow) bool {
	if _, home := view.Pins().Find(expiry.Key); home != "" {
		return j.pinnedKeysOnly && home == j.Region
	}
	return !j.pinnedKeysOnly && (expiry.Origin.Region != j.Region) == (j.gracePeriod > 0)
}

// deletionCutoffs returns the two conditions for deleting an expired record. The record must have expired by expiredBy,
// and stable must cover the write that set its expiry. expiredBy is zero if nothing may be deleted.
func (j *expiryJob) deletionCutoffs(view position.View) (expiredBy time.Time, stable crdt.Vector) {
	if j.pinnedKeysOnly {
		return view.MedianClockTime(), view.Local().Applied
	}
	if expiredBy = view.AllWritesAppliedUntil(); expiredBy.IsZero() {
		return expiredBy, nil
	}
	return expiredBy.Add(-clockSkewMargin - j.gracePeriod), view.StableVector()
}

// blockedReason returns what the job must wait for before it can delete anything, or "" if it is not blocked.
func (j *expiryJob) blockedReason(view position.View) string {
	switch ready, why := j.Tracker.Ready(); {
	case !ready:
		return "this region to be ready: " + why
	case !j.pinnedKeysOnly && (!view.InitialSyncDone() || view.AllWritesAppliedUntil().IsZero()):
		return cmp.Or(DescribeUnreachablePeers(view), "the reports of all regions")
	}
	return ""
}

func (j *expiryJob) step(ctx context.Context) (Progress, error) {
	view := j.Tracker.View()
	if view.Local().NewestAppliedFormat < format.Deletion || j.pinnedKeysOnly && !hasPinnedKeys(view, j.Region) {
		return Progress{}, nil
	}
	if why := j.blockedReason(view); why != "" {
		return j.estimateBlockedBacklog(ctx, view, why)
	}
	until, seen := j.deletionCutoffs(view)
	span := j.cursor.nextRange(view.Pins().Digest(), until, seen)
	j.pageSize = max(j.pageSize, maxRecordsPerStep)
	page, err := j.Store.ExpiredRecords(ctx, span.after, min(span.until, region.ExpiryAt(until)), j.pageSize)
	if err != nil {
		return Progress{}, err
	}
	due, read, p := j.selectDueExpiries(ctx, view, page, seen)
	p.HasMoreSteps = j.cursor.advance(page[:read], read == len(page) && read < j.pageSize)
	j.pageSize, p.changedRows = min(2*read, maxRowsPerTx), len(due)
	if err := j.deleteRecords(ctx, due, seen); errors.Is(err, region.ErrUnavailable) && !store.IsStatementError(err) {
		p.HasMoreSteps, p.WaitsFor = false, "this region to accept writes: "+err.Error()
	} else {
		j.firstErrorInRound = cmp.Or(j.firstErrorInRound, err)
	}
	err = j.firstErrorInRound // keep reporting a failed deletion until the round ends
	if !p.HasMoreSteps {
		j.firstErrorInRound = nil
	}
	if err != nil || p.HasMoreSteps || p.WaitsFor != "" {
		return p, err
	}
	if j.pinnedKeysOnly || view.MedianClockTime().Sub(until)-j.gracePeriod < lowPriorityJobInterval {
		return Progress{}, nil
	}
	return j.estimateBlockedBacklog(ctx, view, cmp.Or(DescribeUnreachablePeers(view), "the writes of all regions to be applied here"))
}

// selectDueExpiries picks the expired records that may be deleted now from a page of the expiry index. It stops at the
// size limits of one step, and also returns how many items of the page it examined.
func (j *expiryJob) selectDueExpiries(ctx context.Context, view position.View, page []store.LifecycleRow, stable crdt.Vector) (due []store.LifecycleRow, examined int, p Progress) {
	for texts := 0; examined < len(page) && len(due) < maxRecordsPerStep && texts < maxTextBytesPerTx; examined++ {
		switch expiry := page[examined]; {
		case !j.isResponsibleFor(view, expiry):
		case stable[expiry.Origin] < expiry.Seq:
			j.cursor.rescanWhenStableVectorChanges(expiry)
		default:
			due = append(due, expiry)
			p.AddBacklogItem(expiredSince(expiry))
			if expiry.Class == region.Text {
				size, err := j.Store.PreloadTexts(ctx, expiry.Key)
				if err != nil { // end the batch here; deleting the text will load it again and report the error
					size = maxTextBytesPerTx
				}
				texts += size
			}
		}
	}
	return due, examined, p
}

// deleteRecords deletes the given expired records, unless their expiry has changed. Failed deletions are retried in the
// next round.
func (j *expiryJob) deleteRecords(ctx context.Context, due []store.LifecycleRow, stable crdt.Vector) (failure error) {
	writes := make([]region.Write, len(due))
	for i, expiry := range due {
		writes[i] = region.Write{Op: region.ExpireRecord, RecordClass: expiry.Class, Key: expiry.Key, Value: expiry.Value, BaseVersion: stable}
	}
	_, errs := j.Writer.DoInBackground(ctx, writes)
	for i, err := range errs {
		if err != nil {
			j.cursor.rescanNextRound(due[i])
			failure = cmp.Or(failure, err)
		}
	}
	return failure
}

func (j *expiryJob) estimate(ctx context.Context) (all, collectable int, err error) {
	view := j.Tracker.View()
	q := store.GarbageQuery{Kind: j.kind, Pins: view.Pins(), Now: view.MedianClockTime()}
	q.Cutoff, q.Stable = j.deletionCutoffs(view)
	return j.Store.EstimateGarbage(ctx, q)
}

// estimateBlockedBacklog reports what a blocked job waits for, if one page of the oldest expired records has any of its own.
func (j *expiryJob) estimateBlockedBacklog(ctx context.Context, view position.View, why string) (p Progress, err error) {
	page, err := j.Store.ExpiredRecords(ctx, store.LifecycleRow{}, region.ExpiryAt(view.MedianClockTime()), rowsPerScanPage)
	for _, expiry := range slices.DeleteFunc(page, func(e store.LifecycleRow) bool { return !j.isResponsibleFor(view, e) }) {
		p.AddBacklogItem(expiredSince(expiry))
		p.WaitsFor = why
	}
	return p, err
}

// expiredSince returns the time of an expiry, or the time when it was set if that is later.
func expiredSince(expiry store.LifecycleRow) time.Time {
	at, _ := region.Expiry(expiry.Value).Time()
	if set := expiry.Stamp.Time(); set.After(at) {
		return set
	}
	return at
}

// hasPinnedKeys reports whether any prefix is pinned to the named region.
func hasPinnedKeys(view position.View, regionName string) bool {
	return slices.Contains(slices.Collect(maps.Values(view.Pins())), regionName)
}
