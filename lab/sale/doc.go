// Package sale compares three ways to sell a limited number of units in three regions: a stock, a counter, and one
// handle per unit.
//
//	takes and increments by turns ─▶ for each way: buyers come at a steady rate ─▶ eu is cut off, and comes back ─▶ all is sold
//
// Failure handling: a buyer sends one request and does not retry. A sale is stopped after three times the time in which
// it should sell out.
package sale
