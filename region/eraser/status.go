package eraser

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/store"
)

// Status returns this region's view of the progress of the erasure id. known is false if the region has no record of
// it.
func (e *Eraser) Status(ctx context.Context, id string) (s region.ErasureStatus, known bool, err error) {
	row, err := e.Store.Erasure(ctx, id)
	if err != nil || row.Erasure == nil {
		return s, false, err
	}
	s = region.ErasureStatus{ID: id, Status: "done", Matched: row.Matched, Warning: row.Matched.Warning()}
	if row.Stage == region.StageErased {
		return s, true, nil
	}
	view := e.Tracker.View()
	s.Status, s.Stage, s.WaitsFor = "waiting", "deleting", blockingRegions(view, row)
	s.Detail = "Regions delete the records, and refuse writes to them."
	if row.Stage == region.StageAgingOut {
		k, err := e.loadOldestRetained(ctx)
		if err != nil {
			return s, false, err
		}
		s.Stage = "aging"
		s.Detail = fmt.Sprintf("The records are deleted in all regions, which still keep older %s.", cmp.Or(k.describeBlockingData(view, row), "entries or idempotency keys"))
	}
	if blocked := e.blockedReason(view); blocked != "" {
		s.Detail += fmt.Sprintf(" This region does none of that yet: the erasure waits for %s.", blocked)
	}
	if away := view.UnavailablePeers(); len(away) > 0 {
		s.Detail += fmt.Sprintf(" The erasure cannot end until %s is back, or removed from topology.yaml.", strings.Join(away, " and "))
	} else if row.Stage == region.StageDeleting && time.Since(row.StageStartedAt) > time.Minute {
		s.Detail += " This takes long if there are many, if a name is reserved, or if a record was written by a clock that was ahead: its tombstone is kept until that time."
	}
	return s, true, nil
}

// blockingRegions returns the regions for which an erasure is waiting. In the deletion stage an unreachable region
// blocks all others, so only the unreachable regions are returned then.
func blockingRegions(view position.View, e store.Erasure) []string {
	names := view.UnavailablePeers()
	if len(names) == 0 || e.Stage == region.StageAgingOut {
		names = append(names, view.RegionsWithCurrentLogNotIn(e.StageFinishedIn)...)
	}
	if len(names) == 0 { // all regions have finished the stage, so the erasure waits only for this region to begin the next
		return []string{view.Local().Origin.Region}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// maxListedErasures is the maximum number of erasures that ListUnfinished returns.
const maxListedErasures = 20

// ListUnfinished lists the unfinished erasures, ordered by stage and then oldest first. more is true if the list was
// truncated.
func (e *Eraser) ListUnfinished(ctx context.Context) (list []region.ErasureStatus, more bool, err error) {
	var rows []store.Erasure
	for _, stage := range []region.ErasureStage{region.StageDeleting, region.StageAgingOut} {
		page, err := e.Store.Erasures(ctx, stage, store.Erasure{}, maxListedErasures+1)
		if err != nil {
			return nil, false, err
		}
		rows = append(rows, page...)
	}
	for _, row := range rows[:min(len(rows), maxListedErasures)] {
		s, _, err := e.Status(ctx, row.ID)
		if err != nil {
			return nil, false, err
		}
		again := slices.ContainsFunc(list, func(l region.ErasureStatus) bool { return l.ID == s.ID })
		if s.Status == "waiting" && !again { // skip an erasure that has just finished, or that changed stage and was thus listed twice
			list = append(list, s)
		}
	}
	return list, len(rows) > maxListedErasures, nil
}
