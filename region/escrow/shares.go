package escrow

import (
	"cmp"
	"context"
	"iter"
	"math"
	"slices"

	"github.com/pangea-db/pangea/crdt"
)

// stockShares describes how the units of one stock are divided among this region and its reachable peers.
type stockShares struct {
	stock      crdt.Stock
	own        stockShare
	peers      []stockShare // the balances of the reachable peers that hold units of the stock, largest first
	totalUnits int64        // the units held by this region and its reachable peers together
}

type stockShare struct {
	account     crdt.Origin
	units       int64
	recentSales int64 // units sold recently; set by salesHistory.fillRecentSales
}

// readShares returns how many units of the stock key this region and each reachable peer hold. The result is empty if
// the stock cannot be read, in which case the commit fails too.
//
// Peers are omitted until this region's log has passed the rollback check. Before that, the region may still switch to
// a new escrow account, and units transferred to the old account could not be sold.
func (r *Manager) readShares(ctx context.Context, key string) stockShares {
	stock, _ := r.Reader.Stock(ctx, key)
	accounts, units := r.Positions.EscrowAccounts(), stock.Units()
	s := stockShares{stock: stock, own: stockShare{account: accounts.Own, units: units[accounts.Own]}, totalUnits: units[accounts.Own]}
	for _, peer := range accounts.Peers {
		if n := units[peer.Name]; peer.Available && accounts.LogVerified && n > 0 {
			s.peers, s.totalUnits = append(s.peers, stockShare{account: peer.Name, units: n}), s.totalUnits+n
		}
	}
	slices.SortStableFunc(s.peers, func(a, b stockShare) int { return cmp.Compare(b.units, a.units) })
	return s
}

// needsTransfer reports whether this region has too few units for a purchase, and reachable peers hold the rest.
func (s stockShares) needsTransfer(want int64) bool {
	return s.own.units < want && want <= s.totalUnits
}

// chooseDonors yields the peers to ask for the lacking units, and how many to ask of each, in proportion to what each
// holds. It uses the fewest peers that can cover the need with half of their units, or all peers if that is impossible.
func chooseDonors(unitsLacking int64, peerShares []stockShare) iter.Seq2[stockShare, int64] {
	var n int
	var halves, all int64
	for ; halves < unitsLacking && n < len(peerShares); n++ {
		halves, all = halves+max(1, peerShares[n].units/2), all+peerShares[n].units
	}
	return func(yield func(stockShare, int64) bool) {
		for _, d := range peerShares[:n] {
			if !yield(d, int64(math.Ceil(float64(d.units)*min(1, float64(unitsLacking)/float64(all))))) {
				return
			}
		}
	}
}

// salesRateSmoothingPurchases is the number of imaginary purchases added to each region's recent sales, so that a few
// real sales cannot skew the estimated rate.
const salesRateSmoothingPurchases = 8

// sellsOutLaterThan reports whether a peer's share will last clearly longer than localShare at recent sales rates. The
// margin keeps units from moving back and forth. It grows from 9/8 to 4 times as sales become sparse.
func (d stockShare) sellsOutLaterThan(localShare stockShare, purchaseSize int64) bool {
	assumed := salesRateSmoothingPurchases * float64(purchaseSize)
	return d.units > 1 && float64(d.units)*(float64(localShare.recentSales)+assumed) > float64(localShare.units)*(float64(d.recentSales)*9/8+4*assumed)
}

// surplusUnits returns how many units a peer must transfer here so that both sell out together, and at least 1.
func (d stockShare) surplusUnits(localShare stockShare, purchaseSize int64) int64 {
	assumed := salesRateSmoothingPurchases * float64(purchaseSize)
	part := (float64(localShare.recentSales) + assumed) / (float64(localShare.recentSales+d.recentSales) + 2*assumed)
	return max(1, int64(math.Round(part*float64(localShare.units+d.units)))-localShare.units)
}
