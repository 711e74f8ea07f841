package writer

import (
	"context"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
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

// warnOfFrozen logs that the region has given up a till.
func (w *Writer) warnOfFrozen(former crdt.Origin) {
	if w.session.Till().Name != former && w.session.Head().Format >= region.StockFormat {
		w.cfg.Logger.Warn("this region's shares of stock are frozen, as it may have sold more than its database shows: see pangea stock", "till", former)
	}
}
