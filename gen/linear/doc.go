// Package linear checks that the history of one handle (a unique name that clients claim and release) is linearizable
// (I10). That is, a single server that processed the requests one at a time could have given the same responses.
//
// [Check] never accepts a history that is not linearizable, and never rejects one that is. It may return Unknown if
// porcupine times out and the fallback search finds no order, as when more than 64 completed operations overlap.
package linear
