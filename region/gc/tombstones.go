package gc

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// tombstoneJob deletes the tombstones of records whose deletion every region has applied (I7).
type tombstoneJob struct {
	worker
	after     region.Ref // the last record that the current round has scanned
	watermark *watermark // the watermark of the current round so far; nil before the first page
	backlog   Progress   // the tombstones that the round could not delete
}

// step processes the next page of tombstones. Nothing can be deleted while a peer is unreachable, so the round then
// ends after one page.
func (j *tombstoneJob) step(ctx context.Context) (Progress, error) {
	if j.watermark == nil {
		j.after, j.watermark, j.backlog = region.Ref{}, newWatermark(j.Tracker.View()), Progress{}
	}
	page, err := j.Store.RecordTombstones(ctx, j.after, j.rowLimit)
	if err != nil {
		return j.backlog, err
	}
	if len(page) == 0 {
		j.tombstoneWatermark.Store(j.watermark)
		j.watermark = nil
		return j.backlog, nil
	}
	view := j.Tracker.View()
	horizon := state.Horizon{Stable: view.Stable(), MinClock: crdt.StampAt(view.EarliestClock())}
	if !view.AllReporting() {
		horizon.Stable = nil
	}
	due := j.selectDue(page, view, horizon)
	if horizon.Stable == nil {
		j.watermark = nil
		return j.backlog, nil
	}
	if err = errors.Join(j.reclaimExpiries(ctx, page, horizon), j.drop(ctx, due, horizon)); err != nil {
		horizon.Stable = nil
	}
	j.after, j.watermark.upTo = page[len(page)-1].Ref, position.VectorMin(j.watermark.upTo, horizon.Stable)
	return j.continueRound(j.backlog, len(due)), err
}

// selectDue returns the records in page that have a tombstone covered by horizon, and counts the other tombstones as
// backlog.
func (j *tombstoneJob) selectDue(page []store.LifecyclePart, view position.View, horizon state.Horizon) (due []region.Ref) {
	for _, part := range page {
		switch tombstone := state.TombstoneOf(part.Name, part.Register); {
		case strings.HasPrefix(part.Name, state.HiddenPart): // hiddenJob deletes these rows
		case horizon.Covers(tombstone):
			due = append(due, part.Ref)
		case part.Name != state.ExpiresPart: // the stamp of a removed expiry does not say when it was removed
			j.backlog.addBlocked(view, tombstone)
		default:
			j.backlog.Backlog++
		}
	}
	return slices.Compact(due)
}

// reclaimExpiries removes the expiry of each record that a write of this region has emptied, once that write is stable.
func (j *tombstoneJob) reclaimExpiries(ctx context.Context, page []store.LifecyclePart, horizon state.Horizon) error {
	var writes []region.Write
	for _, part := range page {
		if part.Name == state.EmptiedPart && horizon.Covers(part.Meta) {
			writes = append(writes, region.Write{Op: region.ReclaimExpiry, RecordClass: part.Class, Key: part.Key, Seen: horizon.Stable})
		}
	}
	for some := range slices.Chunk(writes, maxRecordsPerStep) {
		_, errs := j.Writer.DoAll(ctx, some)
		if err := cmp.Or(errs...); err != nil && (!errors.Is(err, region.ErrUnavailable) || store.IsStatementError(err)) { // temporary rejections are retried in the next round
			return err
		}
	}
	return nil
}

// drop deletes the tombstones of the records in refs. Some tombstones must be kept for hidden rows or delayed writes,
// so j.watermark is lowered to exclude them.
func (j *tombstoneJob) drop(ctx context.Context, refs []region.Ref, horizon state.Horizon) error {
	rows := state.NewRows()
	for _, ref := range refs {
		rows.AddCollectionReads(ref)
	}
	return j.transact(ctx, rows, func(tx *state.Tx) (floor crdt.Stamp, changes int) {
		for _, ref := range refs {
			floor = max(floor, tx.CollectTombstones(ref, horizon))
			lifecycle := rows.Lifecycles[ref.Class][ref.Key].New
			for _, kept := range slices.Concat(lifecycle.LastDeletion, lifecycle.LastExpiryDeletion) {
				if ref.Class == region.Prefs && len(lifecycle.HiddenUpTo) > 0 || horizon.AwaitsLateWrites(kept) {
					j.watermark.upTo = j.watermark.upTo.Clone()
					j.watermark.upTo[kept.Origin] = min(j.watermark.upTo[kept.Origin], kept.Seq-1)
				}
			}
		}
		return floor, len(refs)
	})
}

// addBlocked counts a tombstone that cannot be deleted yet. If it is the oldest so far, WaitsFor is set to what blocks
// it.
func (p *Progress) addBlocked(view position.View, tombstone crdt.Meta) {
	oldest := p.Oldest
	if p.Add(tombstone.Stamp.Time()); p.Oldest.Equal(oldest) {
		return
	}
	p.WaitsFor = DescribeUnreachable(view)
	switch peer := view.PeerDelaying(crdt.Vector{tombstone.Origin: tombstone.Seq}); {
	case p.WaitsFor != "":
	case peer != "":
		p.WaitsFor = "region " + peer
	default:
		p.WaitsFor = "the clocks of all regions to pass the time of the deletion"
	}
}

// DescribeUnreachable formats the unreachable peers for Progress.WaitsFor. It returns "" if there are none.
func DescribeUnreachable(view position.View) string { return DescribeRegions(view.UnavailablePeers()) }

// DescribeRegions formats region names for Progress.WaitsFor. It returns "" if names is empty.
func DescribeRegions(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return "region " + strings.Join(names, " and region ")
}

// watermark is the result of a round: all garbage of the entries that upTo covers has been deleted.
type watermark struct {
	upTo         crdt.Vector
	replacements uint64 // the value of position.View.Replacements when the round began
}

func newWatermark(view position.View) *watermark {
	return &watermark{view.Local().Applied, view.Replacements()}
}

// Collected returns a vector that covers the entries whose tombstones and hidden rows this database has deleted. An erasure waits for
// it (I17). Tombstones that are stamped ahead of a region's clock may remain.
func (c *Collector) Collected() crdt.Vector {
	tombstones, hidden, replaced := c.tombstoneWatermark.Load(), c.hiddenWatermark.Load(), c.Tracker.Replacements()
	if tombstones == nil || hidden == nil || tombstones.replacements != replaced || hidden.replacements != replaced {
		return nil
	}
	return position.VectorMin(tombstones.upTo, hidden.upTo)
}
