package writer

import (
	"context"
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// Finding is what is known of a region's logs outside its database.
type Finding struct {
	Epoch  uint32 // the last one; 0 if there is none
	Why    string // the database cannot be the newest copy; "" if it may be
	Whole  bool   // the region's stream has the present log, and no more of it than the database
	Behind bool   // the stream has an earlier log: the last process ended right after it had begun an epoch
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
				w.proof.proven = false
			}
		}
	}
}

// returned reports whether the region has left the world and was added again, and still has its till. Its pieces may have been released.
func (w *Writer) returned() bool {
	recorded := w.session.World().Regions
	return !w.session.Till().Sure && len(recorded) > 0 && !slices.Contains(recorded, w.cfg.Region) && w.tracker.Look().WhyLeaving() == ""
}

// warnOfFrozen logs that the region has given up a till.
func (w *Writer) warnOfFrozen(former crdt.Origin) {
	if w.session.Till().Name != former && w.session.Head().Format >= format.Stock {
		w.cfg.Logger.Warn("this region's shares of stock are frozen, as it may have sold more than its database shows: see pangea stock", "till", former)
	}
}
