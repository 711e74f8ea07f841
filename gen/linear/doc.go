// Package linear checks that the history of one handle is linearizable (I10): one owner could have
// given these answers, one request after the other.
//
// [Check] never accepts a history that is not linearizable, and never rejects one that is. It may
// return Unknown if porcupine times out and the sweep finds no order, as when more than 64 answered
// operations overlap.
package linear
