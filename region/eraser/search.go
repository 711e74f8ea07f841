package eraser

import (
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/handles"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/store"
)

const (
	// recordsPerPage limits the records that one step deletes. textsPerPage is lower, because texts are loaded
	// completely.
	recordsPerPage, textsPerPage = 250, 25
	conflictsPerPage             = 10_000
	// maxConcurrentHandleReleases limits the handles that are released concurrently, and handleReleaseTimeout how long each release
	// waits for peers.
	maxConcurrentHandleReleases, handleReleaseTimeout = 64, 3 * time.Second
)

// erasureSearch finds and deletes the data that matches one page of erasures.
type erasureSearch struct {
	*Eraser
	erasures          []store.Erasure
	erasureIDs        []string
	subjects          region.ErasureIndex
	keyRanges         region.ErasureRanges
	viewAtSearchStart position.View // the replication state of all regions when the search began

	remainingClasses    []region.Class      // the classes that remain to be searched by key
	claimantSearchDone  bool                // true once the handles (unique names) have been searched by holder as well as by name
	lastMatch           region.ErasureMatch // the last record or handle found, from which the next page continues
	erasuresWithMatches map[string]bool     // the IDs of the erasures for which data was found
}

func (r *deletionStageJob) newSearch(page []store.Erasure) *erasureSearch {
	s, all := &erasureSearch{Eraser: r.Eraser, erasures: page, viewAtSearchStart: r.Tracker.View(), erasuresWithMatches: map[string]bool{}}, region.Subject{}
	for _, e := range page {
		s.erasureIDs, r.visitedErasures[e.ID] = append(s.erasureIDs, e.ID), true
		s.subjects.Add(e.ID, e.Subject)
		all.Prefixes, all.Keys = append(all.Prefixes, e.Prefixes...), append(all.Keys, e.Keys...)
	}
	s.keyRanges, s.remainingClasses = all.KeyRanges(), erasableClasses()
	return s
}

// erasableClasses returns the classes from which an erasure deletes data.
func erasableClasses() []region.Class {
	return slices.DeleteFunc(region.Classes(), func(class region.Class) bool { return class == region.Stock })
}

// step deletes the next page of matching records, handles or conflicts. After the last page, it marks the deletion
// stage as finished for each erasure whose searches have been empty for long enough; see emptySearchStreak.
func (s *erasureSearch) step(ctx context.Context) (done bool, err error) {
	if len(s.remainingClasses) > 0 {
		return false, s.deleteRecords(ctx, s.remainingClasses[0])
	}
	if !s.claimantSearchDone {
		return false, s.releaseHandlesByClaimant(ctx)
	}
	switch n, err := s.Store.EraseConflicts(ctx, s.erasureIDs, s.conflictKeyRanges(), conflictsPerPage); {
	case errors.Is(err, region.ErrErasureStageChanged): // an erasure has moved to its next stage, so abandon this search
		return true, nil
	case err != nil || n == conflictsPerPage:
		return false, err
	}
	after := s.Tracker.View()
	var writes []region.Write
	for _, e := range s.erasures {
		if s.erasuresWithMatches[e.ID] || after.DatabaseRollbackCount() != s.viewAtSearchStart.DatabaseRollbackCount() {
			delete(s.emptySearchStreaks, e.ID)
		} else if s.emptySearchStreaks[e.ID] = s.emptySearchStreaks[e.ID].afterEmptySearch(s.viewAtSearchStart, after); s.emptySearchStreaks[e.ID].isConclusive() {
			writes = append(writes, writesToAdvanceStage(after, e, after.Local().Applied)...)
		}
	}
	return true, s.commitWrites(ctx, writes)
}

// deleteRecords deletes the next page of matching records of class. Failed deletions are retried in the next round.
func (s *erasureSearch) deleteRecords(ctx context.Context, class region.Class) error {
	limit, remove := recordsPerPage, s.commitWrites
	switch class {
	case region.Text:
		limit = textsPerPage
	case region.Handle:
		remove = s.releaseHandles
	}
	page, err := s.Store.FindErasable(ctx, class, s.keyRanges, s.lastMatch.Key, limit)
	if err != nil {
		return err
	}
	if len(page) < limit {
		s.remainingClasses, s.lastMatch = s.remainingClasses[1:], region.ErasureMatch{}
	} else {
		s.lastMatch = page[len(page)-1]
	}
	return remove(ctx, s.removalWrites(class, page))
}

// releaseHandlesByClaimant releases the next page of handles (unique names) whose holder is being erased.
func (s *erasureSearch) releaseHandlesByClaimant(ctx context.Context) error {
	page, err := s.Store.HandlesByClaimant(ctx, s.keyRanges.Claimants, s.lastMatch, recordsPerPage)
	if err != nil {
		return err
	}
	if s.claimantSearchDone = len(page) < recordsPerPage; !s.claimantSearchDone {
		s.lastMatch = page[len(page)-1]
	}
	return s.releaseHandles(ctx, s.removalWrites(region.Handle, page))
}

// conflictKeyRanges returns the key ranges whose conflict records the erasures must delete.
//
// Other regions do not reveal which of their pinned keys are being erased. To be safe, the result therefore covers all
// handles (unique names) under those regions' pinned prefixes.
func (s *erasureSearch) conflictKeyRanges() region.ErasureRanges {
	var unknown region.Subject
	for prefix, home := range s.viewAtSearchStart.Pins() {
		if home != s.viewAtSearchStart.Local().Origin.Region {
			unknown.Prefixes = append(unknown.Prefixes, prefix)
		}
	}
	more := unknown.KeyRanges()
	return region.ErasureRanges{Keys: s.keyRanges.Keys, HandleNames: slices.Concat(s.keyRanges.HandleNames, more.HandleNames), Claimants: slices.Concat(s.keyRanges.Claimants, more.Claimants)}
}

// removalWrites returns the writes that delete the records, or release the handles, in a page of search results. It
// also notes which erasures still had matches, so that they are not marked as finished.
func (s *erasureSearch) removalWrites(class region.Class, page []region.ErasureMatch) (writes []region.Write) {
	for _, left := range page {
		ids := s.subjects.MatchingIDs(class, left.Key, left.Claimant)
		for _, id := range ids {
			s.erasuresWithMatches[id] = true
			delete(s.emptySearchStreaks, id)
		}
		switch {
		case !left.NeedsDeletion || len(ids) == 0:
		case class == region.Handle:
			writes = append(writes, region.Write{Op: region.ReleaseHandle, Key: left.Key, Value: left.Claimant, ErasureID: ids[0]})
		default:
			writes = append(writes, region.Write{Op: region.DeleteRecord, RecordClass: class, Key: left.Key, ErasureID: ids[0]})
		}
	}
	return writes
}

// releaseHandles releases the erased handles (unique names) in this region's shards. Other regions normally release
// those in their own shards.
//
// The exception is a handle whose name or holder has a pinned prefix. Only this region knows that it is being erased,
// so this region releases it through the shard's owner. Rejected releases are retried in the next round.
func (s *erasureSearch) releaseHandles(ctx context.Context, writes []region.Write) error {
	pins, peers := s.Tracker.View().Pins(), handles.AckOptions{Timeout: handleReleaseTimeout}
	var all errgroup.Group
	all.SetLimit(maxConcurrentHandleReleases)
	for _, w := range writes {
		all.Go(func() error {
			switch {
			case s.Handles.Owns(w.Key):
				_, _ = s.Handles.ClaimOrRelease(ctx, w, peers)
			case w.Value != "" && (pins.IsPinned(region.Profile, w.Key) || pins.IsPinned(region.Profile, w.Value+"/")):
				_, _ = s.Handles.CommitBatch(ctx, region.Write{Op: region.AtomicBatch, BatchWrites: []region.Write{w}}, peers)
			}
			return nil
		})
	}
	return all.Wait()
}
