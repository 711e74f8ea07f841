package writer

import (
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
	"github.com/pangea-db/pangea/region/state"
)

// markEscrowAccountInUse marks the escrow account as in use once the region serves clients or commits a stock write. An
// unused account should be empty, so any units in it reveal a rollback.
func (w *Writer) markEscrowAccountInUse(written ...*region.Entry) {
	account := w.session.EscrowAccount().Name
	if account == w.escrowAccountInUse {
		return
	}
	ready, _ := w.tracker.Ready()
	if ready || slices.ContainsFunc(written, changesStock) {
		w.escrowAccountInUse = account
	}
}

// updateStockRisk records since when the region's stock depends on the peers' confirmation of the log.
func (w *Writer) updateStockRisk() {
	s := w.session
	undecided := !s.IsReadOnly() && !w.mayAppend() && !w.ownLogRecovery.State.RollbackDetected()
	atRisk := undecided && s.HadStockAtOpen() && (!s.EscrowAccount().BalanceVerified || s.DatabaseMoved() || s.StreamID() != w.cfg.StreamID())
	switch {
	case !atRisk:
		w.stockAtRiskSince = time.Time{}
	case w.stockAtRiskSince.IsZero():
		w.stockAtRiskSince = time.Now()
	}
}

func changesStock(e *region.Entry) bool {
	for i := range e.Events {
		if e.Events[i].Class() == region.Stock {
			return true
		}
	}
	return false
}

// detectLostEscrowAccounts reports a rollback if rows show an escrow account that another database of this region has
// used (I18). Three cases matter:
//
//   - The account has the same name as the current account. The region would sell its units a second time.
//   - The account has a later epoch than the region. Peers would never recognize it as abandoned.
//   - Another log has changed the current account. The region kept the account without knowing all its sales.
func (w *Writer) detectLostEscrowAccounts(rows *state.Rows) {
	own, present := w.session.Head().Origin, w.session.EscrowAccount().Name
	for _, cell := range rows.Stock {
		for line, total := range cell.New {
			if line.Till == present && line.Log != own && total > cell.Old[line] {
				w.ReportRollback(own, line.Log.Epoch, fmt.Sprintf("the database lacked a change that the log %s made to the escrow account %s", line.Log, present))
				w.noteRecoveryEvent(recovery.RollbackHinted, w.session)
			}
		}
		for account := range cell.New.Units() {
			if account.Region == own.Region && account.Epoch > own.Epoch || account == present && account != w.escrowAccountInUse {
				w.ReportRollback(own, account.Epoch, fmt.Sprintf("a stock has units in the escrow account %s, which a previous database of this region opened", account))
				w.noteRecoveryEvent(recovery.RollbackHinted, w.session)
			}
		}
	}
}
