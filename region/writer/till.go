package writer

import (
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/state"
)

// noteOffer records the present till as offered once the region is ready or has written to a stock. Only then can the till get
// pieces. written is the entry that the region has just committed, or nil.
func (w *Writer) noteOffer(written *region.Entry) {
	till := w.session.Till().Name
	if till == w.offered {
		return
	}
	ready, _ := w.tracker.Ready()
	if ready || written != nil && slices.ContainsFunc(written.Events, func(ev region.Event) bool { return ev.Class() == region.Stock }) {
		w.offered = till
	}
}

// noteLostTills ends the log if a stock has pieces in a till of a lost database of this region (I18). If that till has the name of the
// present one, the region would sell the pieces again. If it has a later epoch, peers would never treat them as frozen.
func (w *Writer) noteLostTills(rows *state.Rows) {
	own, present := w.session.Head().Origin, w.session.Till().Name
	for _, cell := range rows.Stock {
		for till := range cell.Now.Pieces() {
			if till.Region == own.Region && till.Epoch > own.Epoch || till == present && till != w.offered {
				w.Contradict(own, till.Epoch, fmt.Sprintf("a stock has pieces in the till %s, which a former database of this region opened", till))
				w.noteEvent(recovery.RollbackHinted, w.session)
			}
		}
	}
}
