package writer

import (
	"context"
	"fmt"
	"math/rand/v2"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// reportedRollback is a sign of a rollback that was found outside the periodic verification.
type reportedRollback struct {
	recovery.Rollback
	log crdt.Origin // the log that was current at the time
}

// ReportRollback makes the writer end log at its next tick, for the given reason. epoch is the highest epoch known outside
// the database. The report is ignored if log has already ended and the current epoch is at least as high.
func (w *Writer) ReportRollback(log crdt.Origin, epoch uint32, reason string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.reportedRollback.log != log || w.reportedRollback.Epoch <= epoch {
		w.reportedRollback = reportedRollback{recovery.Rollback{Epoch: epoch, Reason: reason}, log}
	}
}

// findRollback returns a reported rollback, or else the first difference between the database and the peers' records.
func (w *Writer) findRollback(ctx context.Context, records []recovery.PeerRecord) (recovery.Rollback, error) {
	w.mu.Lock()
	reported, head := w.reportedRollback, w.session.Head()
	w.mu.Unlock()
	if reported.log == head.Origin || reported.Epoch > head.Origin.Epoch {
		return reported.Rollback, nil
	}
	for _, r := range records {
		if reason, err := w.compareRecord(ctx, r); reason != "" || err != nil {
			return recovery.Rollback{Reason: reason}, err
		}
	}
	return recovery.Rollback{}, nil
}

// compareRecord describes how a peer's record of the own log differs from the database. It returns "" if they agree.
func (w *Writer) compareRecord(ctx context.Context, r recovery.PeerRecord) (string, error) {
	head := w.session.Head()
	if reason := r.Exceeds(region.Position{Origin: head.Origin, Seq: head.Seq}); reason != "" || !r.HasChecksum || r.Stored == 0 {
		return reason, nil
	}
	sum, known, err := w.checksumAt(ctx, head.Origin, r.Stored)
	if err != nil || !known || sum == r.Checksum {
		return "", err
	}
	return fmt.Sprintf("%s stores another entry %d: its checksum is %s, here it is %s", r.Peer, r.Stored, r.Checksum, sum), nil
}

// checksumAt returns the checksum of log up to seq. known is false if that entry was deleted.
func (w *Writer) checksumAt(ctx context.Context, log crdt.Origin, seq uint64) (sum region.Checksum, known bool, err error) {
	if head := w.session.Head(); head.Origin == log && head.Seq == seq {
		return head.Checksum, true, nil
	}
	e, known, err := w.session.Entry(ctx, log, seq)
	if known {
		sum = e.Checksum
	}
	return sum, known, err
}

// beginEpoch ends the own log, and begins one whose epoch exceeds every epoch that the region is known to have used.
func (w *Writer) beginEpoch(ctx context.Context, a recovery.Actions, peers recovery.Survey) error {
	if err := w.ownLog.CheckNewEpoch(storedFlags(w.session)); err != nil {
		return err
	}
	from, account := w.session.Head(), w.session.EscrowAccount().Name
	epoch := max(from.Origin.Epoch, w.ownLog.Rollback.Epoch)
	for origin := range w.session.Positions() {
		if origin.Region == w.cfg.Region {
			epoch = max(epoch, origin.Epoch)
		}
	}
	for _, r := range peers.Records {
		epoch = max(epoch, r.Epoch)
	}
	epoch = nextEpoch(epoch, peers.Complete, a.Unsynced)
	if err := w.session.BeginEpoch(ctx, epoch, a.Flags.Suspicion); err != nil {
		return err
	}
	w.noteEvent(recovery.EpochBegun, w.session)
	w.cfg.Logger.Warn("the log ends here and goes on under a new epoch",
		region.EntryAttr(from.Origin, from.Seq), "next_epoch", epoch, "because", a.NewEpoch)
	if w.session.EscrowAccount().Name != account && from.Format >= format.Stock {
		w.cfg.Logger.Warn("this region's shares of stock are frozen, as it may have sold more than its database shows: see pangea stock", "till", account)
	}
	return w.reload(ctx)
}

// nextEpoch returns an epoch above last that is marked as unsynced exactly if unsynced is true. Unless all peers have
// reported, a higher epoch may exist, and another copy of the database may be choosing one too, so a random step is
// added.
func nextEpoch(last uint32, all, unsynced bool) uint32 {
	next := crdt.Origin{Epoch: last + 1}
	if unsynced {
		next.Epoch = max(next.Epoch, crdt.FirstUnsynced)
	}
	if !all {
		next.Epoch += 1 + rand.Uint32N(1<<17)
	}
	if next.Unsynced() != unsynced {
		next.Epoch++
	}
	return next.Epoch
}
