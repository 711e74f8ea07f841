// Package shoptest tests examples/shop and docs/tutorial.md. It is separate so that the shop's folder contains only the
// example. Tests that start regions have the build tag shop: run them with `go tool task test:shop`.
package shoptest
