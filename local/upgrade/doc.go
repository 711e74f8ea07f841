// Package upgrade has a test, run by `go tool task test:upgrade`, that upgrades a running stack of
// each release to this build as docs/reference.md says: region after region, under load.
//
// Guarantees: the stack is the test's own, on free ports and in a temporary directory, and is gone
// when the test ends, by Ctrl-C too. Only kill -9 of the test leaves it running.
package upgrade
