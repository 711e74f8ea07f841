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

// reportedRollback is a sign of a database rollback that was passed to Writer.ReportRollback.
type reportedRollback struct {
	recovery.Rollback
	log crdt.Origin // the region's current log when the rollback was noticed
}

// ReportRollback notifies the writer that the database was rolled back while it wrote the given log. At its next tick,
// the writer starts an epoch above the given one. A report that a newer epoch has made obsolete is ignored.
func (w *Writer) ReportRollback(log crdt.Origin, epoch uint32, reason string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.reportedRollback.log != log || w.reportedRollback.HighestKnownEpoch <= epoch {
		w.reportedRollback = reportedRollback{recovery.Rollback{HighestKnownEpoch: epoch, Reason: reason}, log}
	}
}

// findRollback looks for a sign that the database was rolled back. It returns the sign passed to ReportRollback, or
// else the first conflict between the database and what peers know of this region's log.
func (w *Writer) findRollback(ctx context.Context, records []recovery.PeerRecord) (recovery.Rollback, error) {
	w.mu.Lock()
	reported, head := w.reportedRollback, w.session.Head()
	w.mu.Unlock()
	if reported.log == head.Origin || reported.HighestKnownEpoch > head.Origin.Epoch {
		return reported.Rollback, nil
	}
	for _, r := range records {
		if reason, err := w.compareWithPeerRecord(ctx, r); reason != "" || err != nil {
			return recovery.Rollback{Reason: reason}, err
		}
	}
	if epoch := w.highestStoredEpoch(); epoch > head.Origin.Epoch {
		return recovery.Rollback{Reason: fmt.Sprintf("the database has received epoch %d of this region, and writes %d", epoch, head.Origin.Epoch)}, nil
	}
	return recovery.Rollback{}, nil
}

// highestStoredEpoch returns the highest epoch among this region's logs in the database.
func (w *Writer) highestStoredEpoch() uint32 {
	epoch := w.session.Head().Origin.Epoch
	for origin := range w.session.Positions() {
		if origin.Region == w.cfg.Region {
			epoch = max(epoch, origin.Epoch)
		}
	}
	return epoch
}

// compareWithPeerRecord describes how a peer's knowledge of this region's log conflicts with the database. It returns "" if
// they agree.
func (w *Writer) compareWithPeerRecord(ctx context.Context, r recovery.PeerRecord) (string, error) {
	head := w.session.Head()
	if reason := r.WhyAheadOf(region.Position{Origin: head.Origin, Seq: head.Seq}); reason != "" || !r.HasChecksum || r.LastStoredSeq == 0 {
		return reason, nil
	}
	sum, known, err := w.checksumAt(ctx, head.Origin, r.LastStoredSeq)
	if err != nil || !known || sum == r.Checksum {
		return "", err
	}
	return fmt.Sprintf("%s stores another entry %d: its checksum is %s, here it is %s", r.Peer, r.LastStoredSeq, r.Checksum, sum), nil
}

// checksumAt returns the checksum of log up to seq. known is false if that entry was deleted.
func (w *Writer) checksumAt(ctx context.Context, log crdt.Origin, seq uint64) (sum region.Checksum, known bool, err error) {
	if head := w.session.Head(); head.Origin == log && head.Seq == seq {
		return head.Checksum, true, nil
	}
	e, known, err := w.session.ReadLogEntry(ctx, log, seq)
	if known {
		sum = e.Checksum
	}
	return sum, known, err
}

// beginEpoch ends this region's current log and starts a new log, with an epoch higher than any that the region is
// known to have used.
func (w *Writer) beginEpoch(ctx context.Context, a recovery.WriterActions, peers recovery.PeerSurvey) error {
	if err := w.ownLogRecovery.CheckNewEpoch(storedRecoveryFlags(w.session)); err != nil {
		return err
	}
	from, account := w.session.Head(), w.session.EscrowAccount().Name
	epoch := max(w.highestStoredEpoch(), w.ownLogRecovery.Rollback.HighestKnownEpoch)
	for _, r := range peers.Records {
		epoch = max(epoch, r.HighestKnownEpoch)
	}
	epoch = nextEpoch(epoch, peers.AllPeersAccountedFor, a.MarkEpochUnsynced)
	if err := w.session.BeginEpoch(ctx, epoch, a.Flags.Suspicion); err != nil {
		return err
	}
	w.noteRecoveryEvent(recovery.EpochBegun, w.session)
	w.cfg.Logger.Warn("the log ends here and goes on under a new epoch",
		region.EntryAttr(from.Origin, from.Seq), "next_epoch", epoch, "because", a.NewEpochReason)
	if w.session.EscrowAccount().Name != account && from.MaxAppliedFormat >= format.Stock {
		w.cfg.Logger.Warn("this region's shares of stock are frozen, as it may have sold more than its database shows: see pangea stock", "till", account)
	}
	return w.reloadFromDatabase(ctx)
}

// nextEpoch returns an epoch number above last that encodes the unsynced flag (see crdt.Origin.Unsynced). Unless all
// peers have reported, higher epochs may be in use, so it adds a random amount to avoid a collision.
func nextEpoch(last uint32, allPeersReported, unsynced bool) uint32 {
	next := crdt.Origin{Epoch: last + 1}
	if unsynced {
		next.Epoch = max(next.Epoch, crdt.FirstUnsynced)
	}
	if !allPeersReported {
		next.Epoch += 1 + rand.Uint32N(1<<17)
	}
	if next.Unsynced() != unsynced {
		next.Epoch++
	}
	return next.Epoch
}
