package simulation

import (
	"context"
	"maps"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/writer"
)

// snapshotInstall implements writer.SnapshotInstallTx. It collects the changes of a snapshot and commits them in one transaction.
type snapshotInstall struct {
	session *writerSession
	changes []func(*tables)
}

// BeginInstall implements writer.Session.
func (s *writerSession) BeginInstall(context.Context) (writer.SnapshotInstallTx, error) {
	t, err := s.readTables()
	if err == nil {
		err = s.checkFence(t)
	}
	if err != nil {
		return nil, err
	}
	return &snapshotInstall{session: s}, nil
}

// WriteRows implements writer.SnapshotInstallTx.
func (j *snapshotInstall) WriteRows(_ context.Context, rows *state.Rows, ledgerDelta *state.LedgerDelta) error {
	j.changes = append(j.changes, captureChanges(rows, ledgerDelta))
	return nil
}

// StoreEntries implements writer.SnapshotInstallTx.
func (j *snapshotInstall) StoreEntries(_ context.Context, entries []*region.Entry) error {
	j.changes = append(j.changes, func(t *tables) { t.append(entries...) })
	return nil
}

// Commit implements writer.SnapshotInstallTx. If the snapshot is ahead of the stored entries of a log, those entries are deleted,
// so that the log has no gap.
func (j *snapshotInstall) Commit(ctx context.Context, logs map[crdt.Origin]region.LogProgress, floor crdt.Stamp) error {
	s, changes := j.session, j.changes // copied so that Rollback cannot affect a commit in progress
	next := s.logHead
	next.MaxPurgedStamp, next.CommitCount = floor, next.CommitCount+1
	err := s.runTransaction(ctx, &store.Commit{Positions: logs}, func(t *tables) error {
		if err := s.checkFence(t); err != nil {
			return err
		}
		for log, p := range logs {
			if stored := s.logPositions[log].Stored; p.Applied > stored && stored > 0 {
				delete(t.entries, log)
			}
		}
		t.logHead, t.lastWriterID, t.indexes = next, s.id, t.indexes.Invalidated()
		maps.Copy(t.logPositions, logs)
		for _, change := range changes {
			change(t)
		}
		t.balanceLedger(s.logHead.Origin.Region)
		s.lastCommittedTables, next.MaxAppliedFormat = t, t.logHead.MaxAppliedFormat
		return nil
	})
	if err == nil {
		maps.Copy(s.logPositions, logs)
		s.advanceLogHead(next)
	}
	return err
}

// Rollback implements writer.SnapshotInstallTx.
func (j *snapshotInstall) Rollback(context.Context) { j.changes = nil }
