package writer

import (
	"cmp"
	"fmt"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
)

// checkPermitted returns an error if the region must not perform the write now. For an atomic batch, it checks each
// write in the batch.
func (w *Writer) checkPermitted(view position.View, write *region.Write) error {
	if write.Op == region.AtomicBatch {
		for i := range write.BatchWrites {
			if err := w.checkPermitted(view, &write.BatchWrites[i]); err != nil {
				return &region.BatchLineError{Line: i, Err: err}
			}
		}
		return nil
	}
	if why := w.whyUnavailable(view, write); why != "" {
		return fmt.Errorf("%w: %s", region.ErrUnavailable, why)
	}
	if err := w.checkKeyPinning(view.Pins(), write); err != nil {
		return err
	}
	if why := w.whyNotYetWritable(view, write); why != "" {
		return &region.RetryLaterError{Reason: why}
	}
	return nil
}

// whyNotYetWritable returns why the region cannot perform this kind of write yet, for example during an upgrade, or "" if it
// can.
func (w *Writer) whyNotYetWritable(view position.View, write *region.Write) string {
	switch {
	case write.Handle.ReserveFor != "":
		return view.WhyFormatUnavailable(format.Atomic, "batches with handles")
	case write.Op == region.ReleaseFrozenStock && !w.session.PinnedPrefixes().IsPinned(region.Stock, write.Key):
		return cmp.Or(view.WhyFormatUnavailable(format.Stock, "writes to stock"), view.WhyCannotReleaseStock())
	case write.Class() == region.Stock:
		return view.WhyFormatUnavailable(format.Stock, "writes to stock")
	case !write.DeletesOrChangesExpiry() && write.Erasure == nil:
		return view.WhyUnwritable(write.Class())
	case w.cfg.IgnoreDeps:
		return "deletions and expiries need the guard causal_wait, which topology.yaml switches off"
	case write.Erasure != nil:
		return view.WhyFormatUnavailable(format.Erasure, "erasures")
	}
	return cmp.Or(view.WhyFormatUnavailable(format.Deletion, "deletions and expiries"), view.WhyUnwritable(write.Class()))
}

// whyUnavailable returns why the region must refuse the write, or "" if it need not. A region that is being
// decommissioned refuses all writes. A write to a handle (unique name) is also refused while the region cannot safely
// act as its owner (I10).
func (w *Writer) whyUnavailable(view position.View, write *region.Write) string {
	why := view.WhyLeaving()
	switch {
	case why != "" || write.Class() != region.Handle:
		return why
	case write.Handle.WorldDigest == "" && !view.HasAllOwnHandleWrites():
		return "the database may lack decisions of this region"
	case write.Handle.WorldDigest == "":
		return ""
	case write.Handle.WorldDigest != view.World().Digest:
		return "topology.yaml has changed"
	}
	return w.tracker.WhyCannotOwnHandles()
}
