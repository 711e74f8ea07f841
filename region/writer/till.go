package writer

import (
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/state"
)

// noteAccountInUse records the current escrow account as in use once the region is ready or has written to a stock.
// Before that, the account cannot have received units. written is the entry that was just committed, or nil.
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

// detectLostAccounts reports a rollback if rows have units in an escrow account that a lost database of this region
// opened (I18). If that account has the name of the current one, the region would sell its units again. If it has a
// later epoch, peers would never treat its units as frozen.
func (w *Writer) noteLostTills(rows *state.Rows) {
	own, present := w.session.Head().Origin, w.session.Till().Name
	for _, cell := range rows.Stock {
		for till := range cell.New.Units() {
			if till.Region == own.Region && till.Epoch > own.Epoch || till == present && till != w.offered {
				w.ReportRollback(own, till.Epoch, fmt.Sprintf("a stock has units in the escrow account %s, which a previous database of this region opened", till))
				w.noteEvent(recovery.RollbackHinted, w.session)
			}
		}
	}
}
