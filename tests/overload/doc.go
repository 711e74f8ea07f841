// Package overload has one test: regions and routers get ten times the usual connections, sizes and rate, with and without TLS.
// It needs Linux, 20,000 open files, and the build tag overload:
//
//	go tool task test:overload
package overload
