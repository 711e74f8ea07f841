// Package conformance has only tests. They play clients/scenarios.json with each client against real regions.
// README.md describes the scenarios and the protocol of the clients' drivers.
package conformance
