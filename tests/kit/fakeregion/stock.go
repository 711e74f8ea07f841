package fakeregion

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/escrow"
)

// EscrowManager returns a manager for the region's share of stock. The manager's requests to peers always fail.
func (r *Region) EscrowManager() *escrow.Manager {
	unreachable := func(context.Context, string, string, time.Duration, any, any) error {
		return errors.New("the region has no link to its peers")
	}
	return escrow.New(escrow.Dependencies{Reader: r, Positions: r, CallRegion: unreachable}, nil)
}

// EscrowAccounts returns the escrow accounts of r and of Faults.PeersSharingStock.
func (r *Region) EscrowAccounts() region.EscrowAccounts {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.escrowAccounts()
}

func (r *Region) escrowAccounts() region.EscrowAccounts {
	t := region.EscrowAccounts{Own: crdt.Origin{Region: r.self.Region, Epoch: r.self.Epoch + r.numStockFreezes}, LogVerified: true}
	for _, name := range r.faults.PeersSharingStock {
		near := !slices.Contains(r.faults.UnreachablePeers, name)
		t.Peers = append(t.Peers, region.PeerAccount{Name: crdt.Origin{Region: name, Epoch: 1}, Epoch: 1, Available: near, LogVerified: true})
	}
	return t
}

// Releaser returns the region responsible for putting frozen stock back on sale: the alphabetically first that has an
// escrow account.
func (r *Region) Releaser() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Min(append([]string{r.self.Region}, r.faults.PeersSharingStock...))
}

// Freeze takes the region's share of stock off sale by switching to a new escrow account. It returns the previous
// account.
func (r *Region) Freeze(context.Context) (crdt.Origin, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	former := r.escrowAccounts().Own
	r.numStockFreezes++
	return former, nil
}
