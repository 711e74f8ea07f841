// Package operator implements the commands verify, world show, cert, drain, erase and stock.
//
// They need only topology.yaml and the credentials that it names, so they work on any deployment. They contact regions
// at their own addresses, and fail if this machine cannot reach those. Their tests are in tests/commands.
package operator
