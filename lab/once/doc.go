// Package once checks that an order counts exactly once, whichever regions it is sent to, and measures what atomic batches cost.
//
//	fill carts ─▶ place orders, with one fault after the other ─▶ check each order in each region
//
// Failure handling: an order that fails is repeated in the next region. A region that does not come back ends the experiment with
// an error.
package once
