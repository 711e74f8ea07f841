// Package escrow moves units of stock to the regions that are selling them (I18). Each region sells only from its own
// escrow account. A take is a purchase of some units, and a share is one account's balance of one stock.
//
//	take ─▶ the local share suffices ─▶ a local commit ─▶ if another share will last longer, ask in the background
//	     └▶ it does not ─▶ request the shortfall ─▶ each donor commits a transfer ─▶ apply the transfers ─▶ take
//
// Shares are rebalanced in proportion to the sales of the last few seconds, so that all regions run out together. A
// region derives its peers' sales from the stock's replicated totals.
//
// manager.go has the path of a take, request.go the requesting side of a transfer, and grant.go the donor's side.
// shares.go and demand.go choose the donors and the amounts.
//
// The invariant is that no account sells or transfers more units than it has received. The writer enforces it, not this
// package: it refuses a take that exceeds the local share, and a transfer is an entry in the donor's log, so the donor
// is debited before the recipient is credited. A lost or repeated request can therefore distribute units badly, but
// cannot oversell.
//
// A take fails with a *region.ShortageError if the reachable regions have too few units, if their transfers do not arrive in
// time, or if earlier takes are already waiting for all of the units.
package escrow
