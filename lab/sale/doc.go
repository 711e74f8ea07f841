// Package sale sells pieces in three regions, from a stock, from a counter and by a handle for each, and compares the three.
//
//	takes and increments by turns ─▶ for each way: buyers come at a steady rate ─▶ eu is cut off, and comes back ─▶ all is sold
//
// Failure handling: a buyer asks once, and leaves if refused. A sale that does not end is stopped after three times its demand.
package sale
