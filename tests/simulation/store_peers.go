package simulation

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

// RegisterAndListPeers implements node.Store.
func (d *simStore) RegisterAndListPeers(_ context.Context, names []string) (peers []store.Peer, err error) {
	err = d.editTables(func(t *tables) {
		for _, name := range names {
			if _, known := t.peers[name]; !known {
				t.peers[name] = store.Peer{Region: name, HoldsLogRetention: true, LastReportAt: time.Now(), StoredUpTo: crdt.Vector{}, AppliedUpTo: crdt.Vector{}}
			}
		}
		for _, p := range t.peers {
			p.LogHead = region.Position{} // no caller uses the peer's saved log head
			peers = append(peers, p)
		}
	})
	return peers, err
}

// SavePeers implements node.Store.
func (d *simStore) SavePeers(_ context.Context, peers []store.Peer) error {
	return d.editTables(func(t *tables) {
		for _, p := range peers {
			if p.LogHead.Origin == (crdt.Origin{}) {
				p.LogHead = t.peers[p.Region].LogHead
			}
			if p.HoldsLogRetention && d.everDeregisteredPeers[p.Region] && !t.peers[p.Region].HoldsLogRetention {
				d.reregisteredAt[p.Region] = time.Now()
			}
			t.peers[p.Region] = p
			if !p.HoldsLogRetention {
				d.everDeregisteredPeers[p.Region] = true
			}
		}
		d.ranWithoutPeers = d.ranWithoutPeers || len(peers) > 0 && !slices.ContainsFunc(peers, func(p store.Peer) bool { return p.HoldsLogRetention })
	})
}

// LoadVote implements election.Store.
func (d *simStore) LoadVote(context.Context) (region.Vote, int64, error) {
	t, err := d.readLatest()
	if err != nil {
		return region.Vote{}, 0, err
	}
	return t.vote, t.voteVersion, nil
}

// SaveVote implements election.Store.
func (d *simStore) SaveVote(ctx context.Context, v region.Vote, revision int64) error {
	d.mu.Lock()
	run := d.restartCount
	d.mu.Unlock()
	if _, err := d.readLatest(); err != nil {
		return err
	}
	done := make(chan error, 1)
	go func() {
		time.Sleep(commitLatency)
		done <- d.transact(run, func(t *tables) error {
			if t.voteVersion != revision {
				return fmt.Errorf("%w: %w", region.ErrUnavailable, region.ErrFenced)
			}
			t.vote, t.voteVersion, d.savedVoteVersion = v, revision+1, revision+1
			return nil
		})
	}()
	select {
	case err := <-done:
		d.onEvent("votes", nil)
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}
