// Package status implements `pangea status`. It asks the regions, the routers and the witness of a topology over HTTP,
// and derives what an operator has to do.
//
// A process that does not respond within a few seconds is reported as down. Only the local stack can tell whether a
// process has died or is paused, so package stack supplies those states.
package status
