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

// write runs change as a transaction. As in Postgres, the server finishes the transaction even if the connection breaks
// or ctx ends first.
func (s *session) write(ctx context.Context, c *store.Commit, change func(*tables) error) error {
	d := s.disk.database
	broken, ended, result := false, false, error(nil)
	d.change(func() {
		if broken = s.broken(); broken {
			return
		}
		s.pendingWrites++
		if c != nil { // the log tables' partitions are created before the transaction, and remain if it fails
			d.tables = d.tables.clone()
			d.tables.createPartitions(c.ReceivedEntries)
			if c.LocalEntry != nil {
				d.tables.createPartitions([]*region.Entry{c.LocalEntry})
			}
		}
	})
	if broken {
		return errLost
	}
	go func() {
		err := d.write(s.restarts, c, change)
		d.change(func() { s.pendingWrites, ended, result = s.pendingWrites-1, true, err })
	}()
	err := d.wait(ctx, func() bool { broken = s.broken(); return ended || broken })
	if err != nil || broken || errors.Is(result, errDown) {
		s.Close()
		return errLost
	}
	return result
}

// checkFence returns region.ErrFenced if another session has committed since this one last read or wrote the log head
// (I12).
func (s *session) checkFence(t *tables) error {
	if t.head.Origin != s.head.Origin || t.head.CommitCount != s.head.CommitCount {
		return region.ErrFenced
	}
	return nil
}

// Commit implements writer.Session.
func (s *session) Commit(ctx context.Context, c *store.Commit) error {
	next := s.head
	next.MaxPurgedStamp, next.CommitCount = max(next.MaxPurgedStamp, c.MaxPurgedStamp), next.CommitCount+1
	next.MaxAppliedFormat = max(next.MaxAppliedFormat, c.Rows.NewestAppliedFormat)
	if c.LocalEntry != nil {
		next.LogHead = region.LogHead{Seq: c.LocalEntry.Seq, Ordinal: c.LocalEntry.LastOrdinal(), Checksum: c.LocalEntry.Checksum}
	}
	change := captureChanges(c.Rows, c.LedgerDelta)
	err := s.write(ctx, c, func(t *tables) error {
		if err := s.checkFence(t); err != nil {
			return err
		}
		t.head, t.writer = next, s.id
		maps.Copy(t.positions, c.Positions)
		change(t)
		t.append(c.ReceivedEntries...)
		if c.LocalEntry != nil {
			t.append(c.LocalEntry)
		}
		s.latest = t
		return nil
	})
	if err == nil {
		maps.Copy(s.positions, c.Positions)
		s.advance(next)
	}
	return err
}

// ConfirmDurable implements writer.Session.
func (s *session) ConfirmDurable(ctx context.Context) error {
	return s.Commit(ctx, &store.Commit{Rows: state.NewRows(), LedgerDelta: &state.LedgerDelta{}})
}

// BeginEpoch implements writer.Session.
func (s *session) BeginEpoch(ctx context.Context, epoch uint32, suspicion region.RollbackSuspicion) error {
	old := s.head
	if epoch <= old.Origin.Epoch {
		return fmt.Errorf("begin epoch %d: the log is at %d", epoch, old.Origin.Epoch)
	}
	next := store.LogHead{Origin: crdt.Origin{Region: old.Origin.Region, Epoch: epoch}, MaxPurgedStamp: old.MaxPurgedStamp, CommitCount: old.CommitCount + 1, MaxAppliedFormat: old.MaxAppliedFormat}
	ended := map[crdt.Origin]region.LogProgress{}
	if old.Seq > 0 {
		ended[old.Origin] = region.LogProgress{Stored: old.Seq, Checksum: old.Checksum, Applied: old.Seq, Ordinal: old.Ordinal}
	}
	escrowAccount := s.escrowAccount.ForNewLog(next.Origin)
	err := s.write(ctx, nil, func(t *tables) error {
		if err := s.checkFence(t); err != nil {
			return err
		}
		t.head, t.writer, t.suspicion, t.identity, t.escrowAccount = next, s.id, suspicion, s.disk.identity, escrowAccount
		maps.Copy(t.positions, ended)
		return nil
	})
	if err == nil {
		maps.Copy(s.positions, ended)
		s.moved, s.suspicion, s.escrowAccount = "", suspicion, escrowAccount
		s.advance(next)
	}
	return err
}

// SetRollbackSuspicion implements writer.Session.
func (s *session) SetRollbackSuspicion(ctx context.Context, suspicion region.RollbackSuspicion) error {
	err := s.write(ctx, nil, func(t *tables) error {
		t.suspicion = suspicion
		if suspicion == region.SuspectRollback {
			t.vote, t.voteVersion, t.identity, t.rolledBack = region.Vote{}, 0, -1, nil
		}
		for name, p := range t.peers {
			p.HoldsLogRetention = p.HoldsLogRetention || suspicion == region.SuspectRollback
			t.peers[name] = p
		}
		return s.checkFence(t)
	})
	if err == nil {
		s.suspicion = suspicion
	}
	return err
}

// SetEscrowVerified implements writer.Session.
func (s *session) SetEscrowVerified(ctx context.Context, verified bool) error {
	escrowAccount := region.EscrowAccount{Name: s.escrowAccount.Name, BalanceVerified: verified}
	err := s.write(ctx, nil, func(t *tables) error { t.escrowAccount = escrowAccount; return s.checkFence(t) })
	if err == nil {
		s.escrowAccount = escrowAccount
	}
	return err
}

// SetSyncedWithPeers implements writer.Session.
func (s *session) SetSyncedWithPeers(ctx context.Context, synced bool) error {
	err := s.write(ctx, nil, func(t *tables) error { t.synced = synced; return s.checkFence(t) })
	if err == nil {
		s.synced = synced
	}
	return err
}

// SetMembership implements writer.Session.
func (s *session) SetMembership(ctx context.Context, world region.World) error {
	err := s.write(ctx, nil, func(t *tables) error { t.world = world; return nil })
	if err == nil {
		s.world = world
	}
	return err
}

// SetUnsyncedLogsStableUpTo implements writer.Session.
func (s *session) SetUnsyncedLogsStableUpTo(ctx context.Context, stable crdt.Vector) error {
	err := s.write(ctx, nil, func(t *tables) error { t.stableUnsynced = stable; return nil })
	if err == nil {
		s.stableUnsynced = stable
	}
	return err
}
