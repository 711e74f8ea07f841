// Package escrow moves the rights to sell a stock to the regions that sell it (I18).
//
//	take ─▶ the own till has enough ─▶ a local commit ─▶ if another share will last longer, ask in the background
//	     └▶ it has not ─▶ ask for what it lacks ─▶ each commits a gift ─▶ apply that entry ─▶ take
//
// Shares follow the sales of the last seconds, so that all run out together. Each region reads those of the others from the stock's totals.
//
//	rights.go  what a take goes through    shares.go  whom to ask, and for how much    demand.go  who has sold how much lately
//	ask.go     requests, and who waits     give.go    the request and its answer
//
// Nothing here has to be right for a stock to be safe: the writer refuses a take for which the till lacks pieces, and a gift is an
// entry of the giver's log. A request that is lost or repeated only moves other pieces than it should.
//
// A take fails with a *region.Shortage if the regions in reach have too few pieces, if their gifts do not arrive in time, or if the takes
// that wait already want all of them.
package escrow
