package gc

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

const (
	// parkingDelay is how long after its expiry a record's entries are parked. It is normally deleted before that.
	parkingDelay = 5 * time.Second
	// recordsPerParkingStep limits the expiries that one step examines.
	recordsPerParkingStep = 500
	// maxParkedTags is the size of the largest set whose entries are parked. One transaction must move them all back.
	maxParkedTags = 32
	// maxLateExpiries bounds the memory of lateExpiries.
	maxLateExpiries = 50_000
)

// parkingJob moves the index entries of expired records out of the way of queries (see index.Entry.Parked) while their
// deletion waits for another region. Indexes are local, so this needs no peer.
type parkingJob struct {
	*indexJob
	scanned index.Catalog        // the indexes for which the scan of expiries began
	after   store.LifecycleRow   // the position of that scan
	pending []store.LifecycleRow // expiries that were found, and whose entries are still to be parked
}

func (j *parkingJob) step(ctx context.Context) (Progress, error) {
	if ready, _ := j.Tracker.Ready(); !ready { // The region may not know the clocks of its peers yet.
		return Progress{}, nil
	}
	view := j.Tracker.View()
	now := view.MedianClockTime()
	for _, ix := range j.completeIndexes() {
		if err := j.reviewParked(ctx, ix, now); err != nil {
			return Progress{}, err
		}
	}
	indexes, cutoff := j.completeIndexes(), now.Add(-parkingDelay)
	if len(indexes) == 0 || view.AllWritesAppliedUntil().After(cutoff) {
		j.lateExpiries.take("")
		*j = parkingJob{indexJob: j.indexJob}
		return Progress{}, nil
	}
	more, err := j.findExpiries(ctx, indexes, cutoff)
	if err != nil {
		return Progress{}, err
	}
	page := j.pending[:min(len(j.pending), recordsPerParkingStep)]
	for _, ix := range indexes {
		if err := j.park(ctx, ix, page); err != nil {
			return Progress{}, err
		}
	}
	j.pending = j.pending[len(page):]
	p := j.progressWithMoreSteps(Progress{}, len(j.pending))
	p.HasMoreSteps = more || len(j.pending) > 0
	return p, nil
}

func (j *parkingJob) completeIndexes() index.Catalog {
	return slices.DeleteFunc(slices.Clone(j.db.Indexes()), func(ix index.Stored) bool { return ix.Stale || !ix.Build.Done })
}

// reviewParked clears ix.ParkedUpTo once all records that it covers are gone. If the clock was set back so far that
// some may be live again, it has the index rebuilt.
func (j *parkingJob) reviewParked(ctx context.Context, ix index.Stored, now time.Time) error {
	if ix.ParkedUpTo == "" || ix.ParkedUpTo.Passed(now) && len(j.scanned) > 0 { // Deletions are blocked during a scan.
		return nil
	}
	switch left, err := j.Store.ExpiredRecords(ctx, store.LifecycleRow{}, ix.ParkedUpTo, 1); {
	case err != nil:
		return err
	case len(left) == 0:
		ix.ParkedUpTo = ""
	case ix.ParkedUpTo.Passed(now):
		return nil
	default:
		j.Logger.Warn("an index must be rebuilt, because the clock was set back and expired records are live again", "index", ix.Name)
		ix.Stale = true
	}
	return j.commit(ctx, index.Change{Stored: ix, Park: true}, nil)
}

// findExpiries fills j.pending, if that is empty, with expiries up to cutoff. It reports whether there may be more.
func (j *parkingJob) findExpiries(ctx context.Context, indexes index.Catalog, cutoff time.Time) (more bool, err error) {
	if len(j.pending) > 0 {
		return true, nil
	}
	late, complete := j.lateExpiries.take(region.ExpiryAt(cutoff))
	sameIndexes := slices.EqualFunc(indexes, j.scanned, func(a, b index.Stored) bool { return a.ID == b.ID })
	clockSetBack := region.Expiry(j.after.Value) > region.ExpiryAt(cutoff.Add(parkingDelay))
	if !complete || !sameIndexes || clockSetBack {
		j.scanned, j.after, late = indexes, store.LifecycleRow{}, nil
	}
	page, err := j.Store.ExpiredRecords(ctx, j.after, region.ExpiryAt(cutoff), recordsPerParkingStep)
	if len(page) > 0 {
		j.after = page[len(page)-1]
	}
	j.pending = append(late, page...)
	return len(page) == recordsPerParkingStep, err
}

// park parks the entries that the given records have in ix. The writer reads each expiry again, and so spares a record
// that has been extended meanwhile.
func (j *parkingJob) park(ctx context.Context, ix index.Stored, expiries []store.LifecycleRow) error {
	var sources []index.SourceRow
	for _, expiry := range expiries {
		if expiry.Class != ix.Class || !ix.Covers(expiry.Key) {
			continue
		}
		rows, err := j.rowsToPark(ctx, expiry.Ref)
		if err != nil {
			return err
		}
		sources, ix.ParkedUpTo = append(sources, rows...), max(ix.ParkedUpTo, region.Expiry(expiry.Value))
	}
	for chunk := range slices.Chunk(sources, j.rowLimit) {
		if err := j.commit(ctx, index.Change{Stored: ix, Park: true}, chunk); err != nil {
			return err
		}
	}
	return nil
}

// rowsToPark returns the rows from which a record's entries are derived, or none if it is too large a set.
func (j *parkingJob) rowsToPark(ctx context.Context, ref region.Ref) (rows []index.SourceRow, err error) {
	if ref.Class != region.Tags {
		return []index.SourceRow{{Key: ref.Key}}, nil
	}
	tags, err := j.Store.ListRecordMembers(ctx, ref.Class, []string{ref.Key}, state.Member{}, maxParkedTags+1)
	if len(tags) > maxParkedTags {
		return nil, err
	}
	for _, tag := range tags {
		rows = append(rows, index.SourceRow{Key: tag.Key, Member: tag.Name})
	}
	return rows, err
}

// lateExpiries collects the expired records that commits leave unparked behind the scan of parkingJob. That happens
// when a client sets an expiry in the past, or a write is merged after its record has expired.
type lateExpiries struct {
	mu     sync.Mutex
	cutoff region.Expiry // the scan has passed no later expiry; "" if there is no scan
	found  []store.LifecycleRow
}

func (l *lateExpiries) addCommit(rows *state.Rows) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cutoff == "" || rows.IndexChange != nil {
		return
	}
	for class, lifecycles := range rows.Lifecycles {
		for key, cell := range lifecycles {
			if expiry := cell.New.Expires(); expiry != "" && expiry <= l.cutoff && len(l.found) < maxLateExpiries {
				late := store.LifecycleRow{Ref: region.Ref{Class: class, Key: strings.Clone(key)}}
				late.Value = strings.Clone(string(expiry)) // The originals may point into the buffer of a log entry.
				l.found = append(l.found, late)
			}
		}
	}
}

// take removes and returns the collected expiries, and sets the cutoff for later commits. complete is false if some may
// have been left out.
func (l *lateExpiries) take(cutoff region.Expiry) (found []store.LifecycleRow, complete bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	found, l.found, l.cutoff = l.found, nil, cutoff
	return found, len(found) < maxLateExpiries
}
