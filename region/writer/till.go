package writer

import (
	"context"
	"fmt"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// Finding is what is known of a region's logs outside its database.
type Finding struct {
	Epoch uint32 // the last one; 0 if there is none
	Why   string // the database cannot be the newest copy; "" if it may be
	Whole bool   // the region's stream has the present log, and no more of it than the database
}

// setSure stores whether the database has all that its till has sold (I18). That holds when all peers have confirmed the log, and
// lasts over restarts after which the stream shows no more. Otherwise the next epoch opens a new till, and the pieces of this one are frozen.
func (w *Writer) setSure(ctx context.Context, sure bool) error {
	if w.session.Till().Sure == sure {
		return nil
	}
	err := w.session.SetSure(ctx, sure)
	if sure && store.NoRoom(err) { // the region serves reads meanwhile
		return nil
	}
	return err
}

// noteLaterTills ends the log if a stock has pieces in a till of this region that a later log has opened. That log was lost, and
// no peer remembers it. Until the region has a higher epoch, peers take that till for a new one, and do not release it.
func (w *Writer) noteLaterTills(rows *state.Rows) {
	own := w.session.Head().Origin
	for _, cell := range rows.Stock {
		for till := range cell.Now.Pieces() {
			if till.Region == own.Region && till.Epoch > own.Epoch {
				w.Contradict(own, till.Epoch, fmt.Sprintf("stock was given to epoch %d of this region, the database has %d", till.Epoch, own.Epoch))
			}
		}
	}
}

// warnOfFrozen logs that the region has given up a till.
func (w *Writer) warnOfFrozen(former crdt.Origin) {
	if w.session.Till().Name != former && w.session.Head().Format >= region.StockFormat {
		w.cfg.Logger.Warn("this region's shares of stock are frozen, as it may have sold more than its database shows: see pangea stock", "till", former)
	}
}
