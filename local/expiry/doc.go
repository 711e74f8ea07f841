// Package expiry has two slow tests of expiry under load, on a stack of three regions with the distances of `pangea up`. They need an
// idle machine, and the build tag expiry:
//
//	go tool task test:expiry
package expiry
