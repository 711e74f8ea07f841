package writer

import (
	"cmp"
	"fmt"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// permit returns an error if the region must not make a write now, or one of its lines.
func (w *Writer) permit(view position.View, write *region.Write) error {
	if write.Op == region.Atomic {
		for i := range write.Lines {
			if err := w.permit(view, &write.Lines[i]); err != nil {
				return &region.Refusal{Line: i, Err: err}
			}
		}
		return nil
	}
	if why := w.refuses(view, write); why != "" {
		return fmt.Errorf("%w: %s", region.ErrUnavailable, why)
	}
	if err := w.stays(view.Pins(), write); err != nil {
		return err
	}
	if why := w.notYet(view, write); why != "" {
		return &region.NotYet{Why: why}
	}
	return nil
}

// notYet says why the region must not make a write of that kind yet; "" if it may.
func (w *Writer) notYet(view position.View, write *region.Write) string {
	switch {
	case write.Handle.ReserveFor != "":
		return view.WhyUnread(format.Atomic, "batches with handles")
	case write.Op == region.ReleaseStock && !w.session.Pins().Keep(region.Stock, write.Key):
		return cmp.Or(view.WhyUnread(format.Stock, "writes to stock"), view.WhyUnreleased())
	case write.Class() == region.Stock:
		return view.WhyUnread(format.Stock, "writes to stock")
	case !write.Deletes() && write.Erasure == nil:
		return view.WhyUnwritable(write.Class())
	case w.cfg.IgnoreDeps:
		return "deletions and expiries need the guard causal_wait, which topology.yaml switches off"
	case write.Erasure != nil:
		return view.WhyUnread(format.Erasure, "erasures")
	}
	return cmp.Or(view.WhyUnread(format.Deletion, "deletions and expiries"), view.WhyUnwritable(write.Class()))
}

// refuses says why the region must not make a write now; "" if it may. For handles see I10.
func (w *Writer) refuses(view position.View, write *region.Write) string {
	why := view.WhyLeaving()
	switch {
	case why != "" || write.Class() != region.Handle:
		return why
	case write.Handle.WorldDigest == "" && !view.HasOwnDecisions():
		return "the database may lack decisions of this region"
	case write.Handle.WorldDigest == "":
		return ""
	case write.Handle.WorldDigest != view.World().Digest:
		return "topology.yaml has changed"
	}
	return w.tracker.WhyUndecided()
}
