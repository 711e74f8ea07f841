// Package expiry holds two slow tests of record expiry under load, on three regions with the default network latencies.
// They need an idle machine and the build tag expiry:
//
//	go tool task test:expiry
package expiry
