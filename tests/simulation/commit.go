package simulation

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/store"
)

// runTransaction runs change as a transaction. As in Postgres, the server finishes the transaction even if the connection breaks
// or ctx ends first.
func (s *writerSession) runTransaction(ctx context.Context, c *store.Commit, change func(*tables) error) error {
	d := s.store.database
	broken, ended, result := false, false, error(nil)
	d.updateAndNotify(func() {
		if broken = s.isDisconnected(); broken {
			return
		}
		s.pendingWrites++
		if c != nil { // the log tables' partitions are created before the transaction, and remain if it fails
			d.tables = d.tables.clone()
			d.tables.createPartitions(c.ReceivedEntries)
			d.tables.createPartitions(c.LocalEntries)
		}
	})
	if broken {
		return errConnectionLost
	}
	go func() {
		err := d.runWriterTransaction(s.restartsAtConnect, c, change)
		d.updateAndNotify(func() { s.pendingWrites, ended, result = s.pendingWrites-1, true, err })
	}()
	err := d.waitUntil(ctx, func() bool { broken = s.isDisconnected(); return ended || broken })
	if err != nil || broken || errors.Is(result, errDatabaseDown) {
		s.Close()
		return errConnectionLost
	}
	return result
}

// checkFence returns region.ErrFenced if another session has committed since this one last read or wrote the log head
// (I12).
func (s *writerSession) checkFence(t *tables) error {
	if t.logHead.Origin != s.logHead.Origin || t.logHead.CommitCount != s.logHead.CommitCount {
		return region.ErrFenced
	}
	return nil
}

// Commit implements writer.Session.
func (s *writerSession) Commit(ctx context.Context, c *store.Commit) error {
	next := s.logHead
	next.MaxPurgedStamp, next.CommitCount = max(next.MaxPurgedStamp, c.MaxPurgedStamp), next.CommitCount+1
	next.MaxAppliedFormat = max(next.MaxAppliedFormat, c.Rows.NewestAppliedFormat)
	if e := c.LastLocalEntry(); e != nil {
		next.LogHead = region.LogHead{Seq: e.Seq, Ordinal: e.LastOrdinal(), Checksum: e.Checksum}
	}
	change := captureChanges(c.Rows, c.LedgerDelta)
	s.store.mu.Lock()
	indexes, indexEntries := s.lastCommittedTables.indexesAfter(c.Rows, next.CommitCount)
	s.store.mu.Unlock()
	err := s.runTransaction(ctx, c, func(t *tables) error {
		if err := s.checkFence(t); err != nil {
			return err
		}
		t.logHead, t.lastWriterID, t.indexes, t.indexEntries = next, s.id, indexes, indexEntries
		maps.Copy(t.logPositions, c.Positions)
		change(t)
		t.append(c.ReceivedEntries...)
		t.append(c.LocalEntries...)
		s.lastCommittedTables = t
		return nil
	})
	if err == nil {
		maps.Copy(s.logPositions, c.Positions)
		s.advanceLogHead(next)
	}
	return err
}

// ConfirmDurable implements writer.Session.
func (s *writerSession) ConfirmDurable(ctx context.Context) error {
	return s.Commit(ctx, &store.Commit{Rows: state.NewRows(), LedgerDelta: &state.LedgerDelta{}})
}

// BeginEpoch implements writer.Session.
func (s *writerSession) BeginEpoch(ctx context.Context, epoch uint32, suspicion region.RollbackSuspicion) error {
	old := s.logHead
	if epoch <= old.Origin.Epoch {
		return fmt.Errorf("begin epoch %d: the log is at %d", epoch, old.Origin.Epoch)
	}
	next := store.LogHead{Origin: crdt.Origin{Region: old.Origin.Region, Epoch: epoch}, MaxPurgedStamp: old.MaxPurgedStamp, CommitCount: old.CommitCount + 1, MaxAppliedFormat: old.MaxAppliedFormat}
	ended := map[crdt.Origin]region.LogProgress{}
	if old.Seq > 0 {
		ended[old.Origin] = region.LogProgress{Stored: old.Seq, Checksum: old.Checksum, Applied: old.Seq, Ordinal: old.Ordinal}
	}
	escrowAccount := s.escrowAccount.ForNewLog(next.Origin)
	err := s.runTransaction(ctx, nil, func(t *tables) error {
		if err := s.checkFence(t); err != nil {
			return err
		}
		t.logHead, t.lastWriterID, t.rollbackSuspicion, t.databaseInstanceID, t.escrowAccount = next, s.id, suspicion, s.store.instanceID, escrowAccount
		maps.Copy(t.logPositions, ended)
		return nil
	})
	if err == nil {
		maps.Copy(s.logPositions, ended)
		s.identityMismatch, s.moved, s.rollbackSuspicion, s.escrowAccount = "", false, suspicion, escrowAccount
		s.advanceLogHead(next)
	}
	return err
}

// AdoptDatabase implements writer.Session.
func (s *writerSession) AdoptDatabase(ctx context.Context) error {
	err := s.runTransaction(ctx, nil, func(t *tables) error { t.databaseInstanceID = s.store.instanceID; return s.checkFence(t) })
	if err == nil {
		s.identityMismatch, s.moved = "", false
	}
	return err
}

// SetStreamID implements writer.Session.
func (s *writerSession) SetStreamID(ctx context.Context, id string) error {
	err := s.runTransaction(ctx, nil, func(t *tables) error { t.streamID = id; return s.checkFence(t) })
	if err == nil {
		s.streamID = id
	}
	return err
}

// rolledBackInstanceID marks the tables as rolled back. No database has this ID.
const rolledBackInstanceID = -1

// SetRollbackSuspicion implements writer.Session.
func (s *writerSession) SetRollbackSuspicion(ctx context.Context, suspicion region.RollbackSuspicion) error {
	err := s.runTransaction(ctx, nil, func(t *tables) error {
		t.rollbackSuspicion = suspicion
		if suspicion == region.SuspectRollback {
			t.vote, t.voteVersion, t.databaseInstanceID, t.appliedBeforeRollback = region.Vote{}, 0, rolledBackInstanceID, nil
			s.store.savedVoteVersion = 0
		}
		for name, p := range t.peers {
			p.HoldsLogRetention = p.HoldsLogRetention || suspicion == region.SuspectRollback
			t.peers[name] = p
		}
		return s.checkFence(t)
	})
	if err == nil {
		s.rollbackSuspicion = suspicion
	}
	return err
}

// SetEscrowVerified implements writer.Session.
func (s *writerSession) SetEscrowVerified(ctx context.Context, verified bool) error {
	escrowAccount := region.EscrowAccount{Name: s.escrowAccount.Name, BalanceVerified: verified}
	err := s.runTransaction(ctx, nil, func(t *tables) error { t.escrowAccount = escrowAccount; return s.checkFence(t) })
	if err == nil {
		s.escrowAccount = escrowAccount
	}
	return err
}

// SetSyncedWithPeers implements writer.Session.
func (s *writerSession) SetSyncedWithPeers(ctx context.Context, synced bool) error {
	err := s.runTransaction(ctx, nil, func(t *tables) error { t.syncedWithPeer = synced; return s.checkFence(t) })
	if err == nil {
		s.syncedWithPeer = synced
	}
	return err
}

// SetMembership implements writer.Session.
func (s *writerSession) SetMembership(ctx context.Context, world region.World) error {
	err := s.runTransaction(ctx, nil, func(t *tables) error { t.world = world; return nil })
	if err == nil {
		s.world = world
	}
	return err
}

// SetUnsyncedLogsStableUpTo implements writer.Session.
func (s *writerSession) SetUnsyncedLogsStableUpTo(ctx context.Context, stable crdt.Vector) error {
	err := s.runTransaction(ctx, nil, func(t *tables) error { t.stableUnsyncedLogs = stable; return nil })
	if err == nil {
		s.stableUnsyncedLogs = stable
	}
	return err
}

// EnablePacking does nothing, because the simulated database has one layout.
func (*writerSession) EnablePacking(context.Context) error { return nil }

func (*simStore) NextToPack(context.Context, int) (store.PackingStep, error) {
	return store.PackingStep{IsEnabled: true}, nil
}

func (*simStore) FinishPackingStep(context.Context, store.PackingStep) error { return nil }
