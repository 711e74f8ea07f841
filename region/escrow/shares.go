package escrow

import (
	"cmp"
	"context"
	"iter"
	"math"
	"slices"

	"github.com/pangea-db/pangea/crdt"
)

// shares describes how the units of one stock are divided among this region and its reachable peers.
type shares struct {
	stock      crdt.Stock
	own        share
	peers      []share // non-empty shares of reachable peers, largest first
	totalUnits int64   // total units in own and peers
}

type share struct {
	account     crdt.Origin
	units       int64
	recentSales int64 // units sold recently; set by salesHistory.fillRecentSales
}

// readShares returns the current shares of the stock key. They are empty if the stock cannot be read, in which case the
// commit fails too. Peers' shares are omitted until this region's log is verified, because the next commit may open a
// new escrow account, which would freeze any units transferred to the current one.
func (r *Manager) readShares(ctx context.Context, key string) shares {
	stock, _ := r.Reader.Stock(ctx, key)
	accounts, units := r.Positions.EscrowAccounts(), stock.Units()
	s := shares{stock: stock, own: share{account: accounts.Own, units: units[accounts.Own]}, totalUnits: units[accounts.Own]}
	for _, peer := range accounts.Peers {
		if n := units[peer.Name]; peer.Available && accounts.LogVerified && n > 0 {
			s.peers, s.totalUnits = append(s.peers, share{account: peer.Name, units: n}), s.totalUnits+n
		}
	}
	slices.SortStableFunc(s.peers, func(a, b share) int { return cmp.Compare(b.units, a.units) })
	return s
}

// needsTransfer reports whether the local share is too small for a take, and reachable peers have the remainder.
func (s shares) needsTransfer(want int64) bool { return s.own.units < want && want <= s.totalUnits }

// chooseDonors yields the peers' shares from which to request a shortfall, each with an amount proportional to its
// size. It uses the fewest peers that can cover the shortfall with half of their shares, or all peers if that is
// impossible.
func chooseDonors(lacking int64, near []share) iter.Seq2[share, int64] {
	var n int
	var halves, all int64
	for ; halves < lacking && n < len(near); n++ {
		halves, all = halves+max(1, near[n].units/2), all+near[n].units
	}
	return func(yield func(share, int64) bool) {
		for _, d := range near[:n] {
			if !yield(d, int64(math.Ceil(float64(d.units)*min(1, float64(lacking)/float64(all))))) {
				return
			}
		}
	}
}

// assumedTakes smooths the estimate of sales rates, because a few sales predict little. Each account is treated as
// having served this many additional takes of the current take's size.
const assumedTakes = 8

// outlasts reports whether d will last clearly longer than own at recent sales rates: an eighth longer if both accounts
// sell a lot, and four times as long if they sell little. The margin keeps units from moving back and forth.
func (d share) outlasts(own share, take int64) bool {
	assumed := assumedTakes * float64(take)
	return d.units > 1 && float64(d.units)*(float64(own.recentSales)+assumed) > float64(own.units)*(float64(d.recentSales)*9/8+4*assumed)
}

// surplus returns how many units d must transfer to own so that both shares last equally long. The result is at least
// 1.
func (d share) surplus(own share, take int64) int64 {
	assumed := assumedTakes * float64(take)
	part := (float64(own.recentSales) + assumed) / (float64(own.recentSales+d.recentSales) + 2*assumed)
	return max(1, int64(math.Round(part*float64(own.units+d.units)))-own.units)
}
