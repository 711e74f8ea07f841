// Package production benchmarks three regions on a slow disk: small writes beside bulk work, data beyond memory, expiry
// and overload. Each test fails if it misses its target. They need Linux, an idle machine and the build tag production:
//
//	go tool task test:production
//
// The targets and the settings are listed in docs/contributing.md.
package production
