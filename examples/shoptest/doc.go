// Package shoptest has the tests of examples/shop and docs/tutorial.md. They are not in the shop's folder, which has only what a
// reader needs. Those that start a world have the build tag shop: run them with `go tool task test:shop`.
package shoptest
