// Package linear checks that the history of one handle is linearizable (I10): a single owner that served the requests
// one at a time could have given the same responses.
//
// [Check] never accepts a history that is not linearizable, and never rejects one that is. It may return Unknown if
// porcupine times out and the fallback search finds no order, as when more than 64 completed operations overlap.
package linear
