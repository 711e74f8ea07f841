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
	session *session
	changes []func(*tables)
}

// BeginInstall implements writer.Session.
func (s *session) BeginInstall(context.Context) (writer.SnapshotInstallTx, error) {
	t, err := s.read()
	if err == nil {
		err = s.checkFence(t)
	}
	if err != nil {
		return nil, err
	}
	return &snapshotInstall{session: s}, nil
}

// WriteRows implements writer.SnapshotInstallTx.
func (j *snapshotInstall) WriteRows(_ context.Context, rows *state.Rows, account *state.LedgerDelta) error {
	j.changes = append(j.changes, captureChanges(rows, account))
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
	next := s.head
	next.MaxPurgedStamp, next.CommitCount = floor, next.CommitCount+1
	err := s.write(ctx, &store.Commit{Positions: logs}, func(t *tables) error {
		if err := s.checkFence(t); err != nil {
			return err
		}
		for log, p := range logs {
			if stored := s.positions[log].Stored; p.Applied > stored && stored > 0 {
				delete(t.entries, log)
			}
		}
		t.head, t.writer = next, s.id
		maps.Copy(t.positions, logs)
		for _, change := range changes {
			change(t)
		}
		t.balanceLedger(s.head.Origin.Region)
		s.latest, next.MaxAppliedFormat = t, t.head.MaxAppliedFormat
		return nil
	})
	if err == nil {
		maps.Copy(s.positions, logs)
		s.advance(next)
	}
	return err
}

// Rollback implements writer.SnapshotInstallTx.
func (j *snapshotInstall) Rollback(context.Context) { j.changes = nil }
